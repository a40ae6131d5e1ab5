import { type ChildProcess, spawn } from 'node:child_process';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

/** An aggregator in a separate process that a test can kill. */
export interface KillableAggregator {
  readonly child: ChildProcess;
  readonly url: string;
}

/** Bundles the aggregator into one file in a folder, which starts much faster than the sources. */
export async function bundleAggregator(folder: string): Promise<void> {
  await build({
    entryPoints: [fileURLToPath(new URL('./aggregatorProcess.ts', import.meta.url))],
    outfile: path.join(folder, 'aggregator.mjs'),
    bundle: true,
    platform: 'node',
    format: 'esm',
    // Optional native addons of ssh2.
    external: ['cpu-features', '*/sshcrypto.node'],
    banner: {
      js: "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);",
    },
  });
}

/**
 * Starts the result of {@link bundleAggregator} with the `config.json` in the same folder. From `sinceMs` on, its
 * clock is accelerated by the given factor.
 */
export async function startKillable(
  folder: string,
  speedFactor = 1,
  sinceMs = 0,
): Promise<KillableAggregator> {
  const args = [path.join(folder, 'aggregator.mjs'), path.join(folder, 'config.json')];
  const child = spawn(process.execPath, [...args, String(speedFactor), String(sinceMs)], {
    env: { ...process.env, NODE_COMPILE_CACHE: path.join(folder, 'compiled') },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const url = await new Promise<string>((resolve, reject) => {
    child.stdout.setEncoding('utf8').once('data', (text: string) => resolve(text.trim()));
    child.once('exit', () => reject(new Error('the aggregator ended before it was ready')));
  });
  return { child, url };
}
