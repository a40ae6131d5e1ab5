import http from 'node:http';
import { loadavg } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { fleetSnapshotSchema } from '../../src/contract/model/fleet.ts';
import { parseResponse } from '../support/parseResponse.ts';
import type { Figure } from './figure.ts';
import { benchKey, startFleet, startMeasured, startServer } from './size/fleet.ts';

/** The fleet size that one aggregator on two cores is designed for. */
const size = { clusters: 100, nodes: 5, guests: 1_000, ha: 500, latencyMs: 20 };

/** The warm-up time after the extension has loaded the fleet, and the duration of the measurement. */
const warmUpMs = 30_000;
const windowMs = 40_000;

interface Reply {
  /** The time to the first byte, and from the first byte to the last. */
  readonly waitMs: number;
  readonly bodyMs: number;
  readonly text: string;
}

function timeRequest(url: string): Promise<Reply> {
  return new Promise((resolve, reject) => {
    const startedMs = performance.now();
    const request = http.get(url, { agent: false, headers: { 'x-proxbox-api-key': benchKey } });
    request.once('error', reject);
    request.once('response', (response) => {
      const chunks: Buffer[] = [];
      let firstMs = 0;
      response.on('data', (chunk: Buffer) => {
        if (chunks.length === 0) firstMs = performance.now();
        chunks.push(chunk);
      });
      response.once('error', reject);
      response.once('end', () => {
        const endedMs = performance.now();
        const text = Buffer.concat(chunks).toString();
        resolve({ waitMs: firstMs - startedMs, bodyMs: endedMs - firstMs, text });
      });
    });
  });
}

/**
 * Measures the resource usage of the aggregator and the extension with 100 clusters of 1,000 guests each, half of
 * them in HA.
 */
export async function measureFleetSize(): Promise<Figure[]> {
  const running: { stop(): Promise<void> }[] = [];
  try {
    const fleet = await startFleet(size);
    running.unshift(fleet);
    const server = await startServer(fleet.clusters);
    running.unshift(server);
    const guests = size.clusters * size.guests;
    const program = await startMeasured('test/bench/size/console.ts', [server.url, String(guests)], 300_000);
    running.unshift(program);
    await pause(warmUpMs);
    const { beganAtMs } = program.ready as { readonly beganAtMs: number };
    const ingestion = program.usages().filter(({ atMs }) => atMs > beganAtMs);

    const before = server.usage();
    const startedMs = performance.now();
    const waits: number[] = [];
    while (performance.now() - startedMs < windowMs) {
      waits.push((await timeRequest(`${server.url}/health`)).waitMs);
      await pause(200);
    }
    // Usage is reported once per second, so the interval between two reports is used instead of this loop's duration.
    const after = server.usage();
    const reply = await timeRequest(`${server.url}/fleet`);
    const { clusters, guests: loadedGuests } = parseResponse(fleetSnapshotSchema, JSON.parse(reply.text));
    // The median is used, because a poll that coincided with this large response reports an extra second.
    const intervals = clusters.map(({ freshness }) => freshness.intervalMs ?? 0).sort((a, b) => a - b);
    const intervalMs = intervals[Math.floor(intervals.length / 2)] ?? Number.NaN;
    const name = `${size.clusters} clusters × ${size.guests.toLocaleString('en')} guests`;
    return [
      {
        name: `${name}, configurations being read: CPU per round`,
        value: ((after.cpuMs - before.cpuMs) / (after.atMs - before.atMs)) * (intervalMs / 1_000),
        unit: 's',
        goal: 1.5,
      },
      { name: '  pause between rounds', value: intervalMs / 1_000, unit: 's', goal: 5 },
      { name: '  memory of the aggregator', value: after.memoryMiB, unit: 'MiB', goal: 700 },
      {
        name: '  /health, 95th percentile',
        value: waits.sort((a, b) => a - b)[Math.floor(waits.length * 0.95)] ?? Number.NaN,
        unit: 'ms',
        goal: 50,
      },
      { name: '  GET /fleet, first byte to last', value: reply.bodyMs / 1_000, unit: 's', goal: 1.5 },
      {
        name: '  healthy clusters reported as failing',
        value: clusters.filter(({ freshness }) => freshness.error !== null).length,
        unit: '',
        goal: 0,
      },
      {
        name: '  configurations of HA guests that were read by then',
        value: loadedGuests.filter(({ localResources }) => localResources !== null).length,
        unit: '',
      },
      {
        name: 'extension loading that fleet: longest event loop stall',
        value: Math.max(...ingestion.map(({ stallMs }) => stallMs)),
        unit: 'ms',
        goal: 200,
      },
      {
        name: '  CPU time of that stall',
        value: Math.max(...ingestion.map(({ stallCpuMs }) => stallCpuMs)),
        unit: 'ms',
      },
      { name: 'load of the machine meanwhile', value: loadavg()[0] ?? Number.NaN, unit: '' },
    ];
  } finally {
    for (const program of running) await program.stop();
  }
}
