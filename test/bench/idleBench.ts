import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Figure } from './figure.ts';
import { startFleet, startServer } from './size/fleet.ts';

/** Measures the memory of an aggregator that polls one small cluster with SQLite and no client, after a warm-up. */
export async function measureIdleMemory(): Promise<Figure[]> {
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-idle-'));
  const fleet = await startFleet({ clusters: 1, nodes: 3, guests: 50, ha: 10, latencyMs: 0 });
  try {
    const server = await startServer(fleet.clusters, {
      store: { sqlite: path.join(folder, 'store.db') },
      history: { readAlways: true },
    });
    const warmAtMs = Date.now() + 120_000;
    await sleep(240_000);
    const sizes = server
      .usages()
      .filter(({ atMs }) => atMs > warmAtMs)
      .map(({ memoryMiB }) => memoryMiB)
      .sort((a, b) => a - b);
    await server.stop();
    return [
      {
        name: 'idle memory with 50 guests, median',
        value: sizes[sizes.length >> 1] ?? Number.NaN,
        unit: 'MiB',
        goal: 115,
      },
      { name: 'idle memory with 50 guests, peak', value: Math.max(...sizes), unit: 'MiB' },
    ];
  } finally {
    await fleet.stop();
    rmSync(folder, { recursive: true });
  }
}
