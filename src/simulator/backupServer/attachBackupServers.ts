import type { Clock } from '../../base/clock.ts';
import { backedUpDisks, parseSavedConfig, storeBackup } from '../world/backups.ts';
import type { SimCluster } from '../world/model.ts';
import type { SimStorage } from '../world/storage.ts';
import type { BackupMetadata } from '../world/volumes.ts';
import { type BackupServerListener, listenAsBackupServer } from './backupServerListener.ts';
import { SimBackupServer, type SimSnapshot } from './simBackupServer.ts';

/** Starts the backup server behind the simulated clusters' storages, and an off-site server that pulls from it. */

const secondsPerDay = 86_400;
const historyDays = 21;

/** Starts both servers. Each guest that has a backup gets three weeks of earlier ones, verified and copied. */
export async function startBackupServers(
  clusters: readonly SimCluster[],
  clock: Clock,
  usesHttps: boolean,
): Promise<BackupServerListener[]> {
  const main = new SimBackupServer('pbs', clock);
  const offsite = new SimBackupServer('offsite', clock);
  offsite.host = '127.200.3.7';
  const listeners = await Promise.all(
    [main, offsite].map((server) => listenAsBackupServer(server, usesHttps)),
  );
  const attached = clusters.flatMap((cluster) =>
    cluster.storages.filter(({ type }) => type === 'pbs').map((storage) => ({ cluster, storage })),
  );
  for (const { cluster, storage } of attached) {
    storage.configuration.fingerprint = main.fingerprint;
    addHistory(cluster, storage);
  }
  const follow = (): void => {
    for (const { cluster, storage } of attached) followStorage(main, cluster, storage);
  };
  follow();
  for (const store of [...main.datastores.keys()]) {
    for (const type of ['verify', 'prune', 'gc'] as const) main.addJob({ type, id: `daily-${store}`, store });
    offsite.addJob({
      type: 'sync',
      id: `pull-${store}`,
      store: 'copies',
      sync: { remote: main, remoteStore: store, ns: store },
    });
  }
  offsite.addJob({ type: 'gc', id: 'copies', store: 'copies' });
  for (const job of main.jobs) main.run(job, { at: main.now - 7 * 3_600 });
  for (const job of offsite.jobs) offsite.run(job, { at: main.now - 6 * 3_600 });
  offsite.verifyAll('copies', main.now - 5 * 3_600);
  const step = (): void => {
    follow();
    for (const server of [main, offsite])
      for (const job of server.jobs) if (server.isDue(job)) server.run(job);
  };
  main.beforeRequest = step;
  offsite.beforeRequest = step;
  return listeners;
}

function addHistory(cluster: SimCluster, { storage }: SimStorage): void {
  for (const { vmid, ctime, sizeBytes } of cluster.volumes.listByStorage('', storage)) {
    const guest = cluster.guests.get(vmid ?? 0);
    for (let day = 1; guest !== undefined && day < historyDays; day++) {
      const startedMs = (ctime - day * secondsPerDay) * 1000;
      const volume = storeBackup(cluster, {
        guest,
        node: '',
        storage,
        startedMs,
        sizeBytes: 0,
        notes: guest.name,
        isProtected: false,
      });
      // The backups share their data, so they take no space.
      volume.sizeBytes = sizeBytes;
    }
  }
}

/** Makes the datastore hold the backups of a storage, and the storage show their verifications. */
export function followStorage(server: SimBackupServer, cluster: SimCluster, storage: SimStorage): void {
  const { datastore: name, namespace, username } = storage.configuration;
  const datastore = server.datastore(String(name));
  const prefix = namespace === undefined ? '' : `${namespace}/`;
  const previous = new Map<string, SimSnapshot>();
  for (const [path, group] of datastore.groups) {
    if (!path.startsWith(prefix) || path.slice(prefix.length).split('/').length !== 2) continue;
    for (const snapshot of group.snapshots) previous.set(`${path} ${snapshot.time}`, snapshot);
    group.snapshots = [];
  }
  for (const { vmid, ctime: time, sizeBytes, backup } of cluster.volumes.listByStorage('', storage.storage)) {
    if (backup === undefined) continue;
    const path = `${prefix}${backup.type === 'qemu' ? 'vm' : 'ct'}/${vmid}`;
    const snapshot = previous.get(`${path} ${time}`) ?? { time, archives: archivesOf(backup) };
    snapshot.size = sizeBytes === 1 ? undefined : sizeBytes;
    snapshot.isCorrupt = backup.damage !== undefined;
    if (snapshot.verification !== undefined) backup.verification = snapshot.verification.state;
    server.group(String(name), path, String(username)).snapshots.push(snapshot);
  }
  datastore.usedBytes = storage.usedBytes.get('') ?? 0;
  datastore.totalBytes = storage.totalBytes;
}

/** A container's mount points are all in one archive, so only a VM's file list shows its disks. */
function archivesOf({ type, config }: BackupMetadata): string[] {
  if (type === 'lxc') return ['pct.conf.blob', 'root.pxar.didx', 'catalog.pcat1.didx'];
  const disks = backedUpDisks(type, parseSavedConfig(config));
  return [
    'qemu-server.conf.blob',
    ...disks.map(({ key }) => `drive-${key}${key === 'tpmstate0' ? '-backup' : ''}.img.fidx`),
  ];
}
