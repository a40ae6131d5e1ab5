import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { rootDir } from '../../../scripts/lib/base.mjs';
import { systemClock } from '../../../src/base/clock.ts';
import { DisposableStore, toDisposable } from '../../../src/base/lifecycle.ts';
import { nullLogger } from '../../../src/base/logger.ts';
import { minuteMs } from '../../../src/base/units.ts';
import { createFleetConnection } from '../../../src/client/fleetConnection.ts';
import { createIntentClient } from '../../../src/client/intentClient.ts';
import { createNetBoxClient } from '../../../src/client/netboxClient.ts';
import type { AggregatorConfigInput } from '../../../src/contract/config/aggregatorConfig.ts';
import { connectEmbedded, type EmbeddedAggregator } from '../../../src/extension/aggregatorHost.ts';
import { SharedAggregator } from '../../../src/extension/sharing/sharedAggregator.ts';
import { startSimulator } from '../../../src/simulator/simulator.ts';
import { type Figure, median } from '../figure.ts';
import { benchKey } from '../size/fleet.ts';
import type { Usage } from '../size/usage.ts';
import { usageOf } from './processUsage.ts';
import { createStoreFolder } from './storeFolder.ts';

type Server = EmbeddedAggregator & { readonly pid: number };

const sampleIntervalMs = 10_000;
/** How often a window whose views are hidden reads the lists of changes. */
const listIntervalMs = 30_000;

/**
 * Compares the aggregators behind one and three windows of this build with that behind one window of each earlier
 * release. The windows are clients in this process, and watch a single host.
 */
export async function compareEditors(
  [own, ...releases]: readonly { version: string; command: string }[],
  minutes: number,
  windowMinutes: number,
): Promise<Figure[]> {
  const simulator = await startSimulator({
    clusters: 1,
    nodes: 1,
    guests: 22,
    ha: 0,
    latencyMs: 5,
    noActivity: true,
    healthy: true,
  });
  const folder = createStoreFolder();
  const disposables = new DisposableStore();
  const servers: Server[] = [];
  const configOf = (store: string): AggregatorConfigInput => ({
    clusters: simulator.clusters.map(({ name, url, token, fingerprint }) => ({
      name,
      endpoints: [{ url, token, ...(fingerprint === null ? {} : { fingerprint }) }],
    })),
    store: { sqlite: path.join(folder, `${store}.db`) },
  });
  const openWindows = async (count: number, start: () => Promise<Server>): Promise<number[]> => {
    for (let index = 0; index < count; index++) {
      const server = await start();
      servers.push(server);
      await watchAsWindow(server, disposables);
    }
    return [...new Set(servers.slice(-count).map(({ pid }) => pid))];
  };
  const attach = (connectionId: string) => () =>
    new SharedAggregator({
      programFolder: programFolderOf(own?.command ?? ''),
      userFolder: folder,
      logger: nullLogger,
    }).attach({ connectionId, actor: 'bench', config: configOf(connectionId) });
  try {
    const groups = [await openWindows(1, attach('one')), await openWindows(3, attach('three'))];
    for (const [index, { command }] of releases.entries())
      groups.push(await openWindows(1, () => startUnshared(command, configOf(String(index)))));
    await sleep((minutes - windowMinutes) * minuteMs);
    const traces = groups.map((): Usage[] => []);
    for (let elapsedMs = 0; elapsedMs <= windowMinutes * minuteMs; elapsedMs += sampleIntervalMs) {
      if (elapsedMs > 0) await sleep(sampleIntervalMs);
      for (const [index, pids] of groups.entries()) traces[index]?.push(usageOf(pids, Date.now()));
    }
    const [one = [], three = [], ...others] = traces.map(costOf);
    const describe = (title: string, cost: readonly Figure[], goal?: number): Figure[] =>
      cost.flatMap((figure, position) => [
        { ...figure, name: `${title}, minutes ${minutes - windowMinutes} to ${minutes}: ${figure.name}` },
        ...releases.map(({ version }, index) => ({
          name: `  relative to one window of ${version}`,
          value: figure.value / (others[index]?.[position]?.value ?? Number.NaN),
          unit: '×',
          ...(goal !== undefined && version === '0.8.0' && figure.name === 'memory' && { goal }),
        })),
      ]);
    return [
      ...describe('aggregators of one window', one),
      ...describe('aggregators of three windows', three, 0.9),
    ];
  } finally {
    disposables.dispose();
    for (const server of servers) server.dispose();
    await Promise.all(servers.map(({ exited }) => exited));
    await simulator.close();
    rmSync(folder, { recursive: true, maxRetries: 5 });
  }
}

function programFolderOf(command: string): string {
  return path.resolve(rootDir, command, '../../dist/programs');
}

/** Starts an aggregator as a window did up to 0.8.0: for itself, and without memory settings. */
async function startUnshared(command: string, config: AggregatorConfigInput): Promise<Server> {
  const program = path.join(programFolderOf(command), 'aggregator.js');
  const child = spawn(process.execPath, [program, '--embedded', '--log-level', 'error'], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const exited = once(child, 'exit').then(() => undefined);
  child.stdin.write(`${JSON.stringify({ config, apiKey: benchKey, permissions: ['view', 'admin'] })}\n`);
  const [line] = (await Promise.race([once(child.stdout, 'data'), exited])) ?? [];
  if (line === undefined || child.pid === undefined) throw new Error(`${program} did not start.`);
  return {
    url: (JSON.parse(String(line)) as { readonly url: string }).url,
    identities: [{ actor: 'bench', apiKey: benchKey }],
    simulatorAdmin: null,
    pid: child.pid,
    exited,
    dispose: () => child.stdin.end(),
  };
}

/** Sends the requests of a window whose views are hidden. */
async function watchAsWindow(server: Server, disposables: DisposableStore): Promise<void> {
  const http = disposables.add(connectEmbedded(server, () => server.identities[0].apiKey, nullLogger));
  const client = async () => http;
  const connection = createFleetConnection({
    client,
    clock: systemClock,
    logger: nullLogger,
    random: Math.random,
    pollIntervalMs: () => 15_000,
  });
  disposables.add(disposables.add(connection).watch());
  const intent = createIntentClient(client);
  const limit = 50;
  const readLists = () =>
    Promise.all([
      intent.me(),
      intent.approvalRequests({ action: 'all', states: ['pending', 'approved', 'executing'], limit }),
      intent.approvalRequests({ action: 'all', states: ['succeeded', 'failed', 'rejected'], limit }),
      intent.runs({ limit }),
      intent.audit({ limit }),
      intent.rolling.list({ limit }),
    ]);
  await Promise.all([readLists(), createNetBoxClient(client).state()]);
  const timer = setInterval(() => void readLists().catch(() => undefined), listIntervalMs);
  disposables.add(toDisposable(() => clearInterval(timer)));
}

function costOf(usages: readonly Usage[]): Figure[] {
  const [first] = usages;
  const last = usages.at(-1);
  const cpuMs = (last?.cpuMs ?? 0) - (first?.cpuMs ?? 0);
  const minutes = ((last?.atMs ?? 0) - (first?.atMs ?? 0)) / minuteMs;
  return [
    { name: 'CPU', value: cpuMs / 1_000 / minutes, unit: 's/min' },
    { name: 'memory', value: median(usages.map(({ memoryMiB }) => memoryMiB)), unit: 'MiB' },
  ];
}
