import { mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { withTarget } from '../../src/cli/serverConnection.ts';
import { openLocalFile } from '../../src/client/openLocalFile.ts';
import { routes } from '../../src/contract/fleet/routes.ts';
import { apiKeyHeader } from '../../src/contract/http/routeDefinition.ts';
import { permissions } from '../../src/contract/intent/permissions.ts';
import { enableWritesPhrase, settingsRoutes } from '../../src/contract/intent/settings.ts';
import { uploadTo } from '../support/uploads.ts';
import type { Figure } from './figure.ts';
import { benchKey, startFleet, startServer } from './size/fleet.ts';

const mib = 1024 ** 2;
const sizeBytes = 4096 * mib;
const pollIntervalMs = 2_000;
const idleMs = 20_000;

/** Measures the memory and the polling of an aggregator while it passes 4 GiB to a simulated node. It needs Linux. */
export async function measureUpload(): Promise<Figure[]> {
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-bench-'));
  const fleet = await startFleet({ clusters: 1, nodes: 1, guests: 30, ha: 0, latencyMs: 5 });
  const server = await startServer(fleet.clusters, {
    store: { sqlite: path.join(folder, 'store.db') },
    apiKeys: [{ key: benchKey, actor: 'bench', permissions: [...permissions] }],
    pollIntervalMs,
  });
  try {
    const cluster = fleet.clusters[0]?.name ?? '';
    const source = path.join(folder, 'bench.iso');
    writeFileSync(source, '');
    truncateSync(source, sizeBytes);
    await enableWrites(server.url, cluster);
    const takeLongestGap = await watchRounds(server.url);
    await pause(idleMs);
    const idleGapMs = takeLongestGap();
    const serverGrowth = watchMemory(server.process.child.pid);
    const clientGrowth = watchMemory(process.pid);
    const startedMs = performance.now();
    const target = { cluster, storage: 'local', filename: 'bench.iso' };
    const { state, message } = await uploadTo(server.url, benchKey, await openLocalFile(source), target);
    if (state !== 'succeeded') throw new Error(String(message));
    return [
      { name: 'upload of 4 GiB', value: (performance.now() - startedMs) / 1000, unit: 's' },
      { name: '  added peak memory of the aggregator', value: serverGrowth(), unit: 'MiB', goal: 50 },
      { name: '  added peak memory of the client', value: clientGrowth(), unit: 'MiB', goal: 50 },
      { name: '  longest time between two polls, before', value: idleGapMs, unit: 'ms' },
      {
        name: '  longest time between two polls, during',
        value: takeLongestGap(),
        unit: 'ms',
        goal: 1.25 * pollIntervalMs,
      },
    ];
  } finally {
    await server.stop();
    await fleet.stop();
    rmSync(folder, { recursive: true });
  }
}

function enableWrites(url: string, cluster: string): Promise<unknown> {
  const body = {
    netbox_to_proxmox_enabled: true,
    netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
    endpoints: [{ cluster, allow_writes: true }],
  };
  return withTarget({ url, key: benchKey }, ({ call }) =>
    call(settingsRoutes.changeIntentSettings, { body }),
  );
}

/** Returns a function that reports the longest time between two deltas of the fleet since its last call. */
async function watchRounds(url: string): Promise<() => number> {
  const { body } = await fetch(url + routes.fleetStream.path, { headers: { [apiKeyHeader]: benchKey } });
  let lastMs = performance.now();
  let longestMs = 0;
  const write = (chunk: Uint8Array): void => {
    if (!Buffer.from(chunk).includes('event: delta')) return;
    longestMs = Math.max(longestMs, performance.now() - lastMs);
    lastMs = performance.now();
  };
  body?.pipeTo(new WritableStream({ write })).catch(() => undefined);
  return () => {
    const result = Math.max(longestMs, performance.now() - lastMs);
    longestMs = 0;
    return result;
  };
}

/** Resets the peak memory of a process, and returns a function that reports its growth in MiB. */
function watchMemory(pid: number | undefined): () => number {
  const peakMib = () =>
    Number(/^VmHWM:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024;
  writeFileSync(`/proc/${pid}/clear_refs`, '5');
  const beforeMib = peakMib();
  return () => peakMib() - beforeMib;
}
