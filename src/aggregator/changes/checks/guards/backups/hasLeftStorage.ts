import { mayBeSameVolume } from '../../../../../domain/hardware/networkVolume.ts';
import { defaultStorage } from '../../../../../domain/model/systemDisk.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { type GuestIdentity, generatedIdsOf } from '../../../../../pve/guestIdentity.ts';
import { lastIdentityOf } from '../../../../collect/backups/backupInventory.ts';
import type { StorageConfig } from '../../../../collect/storage/storageSites.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import type { ClusterApi, MonitoredCluster } from '../../../facts/clusterAccess.ts';
import { includesGuest, type JobGuest } from './jobRetention.ts';

type OtherGuest = Pick<JobGuest, 'vmid' | 'kind'> & { readonly identity: GuestIdentity };

/** Whether another monitored cluster has the guest in a backup, and is known to save it to this storage no longer. */
export async function hasLeftStorage(api: ClusterApi, storage: string, guest: OtherGuest): Promise<boolean> {
  const clusters = (await api.readMonitoredClusters?.()) ?? [];
  const share = clusters.find(({ isOwn }) => isOwn)?.saved?.storages.find(({ name }) => name === storage);
  const ids = generatedIdsOf(guest.identity);
  const hosts = clusters.filter(({ isOwn, saved }) => {
    const row = isOwn ? undefined : saved?.guests.get(guest.vmid);
    return row?.kind === guest.kind && generatedIdsOf(lastIdentityOf(row)).some((id) => ids.includes(id));
  });
  if (share === undefined || hosts.length === 0) return false;
  for (const host of hosts) if (await mayWrite(host, guest.vmid, share)) return false;
  return true;
}

async function mayWrite({ api, isUnreachable, saved }: MonitoredCluster, vmid: number, share: StorageConfig) {
  if (isUnreachable) return true;
  const probe = new ClusterProbe(api);
  const [jobs, facts] = await Promise.all([probe.backupJobs(), orNull(probe.facts())]);
  const guest = facts?.guests.get(vmid);
  if (jobs === null || guest?.node == null) return true;
  for (const job of jobs.filter(({ enabled }) => enabled !== false)) {
    const target = job.dumpdir ? undefined : saved?.storages.find(({ name }) => name === job.storage);
    if (target !== undefined && isElsewhere(target, share)) continue;
    if (includesGuest(job, { ...guest, node: guest.node })) return true;
    if (job.pool && !(await orNull(probe.holdsPrivilege(`/pool/${job.pool}`, 'Pool.Audit')))) return true;
  }
  return false;
}

/** One directory can be a storage of different types, such as an NFS export and its mount point. */
function isElsewhere(target: StorageConfig, share: StorageConfig): boolean {
  if (target.name === defaultStorage && !target.isShared) return true;
  return target.type === share.type
    ? !mayBeSameVolume(target, share)
    : [target.type, share.type].includes('pbs');
}
