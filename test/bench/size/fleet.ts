// Starts a simulated fleet, an aggregator and the extension in separate processes, so that each can be measured
// alone.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { rootDir } from '../../../scripts/lib/base.mjs';
import type { AggregatorConfigInput } from '../../../src/contract/config/aggregatorConfig.ts';
import type { Simulator } from '../../../src/simulator/simulator.ts';
import { type ReadyProgram, startProgram } from '../../support/processes.ts';
import { lastUsage, type Usage, usages } from './usage.ts';

export const benchKey = 'k'.repeat(32);

export interface FleetSize {
  readonly clusters: number;
  readonly nodes: number;
  readonly guests: number;
  readonly ha: number;
  readonly latencyMs: number;
}

/** A running program whose resource usage can be read. */
export interface MeasuredProgram extends ReadyProgram {
  usage(): Usage;
  usages(): Usage[];
}

/** Returns the environment in the service unit of a checkout. */
function serviceEnvironment(checkout: string): Record<string, string> {
  const unit = readFileSync(path.join(checkout, 'deploy/proxbox-aggregator.service'), 'utf8');
  return Object.fromEntries(
    [...unit.matchAll(/^Environment=(\w+)=(.*)$/gm)].map(([, name, value]) => [name, value]),
  );
}

const usageHook = pathToFileURL(path.join(import.meta.dirname, 'usage.ts')).href;

/** Loading TypeScript into a built program would add Node's type stripper to its memory. */
const strippedUsageHook = (): string =>
  `data:text/javascript;base64,${btoa(stripTypeScriptTypes(readFileSync(new URL(usageHook), 'utf8')))}`;

/** Starts a program with usage reporting. Event loop stalls are reported too, unless the options turn that off. */
export async function startMeasured(
  file: string,
  args: readonly string[],
  deadlineMs: number,
  { env = {} as Record<string, string>, watched: usageMode = 'standstills' as 'standstills' | 'use' } = {},
): Promise<MeasuredProgram> {
  const options = `${env.NODE_OPTIONS ?? ''} ${process.env.BENCH_NODE_OPTIONS ?? ''}`;
  const program = await startProgram(file, args, {
    env: {
      ...env,
      BENCH_USAGE: usageMode,
      BENCH_KEY: benchKey,
      NODE_OPTIONS: `${options} --import=${file.endsWith('.ts') ? usageHook : strippedUsageHook()}`,
    },
    deadlineMs,
  });
  return {
    ...program,
    usage() {
      const usage = lastUsage(program.process.output());
      if (usage === null) throw new Error(`${file} has not reported its usage`);
      return usage;
    },
    usages: () => usages(program.process.output()),
  };
}

/** Starts the simulated clusters in a separate process, so that they do not count toward the aggregator's usage. */
export async function startFleet(size: FleetSize): Promise<ReadyProgram & Pick<Simulator, 'clusters'>> {
  const program = await startProgram(
    'src/simulator/cli.ts',
    [
      ...['--clusters', String(size.clusters), '--nodes', String(size.nodes)],
      ...['--guests', String(size.guests), '--ha', String(size.ha)],
      ...['--latency-ms', String(size.latencyMs), '--calm'],
    ],
    { deadlineMs: 180_000 },
  );
  return { ...program, clusters: (program.ready as Pick<Simulator, 'clusters'>).clusters };
}

let isBuilt = false;

/** Builds the programs of the npm package, once per run, and returns the aggregator's command. */
export function buildAggregator(): string {
  if (!isBuilt) execFileSync(process.execPath, ['scripts/prepare.mjs'], { cwd: rootDir, stdio: 'ignore' });
  isBuilt = true;
  return 'bin/aggregator.cjs';
}

/**
 * Starts the built aggregator for the clusters. Its configuration contains secrets and is deleted once it has been
 * read. `BENCH_FROM_SOURCE` runs the sources instead, for readable profiles.
 */
export async function startServer(
  clusters: Simulator['clusters'],
  overrides: Partial<AggregatorConfigInput> = {},
  {
    command,
    env = {},
    watched = 'use',
  }: { command?: string | undefined; env?: Record<string, string>; watched?: 'standstills' | 'use' } = {},
): Promise<MeasuredProgram & { readonly url: string }> {
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-bench-'));
  const file = path.join(folder, 'config.json');
  try {
    const config = {
      clusters: clusters.map(({ name, url, token, fingerprint }) => ({
        name,
        endpoints: [{ url, token, ...(fingerprint === null ? {} : { fingerprint }) }],
      })),
      apiKeys: [{ key: benchKey }],
      rateLimitPerMinute: 100_000,
      ...overrides,
    };
    writeFileSync(file, JSON.stringify(config), { mode: 0o600 });
    const server = await startMeasured(
      command ?? (process.env.BENCH_FROM_SOURCE === undefined ? buildAggregator() : 'src/cli/aggregator.ts'),
      ['--config', file, '--port', '0', '--log-level', 'error'],
      60_000,
      {
        env: {
          ...serviceEnvironment(command === undefined ? rootDir : path.resolve(command, '../..')),
          ...env,
        },
        watched,
      },
    );
    return { ...server, url: (server.ready as { readonly url: string }).url };
  } finally {
    rmSync(folder, { recursive: true });
  }
}
