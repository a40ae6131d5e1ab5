import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { rootDir } from '../../scripts/lib/base.mjs';
import { startProgram } from '../support/processes.ts';
import type { Figure } from './figure.ts';
import { benchKey } from './size/fleet.ts';

const repeated = (item: string, count: number): string => Array(count).fill(item).join();
const plan = (diffs: string): string => `{"cluster":"lab","diffs":[${diffs}]}`;
const fields = (prefix: number): string =>
  Array.from({ length: 290 }, (_, index) => `"k${prefix}_${index}":0`).join();

/**
 * Invalid request bodies of nearly 4 MB for `POST /intent/plan`. A body that is within every limit is parsed in full,
 * like a valid plan of that size.
 */
const bodies: Readonly<Record<string, () => string>> = {
  'empty items': () => plan(repeated('{}', 1_300_000)),
  'empty items in nested lists': () =>
    plan(
      `{"op":"create","kind":"qemu","payload":{"x":[${repeated(`[${repeated('[{},{}]', 500)}]`, 1_000)}]}}`,
    ),
  'invalid items within every limit': () => plan(repeated(`{"op":1,"payload":{${fields(100)}}}`, 1_000)),
  'unknown fields': () => plan(Array.from({ length: 1_000 }, (_, index) => `{${fields(index)}}`).join()),
};

/** Measures the peak resident memory of a new aggregator that rejects one oversized request. This works only on Linux. */
export async function measureLimits(): Promise<Figure[]> {
  if (process.platform !== 'linux') return [];
  // The bundle is measured, because stripping the types of the sources takes more memory than the request.
  execFileSync(process.execPath, ['esbuild.mjs', '--production'], { cwd: rootDir, stdio: 'ignore' });
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-bench-'));
  try {
    const config = path.join(folder, 'config.json');
    const store = { sqlite: path.join(folder, 'store.db') };
    writeFileSync(config, JSON.stringify({ clusters: [], apiKeys: [{ key: benchKey }], store }));
    const figures: Figure[] = [];
    for (const [description, body] of Object.entries(bodies))
      figures.push(...(await measureRejection(config, description, body())));
    return figures;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

async function measureRejection(config: string, description: string, body: string): Promise<Figure[]> {
  const server = await startProgram('dist/aggregator.js', ['--config', config, '--port', '0']);
  const peakMb = (): number =>
    Number(/^VmHWM:\s*(\d+)/m.exec(readFileSync(`/proc/${server.process.child.pid}/status`, 'utf8'))?.[1]) *
    0.001024;
  try {
    const idle = peakMb();
    const { url } = server.ready as { readonly url: string };
    const reply = await fetch(`${url}/intent/plan`, {
      method: 'POST',
      headers: { 'x-proxbox-api-key': benchKey },
      body,
    });
    const { length } = await reply.text();
    if (reply.status !== 422)
      throw new Error(`A request of ${description} was answered with ${reply.status}.`);
    return [
      { name: `rejecting 4 MB of ${description}: peak memory`, value: peakMb(), unit: 'MB', goal: 150 },
      { name: '  peak memory before the request', value: idle, unit: 'MB' },
      { name: '  response size', value: length, unit: 'B' },
    ];
  } finally {
    await server.stop();
  }
}
