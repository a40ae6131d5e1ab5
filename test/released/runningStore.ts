// Runs an aggregator process with a store and the simulated cluster `lab`, and reads the store through its API.

import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { rootDir } from '../../scripts/lib/base.mjs';
import { withoutCommandLines } from '../../src/base/withoutCommandLines.ts';
import { type Simulator, type SimulatorOptions, startSimulator } from '../../src/simulator/simulator.ts';
import { startProgram } from '../support/processes.ts';

/** The bundle starts faster, but only the test runner ensures that it is up to date. */
const aggregatorProgram = process.env.PROXBOX_SUITE ? 'dist/aggregator.js' : 'src/cli/aggregator.ts';

export type StoreLocation = { readonly sqlite: string } | { readonly postgres: string };

export interface HttpResult {
  readonly status: number;
  readonly text: string;
  // biome-ignore lint/suspicious/noExplicitAny: these tests read answers as a client without our types does.
  readonly body: any;
}

export interface RunningStore {
  readonly url: string;
  readonly simulator: Simulator;
  request(key: string, method: string, route: string, body?: unknown): Promise<HttpResult>;
  /** Runs `aggregator keys …` against the same store and returns its output. */
  keys(...args: readonly string[]): Promise<string>;
  /** Kills the aggregator to simulate a crash. `stop` must still be called. */
  kill(): Promise<void>;
  stop(): Promise<void>;
}

/** Runs a script asynchronously, because this process hosts the simulator and must not block. */
export function runNode(
  args: readonly string[],
): Promise<{ status: unknown; stdout: string; stderr: string }> {
  return new Promise((resolve) => {
    execFile(process.execPath, args, { cwd: rootDir, timeout: 120_000 }, (error, stdout, stderr) =>
      resolve({ status: error === null ? 0 : error.code, stdout, stderr }),
    );
  });
}

interface StartOptions {
  /** Modifies the simulated clusters before they are first read. */
  readonly prepare?: ((simulator: Simulator) => void | Promise<void>) | undefined;
  readonly simulation?: Partial<SimulatorOptions>;
  /** Additional keys of the aggregator's configuration. */
  readonly settings?: object;
  readonly port?: number;
}

/** Starts the simulator and the aggregator. */
export async function startWithStore(
  store: StoreLocation,
  { prepare, simulation, settings, port = 0 }: StartOptions = {},
): Promise<RunningStore> {
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-released-'));
  const simulator = await startSimulator({
    clusters: ['lab'],
    noActivity: true,
    http: true,
    speed: 50,
    seed: 1,
    ...simulation,
  });
  await prepare?.(simulator);
  const config = path.join(folder, 'config.json');
  writeFileSync(
    config,
    JSON.stringify({
      clusters: simulator.clusters.map(({ name, url, token, fingerprint }) => ({
        name,
        endpoints: [{ url, token, fingerprint: fingerprint ?? undefined }],
      })),
      backupServers: simulator.backupServers.map(({ url, server: { name, token, fingerprint } }) => ({
        name,
        url,
        token,
        fingerprint,
      })),
      store,
      history: { retentionDays: 3650, readAlways: true },
      netboxPlugin: { encryptionKey: 'invented-key-for-credentials-of-the-plugin' },
      pollIntervalMs: 500,
      rateLimitPerMinute: 100_000,
      ...settings,
    }),
  );
  const program = await startProgram(aggregatorProgram, ['--config', config, '--port', String(port)], {
    deadlineMs: 180_000,
  });
  const { url } = program.ready as { url: string };
  return {
    url,
    simulator,
    async request(key, method, route, body) {
      const response = await fetch(`${url}${route}`, {
        method,
        headers: {
          ...(key === '' ? {} : { 'x-proxbox-api-key': key }),
          ...(body === undefined ? {} : { 'content-type': 'application/json' }),
        },
        ...(body === undefined ? {} : { body: JSON.stringify(body) }),
        signal: AbortSignal.timeout(60_000),
      });
      const text = await response.text();
      const isJson = response.headers.get('content-type')?.includes('json') === true && text !== '';
      return { status: response.status, text, body: isJson ? JSON.parse(text) : undefined };
    },
    async keys(...args) {
      const result = await runNode([aggregatorProgram, 'keys', ...args, '--config', config]);
      if (result.status !== 0) throw new Error(`keys ${args.join(' ')}: ${result.stderr}`);
      return result.stdout.trim();
    },
    async kill() {
      program.process.child.kill('SIGKILL');
      await program.process.exited;
    },
    async stop() {
      await program.stop();
      await simulator.close();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

/** Sends a request to the simulator's admin API, and throws unless it succeeds. */
export async function controlSimulator(
  { simulator }: Pick<RunningStore, 'simulator'>,
  route: string,
  body: object,
): Promise<void> {
  const { url, token } = simulator.admin;
  const response = await fetch(`${url}${route}`, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });
  if (!response.ok) throw new Error(`The simulator rejected ${route}: ${await response.text()}`);
}

/** Returns a function that sends a request with one of `keys` and throws unless it succeeds. */
export function createCheckedClient(running: RunningStore, keys: Record<string, string>) {
  return async (role: string, method: string, route: string, body?: unknown): Promise<HttpResult['body']> => {
    const result = await running.request(keys[role] ?? '', method, route, body);
    if (result.status >= 300) throw new Error(`${method} ${route}: ${result.status} ${result.text}`);
    return result.body;
  };
}

/** Returns all stored data that later versions must still serve. */
export async function readStore(running: RunningStore, keys: Record<string, string>) {
  const call = createCheckedClient(running, keys);
  const get = (role: string, route: string) => call(role, 'GET', route);
  const keyStatuses: Record<string, number> = {};
  for (const [name, key] of Object.entries(keys))
    keyStatuses[name] = (await running.request(key, 'GET', '/me')).status;
  // A later version finishes work in progress, so only completed work must stay the same.
  const runs = (await get('asker', '/intent/runs')).runs.filter(({ state }: Row) => state === 'done');
  const journal = (await get('asker', '/audit?limit=500')).entries.filter(
    ({ result }: Row) => result !== 'open',
  );
  const registrations = async (route: string) =>
    keys.plugin === undefined ? {} : byId(await get('plugin', route), 'id');
  return {
    'status of each key': keyStatuses,
    keys: byId((await get('admin', '/auth/keys')).keys, 'id', ['last_used_at']),
    settings: await get('admin', '/intent/settings'),
    runs: byId(runs, 'run_uuid'),
    // These fields depend on the cluster or the current time, not on the store.
    'deletion requests': byId((await get('asker', '/intent/deletion-requests?action=any')).requests, 'id', [
      'may',
      'tagged',
      'expires_at',
    ]),
    journal: byId(journal, 'seq'),
    'registered clusters': await registrations('/proxmox/endpoints'),
    'registered NetBox': await registrations('/netbox/endpoint'),
    timeline: byId((await get('asker', '/fleet/events?limit=500')).events, 'id'),
  };
}

type Row = Record<string, unknown>;

/** Indexes rows by one of their fields. */
export function byId(
  rows: readonly Row[],
  id: string,
  omittedFields: readonly string[] = [],
): Record<string, Row> {
  return Object.fromEntries(
    rows.map((row) => [
      String(row[id]),
      Object.fromEntries(Object.entries(row).filter(([name]) => !omittedFields.includes(name))),
    ]),
  );
}

/** Returns one sentence for each expected value that is missing or different. Additional values are allowed. */
export function findMissingValues(expected: unknown, actual: unknown, parentPath = ''): string[] {
  if (typeof expected === 'object' && expected !== null && typeof actual === 'object' && actual !== null) {
    return Object.entries(expected).flatMap(([name, value]) => {
      const at = parentPath === '' ? name : `${parentPath} › ${name}`;
      return name in actual ? findMissingValues(value, (actual as Row)[name], at) : [`${at} is gone`];
    });
  }
  // A migration removes the command lines that older releases stored.
  return Object.is(expected, actual) ||
    (typeof expected === 'string' && withoutCommandLines(expected) === actual)
    ? []
    : [`${parentPath} was ${JSON.stringify(expected)} and is ${JSON.stringify(actual)}`];
}
