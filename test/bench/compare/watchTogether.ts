import { randomUUID } from 'node:crypto';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Simulator } from '../../../src/simulator/simulator.ts';
import { type MeasuredProgram, startMeasured, startServer } from '../size/fleet.ts';
import type { Usage } from '../size/usage.ts';
import { scrapeExporter } from './exporter.ts';
import { createStoreFolder } from './storeFolder.ts';

/** What one program has used. */
export interface Trace {
  readonly name: string;
  readonly usages: readonly Usage[];
  readonly requestTimesMs: readonly number[];
  /** When the list of guests was requested, for each cluster. */
  readonly roundTimesMs: readonly (readonly number[])[];
}

const requestChannel = 'http.server.request.start';
/** Frequent reports would be a large part of the floor's CPU time. */
const env = { BENCH_USAGE_INTERVAL_MS: '10000' };

/**
 * Lets several builds watch one simulator of this process, each with SQLite and a channel. Their traces are followed by
 * that of the floor, which repeats the requests of the first build, and that of the exporter.
 *
 * @param exporter the exporter's command, or `null` to omit it.
 */
export async function watchTogether(
  simulator: Simulator,
  builds: readonly { version: string; command: string }[],
  durationMs: number,
  { hasFloor, exporter }: { readonly hasFloor: boolean; readonly exporter: string | null },
): Promise<Trace[]> {
  const folder = createStoreFolder();
  // Without a channel or a client, an aggregator reads no backups.
  const receiver = createServer((_request, response) => response.end()).listen(0, '127.0.0.1');
  await once(receiver, 'listening');
  const channels = [
    {
      name: 'bench',
      type: 'webhook' as const,
      url: `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`,
    },
  ];
  const names = [...builds.map(({ version }) => version), 'the floor', 'the exporter'];
  const tokens = await Promise.all(
    names.map((_name, index) => addToken(simulator, `root@pam!bench${index}`)),
  );
  const requestTimes = names.map((): number[] => []);
  const roundTimes = names.map(() => new Map<string, number[]>());
  const floor = await startMeasured('test/bench/compare/floor.ts', [], 60_000, { env, watched: 'use' });
  const toFloor = connect((floor.ready as { port: number }).port, '127.0.0.1');
  const onRequest = (message: unknown): void => {
    const { headers, socket, url } = (message as { request: IncomingMessage }).request;
    const index = tokens.findIndex((token) => headers.authorization?.endsWith(token));
    requestTimes[index]?.push(Date.now());
    if (url?.endsWith('/cluster/resources')) {
      const cluster = `${socket.localAddress}:${socket.localPort}`;
      const rounds = roundTimes[index];
      rounds?.set(cluster, [...(rounds.get(cluster) ?? []), Date.now()]);
    }
    if (index === 0 && hasFloor)
      toFloor.write(
        `${socket.localAddress} ${socket.localPort} PVEAPIToken=${tokens[builds.length]} ${url}\n`,
      );
  };
  subscribe(requestChannel, onRequest);
  const servers: MeasuredProgram[] = [];
  try {
    for (const [index, { command }] of builds.entries()) {
      const clusters = simulator.clusters.map((cluster) => ({ ...cluster, token: tokens[index] ?? '' }));
      const config = { store: { sqlite: path.join(folder, `${index}.db`) }, notifications: { channels } };
      servers.push(await startServer(clusters, config, { command, env }));
    }
    const [exporterUsages] = await Promise.all([
      exporter === null ? [] : scrapeExporter(exporter, simulator.clusters, tokens.at(-1) ?? '', durationMs),
      sleep(durationMs),
    ]);
    const allUsages = [
      ...servers.map((server) => server.usages()),
      hasFloor ? floor.usages() : [],
      exporterUsages,
    ];
    return allUsages
      .map((usages, index) => ({
        name: names[index] ?? '',
        usages,
        requestTimesMs: requestTimes[index] ?? [],
        roundTimesMs: [...(roundTimes[index]?.values() ?? [])],
      }))
      .filter(({ usages }, index) => index < builds.length || usages.length > 0);
  } finally {
    unsubscribe(requestChannel, onRequest);
    toFloor.destroy();
    await Promise.all([...servers, floor].map((program) => program.stop()));
    receiver.close();
    rmSync(folder, { recursive: true });
  }
}

/** Each program has its own token, by which its requests are counted. */
async function addToken({ admin, clusters }: Simulator, id: string): Promise<string> {
  const secret = randomUUID();
  for (const { name } of clusters) {
    const reply = await fetch(`${admin.url}/clusters/${name}/tokens`, {
      method: 'POST',
      headers: { authorization: `Bearer ${admin.token}` },
      body: JSON.stringify({ action: 'set', id, secret }),
    });
    if (!reply.ok) throw new Error(await reply.text());
  }
  return `${id}=${secret}`;
}
