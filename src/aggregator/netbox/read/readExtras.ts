import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { ClusterExtras, GuestSnapshot } from '../../../netbox/source.ts';
import {
  type BackupJobRecord,
  readBackupJobs,
  readReplications,
  readStorages,
  readTasks,
  type StorageRecord,
} from '../../../pve/clusterRecords.ts';
import { parseSnapshots } from '../../../pve/guestSnapshots.ts';
import type { ClusterApiClient } from '../../collect/clusterApiClient.ts';
import { readStorageBackups } from '../../collect/details/backups.ts';

/** Reads the additional Proxmox data, such as snapshots, that only the NetBox plugin's models store. */

/**
 * Reads the cluster data that only the plugin stores. Never rejects: an unreadable list is `null` and stays unchanged
 * in NetBox.
 */
export async function readExtras(
  { key, get }: ClusterApiClient,
  { nodes }: Pick<FleetRecords, 'nodes'>,
): Promise<ClusterExtras> {
  const read = async <T>(path: string, parse: (data: unknown) => T | null): Promise<T | null> =>
    get(path).then(parse, () => null);
  const [storages, tasks, replications, backupJobs] = await Promise.all([
    read('/storage', readStorages),
    read('/cluster/tasks', readTasks),
    read('/cluster/replication', readReplications),
    read('/cluster/backup', readBackupJobs),
  ]);
  const clusterNodes = nodes.filter(({ cluster }) => cluster === key);
  return {
    storages: storages?.map(toStorage) ?? null,
    ...(storages === null
      ? { backups: [], hasAllBackups: false }
      : await readStorageBackups(storages, clusterNodes, read).then(({ isHidden: _, ...found }) => found)),
    tasks:
      tasks?.flatMap(({ upid, node, type, id, user, starttime, endtime, status }) =>
        endtime === null || !/^\d+$/.test(id ?? '')
          ? []
          : [
              {
                upid,
                node,
                type,
                vmid: Number(id),
                user: user ?? '',
                startSeconds: starttime,
                endSeconds: endtime,
                result: status ?? 'unknown',
              },
            ],
      ) ?? null,
    replications:
      replications?.map(({ id, guest, jobnum, disable, ...job }) => ({
        ...job,
        id,
        vmid: guest,
        number: jobnum ?? 0,
        isDisabled: disable === true,
      })) ?? null,
    backupJobs: backupJobs?.map(toBackupJob) ?? null,
  };
}

/** Reads a guest's snapshots. Returns `null` if they cannot be read. */
export async function readGuestSnapshots(
  path: string,
  get: ClusterApiClient['get'],
): Promise<readonly GuestSnapshot[] | null> {
  const snapshots = await get(`${path}/snapshot`).then(parseSnapshots, () => null);
  return (
    snapshots?.map(({ name, description, snaptime, parent }) => ({
      name,
      description,
      timeSeconds: snaptime,
      parent,
    })) ?? null
  );
}

function toStorage(storage: StorageRecord) {
  const {
    type,
    shared,
    disable,
    'prune-backups': prune,
    'max-protected-backups': maxProtected,
    ...rest
  } = storage;
  // Proxmox builds these lists from sets, so their order varies.
  const sorted = (list: string | null): string | null => list?.split(',').sort().join() ?? null;
  return {
    ...rest,
    storage_type: type,
    content: sorted(rest.content),
    nodes: sorted(rest.nodes),
    prune_backups: prune,
    max_protected_backups: maxProtected,
    shared: shared === true,
    enabled: disable !== true,
  };
}

function toBackupJob({ id, enabled, vmid, all, pool, ...job }: BackupJobRecord) {
  const selection = all === true ? ['all'] : (vmid?.split(',') ?? [`pool ${pool ?? ''}`.trim()]);
  return { ...job, id, isEnabled: enabled !== false, selection };
}
