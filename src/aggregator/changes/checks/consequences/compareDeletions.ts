import { orNull } from '../../../../http/orNull.ts';
import { splitList } from '../../../../pve/haConfig.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { note, warning } from '../findings/checkResult.ts';
import { findDeletableReplicas } from '../guards/replicas/deletableReplicas.ts';
import { consequenceMessages as messages } from './consequenceMessages.ts';
import { type ClusterEffect, type Proposal, toConsequence } from './proposal.ts';

/** Lists the jobs that Proxmox purges deleted guests from. It removes a backup job with its last listed guest. */
export async function compareDeletions(
  { deletedVmids: vmids = [], deletedReplicas }: Pick<Proposal, 'deletedVmids' | 'deletedReplicas'>,
  probe: ClusterProbe,
): Promise<ClusterEffect[]> {
  if (vmids.length === 0) return [];
  const [replications, backupJobs] = await Promise.all([orNull(probe.replicationJobs()), probe.backupJobs()]);
  if (replications === null || backupJobs === null)
    return vmids.map((vmid) =>
      toConsequence('unknown', vmid, warning('consequences_unknown', messages.purgedJobsUnknown.finding())),
    );
  const deleted = new Set(vmids);
  const consequences: ClusterEffect[] = [];
  for (const { id, guest, target } of replications) {
    if (!deleted.has(guest)) continue;
    const replica = (deletedReplicas?.get(guest) ?? (await findDeletableReplicas(probe, guest))).find(
      (named) => named.job === id && named.target === target,
    );
    const finding = note(
      'replication_changed',
      replica === undefined
        ? messages.replicationJobRemoved.finding({ id, target: String(target) })
        : messages.replicaDeleted.finding({
            id,
            target: replica.target,
            volumes: replica.volumes.join(', '),
          }),
    );
    consequences.push({ ...toConsequence('replication', guest, finding), job: id });
  }
  for (const { id, vmid: list } of backupJobs) {
    const members = splitList(list).map(Number);
    const leaving = members.filter((vmid) => deleted.has(vmid));
    const remaining = members.length - leaving.length;
    const finding =
      remaining === 0
        ? messages.backupJobRemoved.finding({ id })
        : messages.removedFromBackupJob.finding({ id, remaining, total: members.length });
    for (const vmid of leaving)
      consequences.push({ ...toConsequence('backup', vmid, note('backup_job_changed', finding)), job: id });
  }
  return consequences;
}
