import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { apiKeyHeader } from '../../src/contract/http/routeDefinition.ts';
import type { Simulator } from '../../src/simulator/simulator.ts';
import type { Figure } from './figure.ts';
import { benchKey, buildAggregator, startFleet, startServer } from './size/fleet.ts';

const clusterCount = 5;
const haGuests = Number(process.env.BENCH_HA_GUESTS ?? 2_000);
const timeoutMs = 300_000;

/** Measures the time from the start of the aggregator's process until the failure tolerance of every cluster is known. */
export async function measureRestart(): Promise<Figure[]> {
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-bench-'));
  buildAggregator();
  const fleet = await startFleet({
    clusters: clusterCount,
    nodes: 32,
    guests: haGuests,
    ha: haGuests,
    latencyMs: 5,
  });
  try {
    const file = path.join(folder, 'store.db');
    const name = `failure tolerance of ${clusterCount} clusters with ${haGuests} HA guests each`;
    return [
      { name: `${name}, first start`, value: await timeUntilKnown(fleet.clusters, file), unit: 'ms' },
      {
        name: '  after a restart',
        value: await timeUntilKnown(fleet.clusters, file),
        unit: 'ms',
        goal: 10_000,
      },
    ];
  } finally {
    await fleet.stop();
    rmSync(folder, { recursive: true });
  }
}

async function timeUntilKnown(clusters: Simulator['clusters'], file: string): Promise<number> {
  const startedMs = performance.now();
  const server = await startServer(clusters, { store: { sqlite: file } });
  try {
    while (performance.now() - startedMs < timeoutMs) {
      const response = await fetch(`${server.url}/metrics`, { headers: { [apiKeyHeader]: benchKey } });
      // The series of a cluster is omitted while its tolerance is unknown.
      const known = (await response.text()).match(/^proxbox_cluster_tolerates_node_failure\{/gm) ?? [];
      if (known.length === clusters.length) return performance.now() - startedMs;
      await pause(250);
    }
    throw new Error('The failure tolerance did not become known.');
  } finally {
    await server.stop();
  }
}
