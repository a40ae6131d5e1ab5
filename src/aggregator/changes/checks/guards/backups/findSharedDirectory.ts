import { guestLabel } from '../../../../../contract/guestName.ts';
import { isSameDirectory } from '../../../../../domain/hardware/networkVolume.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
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
  const share = own?.saved?.storages.find(({ name }) => name === job.storage);
  if (share === undefined || (share.exportPath ?? share.share) == null) return null;
  const shared = new Set<JobGuest>();
  for (const cluster of clusters ?? []) {
    const mounts = cluster.saved?.storages.filter((storage) => isSameDirectory(storage, share)) ?? [];
    if (cluster.isOwn || cluster.isUnreachable || mounts.length === 0) continue;
    const probe = new ClusterProbe(cluster.api);
    const [jobs, facts] = await Promise.all([probe.backupJobs(), orNull(probe.facts())]);
    const rivals = jobs?.filter(
      ({ enabled, storage }) => enabled !== false && mounts.some(({ name }) => name === storage),
    );
    for (const guest of guests) {
      if ((facts ?? cluster.saved)?.guests.get(guest.vmid)?.kind !== guest.kind) continue;
      const twin = facts?.guests.get(guest.vmid);
      if (rivals === undefined || twin?.node == null) return unchecked;
      const { node } = twin;
      for (const other of rivals.filter((each) => includesGuest(each, { ...twin, node })))
        if (!(await keepsAll(api, job, guest.node)) || !(await keepsAll(cluster.api, other, node)))
          shared.add(guest);
    }
  }
  const [first] = shared;
  if (first === undefined) return null;
  return {
    code: 'shared_retention',
    message: messages.sharedDirectory({ guest: guestLabel(first) }),
    sharedVmids: [...shared].map(({ vmid }) => vmid),
  };
}
