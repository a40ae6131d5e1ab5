import { storageOfVolume } from '../../../../../base/volumeId.ts';
import type { RequestReplica } from '../../../../../contract/intent/approvalRequest.ts';
import { orNull } from '../../../../../http/orNull.ts';
import type { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { type Guest, readJobs, targetBlocker } from '../../replication/guestJobs.ts';
import { generatedVolume, listLeftovers, readLocalDisks } from '../../replication/replicaVolumes.ts';
import { findReplicaRisk } from './replicaRisk.ts';

/**
 * Returns the replicas that the deletion of a guest would also delete. It omits those that may hold other data than the
 * guest's disks, and those that the token cannot list or delete.
 */
export async function findDeletableReplicas(probe: ClusterProbe, vmid: number): Promise<RequestReplica[]> {
  if (!(await orNull(probe.replicationJobs()))?.some(({ guest }) => guest === vmid)) return [];
  const guest = (await orNull(probe.facts()))?.guests.get(vmid);
  if (guest?.node == null) return [];
  return (await orNull(readReplicas(probe, { ...guest, node: guest.node }))) ?? [];
}

async function readReplicas(probe: ClusterProbe, guest: Guest): Promise<RequestReplica[]> {
  const disks = (await readLocalDisks(probe, guest)).filter(({ isReplicated }) => isReplicated);
  const replicas: RequestReplica[] = [];
  for (const job of await readJobs(probe.api, guest)) {
    const { id, target } = job;
    if (((await targetBlocker(probe, target)) ?? (await findReplicaRisk(probe, guest, job))) !== null)
      continue;
    const volumes = ((await listLeftovers(probe, guest, target)) ?? []).filter(
      (volume) => generatedVolume.test(volume) || disks.some((disk) => disk.volume === volume),
    );
    const granted = await Promise.all(
      volumes.map((volume) =>
        probe.holdsPrivilege(`/storage/${storageOfVolume(volume)}`, 'Datastore.Allocate'),
      ),
    );
    if (volumes.length > 0 && !granted.includes(false))
      replicas.push({ job: id, target, volumes, risk: null });
  }
  return replicas;
}
