import { mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { alarmRoutes } from '../../src/contract/alarms/alarmRoutes.ts';
import { apiKeyHeader } from '../../src/contract/http/routeDefinition.ts';
import type { Simulator } from '../../src/simulator/simulator.ts';
import { startWebhookReceiver } from '../support/notifications/webhookReceiver.ts';
import { parseResponse } from '../support/parseResponse.ts';
import type { Figure } from './figure.ts';
import { timeNodeSwitch } from './nodeSwitch.ts';
import { benchKey, startFleet, startServer } from './size/fleet.ts';

/** `BENCH_CLUSTERS` selects a smaller fleet, for profiling. */
const clusters = Number(process.env.BENCH_CLUSTERS ?? 100);
const size = { clusters, nodes: 5, guests: 1_000, ha: 500, latencyMs: 20 };

/** Long enough for the first timeline to be stored, and for delayed alarms to be raised. */
const warmUpMs = 150_000;
const windowMs = 60_000;
const roundSeconds = 5;
const outageCount = 3;

/** Measures an aggregator that monitors a large fleet on its own, with a store and a webhook channel. */
export async function measureFleetAlarms(): Promise<Figure[]> {
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-bench-'));
  const receiver = await startWebhookReceiver();
  const running: { stop(): Promise<void> }[] = [];
  try {
    const fleet = await startFleet(size);
    running.unshift(fleet);
    const server = await startServer(fleet.clusters, {
      store: { sqlite: path.join(folder, 'store.db') },
      notifications: { channels: [{ name: 'bench', type: 'webhook', url: receiver.origin }] },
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
    const { alarms } = parseResponse(alarmRoutes.alarms.reply, JSON.parse(text));
    const metrics = await fetch(`${server.url}/metrics`, { headers: { [apiKeyHeader]: benchKey } });
    const ages = [...(await metrics.text()).matchAll(/^proxbox_cluster_data_age_seconds\{.*\} (.+)$/gm)];
    const { admin } = fleet.ready as Pick<Simulator, 'admin'>;
    const outagesMs: number[] = [];
    for (const cluster of fleet.clusters.slice(0, outageCount)) {
      const switchOff = (node: string) =>
        fetch(`${admin.url}/clusters/${cluster.name}/nodes/${node}/power`, {
          method: 'POST',
          headers: { authorization: `Bearer ${admin.token}`, 'content-type': 'application/json' },
          body: JSON.stringify({ on: false }),
        });
      // Space the outages apart, so that they are not treated as an alarm storm.
      await pause(6_700);
      outagesMs.push(await timeNodeSwitch(cluster, false, switchOff, receiver));
    }
    return [
      {
        name: `${clusters} clusters × 1,000 guests with alarms and a channel: CPU per ${roundSeconds}s`,
        value: ((after.cpuMs - before.cpuMs) / (after.atMs - before.atMs)) * roundSeconds,
        unit: 's',
        goal: 1.5,
      },
      {
        name: '  peak memory',
        value: Math.max(...inWindow.map(({ memoryMiB }) => memoryMiB)),
        unit: 'MiB',
        goal: 700,
      },
      // A large fleet's lists are read every 10s. A longer age means that polling cannot keep up.
      {
        name: '  mean age of the data',
        value: ages.reduce((sum, [, age]) => sum + Number(age), 0) / ages.length,
        unit: 's',
        goal: 6,
      },
      {
        name: '  node reported offline to webhook received',
        value: Math.max(...outagesMs),
        unit: 'ms',
        goal: 6_000,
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
    await receiver.close();
    rmSync(folder, { recursive: true });
  }
}
