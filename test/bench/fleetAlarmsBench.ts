import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { loadavg, tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { alarmRoutes } from '../../src/contract/alarmRoutes.ts';
import { apiKeyHeader } from '../../src/contract/routes.ts';
import type { Figure } from './figure.ts';
import { benchKey, startFleet, startServer } from './size/fleet.ts';

/** `BENCH_CLUSTERS` selects a smaller fleet, for profiling. */
const clusters = Number(process.env.BENCH_CLUSTERS ?? 100);
const size = { clusters, nodes: 5, guests: 1_000, ha: 500, latencyMs: 20 };

/** Long enough for the first timeline to be stored, and for delayed alarms to be raised. */
const warmUpMs = 150_000;
const windowMs = 60_000;
const roundS = 5;

/** Measures an aggregator that monitors a large fleet on its own, with a store and a webhook channel. */
export async function measureFleetAlarms(): Promise<Figure[]> {
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-bench-'));
  const receiver = http.createServer((request, response) => request.resume().on('end', () => response.end()));
  const running: { stop(): Promise<void> }[] = [];
  try {
    await once(receiver.listen(0, '127.0.0.1'), 'listening');
    const url = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/`;
    const fleet = await startFleet(size);
    running.unshift(fleet);
    const server = await startServer(fleet.clusters, {
      store: { sqlite: path.join(folder, 'store.db') },
      notifications: { channels: [{ name: 'bench', type: 'webhook', url }] },
    });
    running.unshift(server);
    await pause(warmUpMs);
    const before = server.usage();
    await pause(windowMs);
    const after = server.usage();
    const inWindow = server.usages().filter(({ atMs }) => atMs >= before.atMs);

    const startedMs = performance.now();
    const reply = await fetch(`${server.url}${alarmRoutes.alarms.path}`, {
      headers: { [apiKeyHeader]: benchKey },
    });
    const text = await reply.text();
    const replyMs = performance.now() - startedMs;
    const { alarms } = alarmRoutes.alarms.reply.parse(JSON.parse(text));
    const metrics = await fetch(`${server.url}/metrics`, { headers: { [apiKeyHeader]: benchKey } });
    const ages = [...(await metrics.text()).matchAll(/^proxbox_cluster_data_age_seconds\{.*\} (.+)$/gm)];
    return [
      {
        name: `${clusters} clusters × 1,000 guests with alarms and a channel: CPU per ${roundS}s`,
        value: ((after.cpuMs - before.cpuMs) / (after.atMs - before.atMs)) * roundS,
        unit: 's',
        goal: 1.5,
      },
      {
        name: '  peak memory',
        value: Math.max(...inWindow.map(({ memoryMiB }) => memoryMiB)),
        unit: 'MiB',
        goal: 700,
      },
      // A longer age means that there were fewer rounds than the CPU figure assumes.
      {
        name: '  mean age of the data',
        value: ages.reduce((sum, [, age]) => sum + Number(age), 0) / ages.length,
        unit: 's',
        goal: 4,
      },
      { name: '  GET /fleet/alarms', value: replyMs, unit: 'ms' },
      { name: '  current alarms', value: alarms.length, unit: '' },
      {
        name: '  healthy clusters reported as unreachable',
        value: alarms.filter(({ kind }) => kind === 'unreachable').length,
        unit: '',
        goal: 0,
      },
      { name: 'load of the machine meanwhile', value: loadavg()[0] ?? Number.NaN, unit: '' },
    ];
  } finally {
    for (const program of running) await program.stop();
    receiver.close();
    rmSync(folder, { recursive: true });
  }
}
