// An aggregator process over a store and the simulated cluster `lab`, and what its routes say of the store.
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { rootDir } from '../../scripts/lib/base.mjs';
import { type Simulator, startSimulator } from '../../src/simulator/simulator.ts';
import { startProgram } from '../support/processes.ts';
import { type RegisteredServers, startRegisteredServers } from './registeredServers.ts';

const cli = 'src/aggregator/cli.ts';

export type StorePlace = { readonly sqlite: string } | { readonly postgres: string };

export interface Answer {
  readonly status: number;
  readonly text: string;
  // biome-ignore lint/suspicious/noExplicitAny: these tests read answers as a client without our types does.
  readonly body: any;
}

export interface RunningStore {
  readonly url: string;
  readonly ready: unknown;
  readonly simulator: Simulator;
  readonly registered: RegisteredServers;
  ask(key: string, method: string, route: string, body?: unknown): Promise<Answer>;
  /** `aggregator keys …` beside the running one; gives what it prints. */
  keys(...args: readonly string[]): Promise<string>;
  /** Ends the aggregator as a crash does. `stop` is still needed. */
  kill(): Promise<void>;
  stop(): Promise<void>;
}

/** Runs a script to its end without blocking this process, which hosts the simulator and holds open connections. */
export function runNode(
  args: readonly string[],
): Promise<{ status: unknown; stdout: string; stderr: string }> {
  return new Promise((resolve) => {
    execFile(process.execPath, args, { cwd: rootDir, timeout: 120_000 }, (error, stdout, stderr) =>
      resolve({ status: error === null ? 0 : error.code, stdout, stderr }),
    );
  });
}

/** `prepare` may change the simulated cluster before anybody reads it. */
export async function startOverStore(
  store: StorePlace,
  prepare: (simulator: Simulator) => void = () => undefined,
): Promise<RunningStore> {
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-released-'));
  const simulator = await startSimulator({ clusters: ['lab'], calm: true, http: true, speed: 50, seed: 1 });
  prepare(simulator);
  const registered = await startRegisteredServers();
  const config = path.join(folder, 'config.json');
  const endpoints = simulator.clusters.map(({ url, token }) => ({ url, token }));
  writeFileSync(
    config,
    JSON.stringify({
      clusters: [{ name: 'lab', endpoints }],
      store,
      history: { retentionDays: 3650, readAlways: true },
      netboxPlugin: { encryptionKey: 'invented-key-for-credentials-of-the-plugin' },
      pollIntervalMs: 500,
      rateLimitPerMinute: 100_000,
    }),
  );
  const program = await startProgram(cli, ['--config', config, '--port', '0'], { deadlineMs: 60_000 });
  const { url } = program.ready as { url: string };
  return {
    url,
    ready: program.ready,
    simulator,
    registered,
    async ask(key, method, route, body) {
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
      const ran = await runNode([cli, 'keys', ...args, '--config', config]);
      if (ran.status !== 0) throw new Error(`keys ${args.join(' ')}: ${ran.stderr}`);
      return ran.stdout.trim();
    },
    async kill() {
      program.process.child.kill('SIGKILL');
      await program.process.exited;
    },
    async stop() {
      await program.stop();
      await registered.close();
      await simulator.close();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

/** Returns a function that sends a request with one of `keys` and throws unless it succeeds. */
export function successfulCalls(running: RunningStore, keys: Record<string, string>) {
  return async (who: string, method: string, route: string, body?: unknown): Promise<Answer['body']> => {
    const answer = await running.ask(keys[who] ?? '', method, route, body);
    if (answer.status >= 300) throw new Error(`${method} ${route}: ${answer.status} ${answer.text}`);
    return answer.body;
  };
}

/** Everything that a later version must still say of a store, by part. */
export async function readStore(running: RunningStore, keys: Record<string, string>) {
  const call = successfulCalls(running, keys);
  const get = (who: string, route: string) => call(who, 'GET', route);
  const whose: Record<string, number> = {};
  for (const [name, key] of Object.entries(keys)) whose[name] = (await running.ask(key, 'GET', '/me')).status;
  // A later version finishes what is still under way, so only what has ended must stay the same.
  const runs = (await get('asker', '/intent/runs')).runs.filter(({ state }: Row) => state === 'done');
  const journal = (await get('asker', '/audit?limit=500')).entries.filter(
    ({ result }: Row) => result !== 'open',
  );
  const registrations = async (route: string) =>
    keys.plugin === undefined ? {} : byId(await get('plugin', route), 'id');
  return {
    'status of each key': whose,
    keys: byId((await get('admin', '/auth/keys')).keys, 'id', ['last_used_at']),
    settings: await get('admin', '/intent/settings'),
    runs: byId(runs, 'run_uuid'),
    // Who may do what now, and whether the guest carries its tag, hangs on the cluster and not on the store.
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

function byId(rows: readonly Row[], id: string, without: readonly string[] = []): Record<string, Row> {
  return Object.fromEntries(
    rows.map((row) => [
      String(row[id]),
      Object.fromEntries(Object.entries(row).filter(([name]) => !without.includes(name))),
    ]),
  );
}

/** What of `wanted` is gone or reads differently, a sentence each; whatever came on top is fine. */
export function losses(wanted: unknown, found: unknown, place = ''): string[] {
  if (typeof wanted === 'object' && wanted !== null && typeof found === 'object' && found !== null) {
    return Object.entries(wanted).flatMap(([name, value]) => {
      const at = place === '' ? name : `${place} › ${name}`;
      return name in found ? losses(value, (found as Row)[name], at) : [`${at} is gone`];
    });
  }
  return Object.is(wanted, found)
    ? []
    : [`${place} was ${JSON.stringify(wanted)} and is ${JSON.stringify(found)}`];
}
