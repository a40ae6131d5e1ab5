import { guestLabel } from '../../../../contract/guestName.ts';
import { orNull } from '../../../../http/orNull.ts';
import type { ClusterApi, MonitoredCluster } from '../../clusterAccess.ts';
import { ClusterProbe } from '../../probe/clusterProbe.ts';
import type { Refusal } from '../rules.ts';
import { includesGuest, type JobGuest, keepsAll, type PruningJob } from './jobRetention.ts';
import { pruningMessages as messages } from './pruningMessages.ts';

/**
 * Refuses a job if another cluster saves a guest with the same type and VMID to the same network share, unless both jobs
 * keep everything. A retention would count the backups of both guests as one list. An unreachable cluster is
 * skipped, so that its failure does not stop the backups of this one.
 */
export async function findSharedDirectory(
  api: ClusterApi,
  job: PruningJob,
  guests: readonly JobGuest[],
): Promise<Refusal | null> {
  const unchecked = { code: 'retention_unknown', message: messages.shareNotChecked() };
  const clusters = await api.readMonitoredClusters?.();
  if (clusters === null) return unchecked;
  const own = clusters?.find(({ isOwn }) => isOwn);
  const share = shareOf(own, job.storage);
  if (share === null) return null;
  for (const cluster of clusters ?? []) {
    const mountsShare = cluster.saved?.storages.some(({ name }) => shareOf(cluster, name) === share);
    if (cluster.isOwn || cluster.isUnreachable || !mountsShare) continue;
    const probe = new ClusterProbe(cluster.api);
    const [jobs, facts] = await Promise.all([probe.backupJobs(), orNull(probe.facts())]);
    const rivals = jobs?.filter(
      ({ enabled, storage }) => enabled !== false && shareOf(cluster, storage) === share,
    );
    for (const guest of guests) {
      if ((facts ?? cluster.saved)?.guests.get(guest.vmid)?.kind !== guest.kind) continue;
      const twin = facts?.guests.get(guest.vmid);
      if (rivals === undefined || twin?.node == null) return unchecked;
      const { node } = twin;
      for (const other of rivals.filter((each) => includesGuest(each, { ...twin, node })))
        if (!(await keepsAll(api, job, guest.node)) || !(await keepsAll(cluster.api, other, node)))
          return {
            code: 'shared_retention',
            message: messages.sharedDirectory({ guest: guestLabel(guest) }),
          };
    }
  }
  return null;
}

/** Identifies the network share of a storage. Returns `null` for any other type. */
function shareOf(cluster: MonitoredCluster | undefined, name: string | null): string | null {
  const { address, exportPath, share, subdirectory } =
    cluster?.saved?.storages.find((row) => row.name === name) ?? {};
  const directory = exportPath ?? share;
  return directory == null ? null : [address, directory, subdirectory].join(' ');
}
