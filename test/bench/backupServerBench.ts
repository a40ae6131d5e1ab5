import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { systemClock } from '../../src/base/clock.ts';
import { fleetBackupsSchema } from '../../src/contract/model/storage/backupCoverage.ts';
import { listenAsBackupServer } from '../../src/simulator/backupServer/backupServerListener.ts';
import { SimBackupServer } from '../../src/simulator/backupServer/simBackupServer.ts';
import { startSimulator } from '../../src/simulator/simulator.ts';
import type { SimCluster } from '../../src/simulator/world/model.ts';
import type { SimStorage } from '../../src/simulator/world/storage.ts';
import { type Figure, median } from './figure.ts';
import { benchKey, startServer } from './size/fleet.ts';

const guestCount = 1_000;

/** Compares an aggregator whose backup server has 50,000 snapshots with one whose server has one per guest. */
export async function measureBackupServer(): Promise<Figure[]> {
  const [few, many] = await Promise.all([measure(1), measure(50)]);
  const figure = (name: string, value: number, unit: string, goal?: number): Figure => ({
    name: `backup server, 50,000 snapshots: ${name}`,
    value,
    unit,
    ...(goal !== undefined && { goal }),
  });
  return [
    figure('snapshots in the report', many.reported, ''),
    figure('idle requests', many.idleRequests.length / 2, '/min'),
    figure(
      'idle snapshot lists',
      many.idleRequests.filter((url) => url.includes('/snapshots')).length,
      '',
      0,
    ),
    figure('added memory, median', many.medianMiB - few.medianMiB, 'MiB', 50),
    figure('added memory, peak', many.peakMiB - few.peakMiB, 'MiB'),
    figure('repeated report on 1,000 guests', many.reportMs, 'ms'),
  ];
}

async function measure(snapshotsPerGuest: number) {
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-backup-server-'));
  const size = { nodes: 5, guests: guestCount, ha: 0 };
  const simulator = await startSimulator({ clusters: ['large'], ...size, noActivity: true });
  const listener = await listenAsBackupServer(new SimBackupServer('pbs', systemClock), true);
  const { url, server, requests } = listener;
  attach(server, simulator.world.cluster('large').world, snapshotsPerGuest);
  const aggregator = await startServer(simulator.clusters, {
    store: { sqlite: path.join(folder, 'store.db') },
    history: { readAlways: true },
    backupServers: [{ name: 'pbs', url, token: server.token, fingerprint: server.fingerprint }],
  });
  try {
    await sleep(90_000);
    requests.length = 0;
    const warmAtMs = Date.now();
    await sleep(120_000);
    const idleRequests = [...requests];
    const usages = aggregator.usages();
    const headers = { 'x-proxbox-api-key': benchKey };
    const readReport = async () => (await fetch(`${aggregator.url}/fleet/backups`, { headers })).json();
    // The first reports wait for the configurations of the guests.
    for (let count = 0; count < 5; count++) await readReport();
    const startMs = performance.now();
    const body = await readReport();
    const reportMs = performance.now() - startMs;
    const storages = fleetBackupsSchema.parse(body).guests.flatMap((guest) => guest.storages);
    return {
      idleRequests,
      reportMs,
      reported: storages.reduce((sum, { count }) => sum + (count ?? 0), 0),
      medianMiB: median(usages.filter(({ atMs }) => atMs > warmAtMs).map(({ memoryMiB }) => memoryMiB)),
      peakMiB: Math.max(...usages.map(({ memoryMiB }) => memoryMiB)),
    };
  } finally {
    await aggregator.stop();
    await Promise.all([simulator.close(), listener.close()]);
    rmSync(folder, { recursive: true });
  }
}

/**
 * Gives the cluster a storage on the server, and each guest verified backups there, two a day. A backup from before a
 * guest's creation would not count as its own.
 */
function attach(server: SimBackupServer, cluster: SimCluster, snapshotsPerGuest: number): void {
  const storage: SimStorage = {
    storage: 'pbs',
    type: 'pbs',
    content: 'backup',
    shared: true,
    nodes: null,
    totalBytes: 2 ** 45,
    usedBytes: new Map([['', 2 ** 43]]),
    configuration: {
      server: server.host,
      datastore: 'main',
      username: 'backup@pbs',
      fingerprint: server.fingerprint,
    },
  };
  Object.assign(cluster, { storages: [...cluster.storages, storage] });
  for (const { vmid, type, createdAtMs } of cluster.guests.values()) {
    const snapshots = Array.from({ length: snapshotsPerGuest }, (_, index) => ({
      time: server.now - (snapshotsPerGuest - index) * 43_200 + vmid,
      size: 2 ** 35 + index,
    }));
    assert.ok(
      snapshots.every(({ time }) => time * 1000 > createdAtMs),
      `guest ${vmid} is newer than a backup`,
    );
    server.group('main', `${type === 'qemu' ? 'vm' : 'ct'}/${vmid}`).snapshots = snapshots;
  }
  server.verifyAll('main', server.now - 60);
}
