import type { Clock } from '../../../base/clock.ts';
import { groupBy } from '../../../base/groupBy.ts';
import { fleetError } from '../../../contract/model/createFleetError.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import { holdsNewerData, replicationOf } from '../../../contract/model/replicationOf.ts';
import type { ClusterStorage } from '../../../contract/model/storage/storage.ts';
import type { StorageUsage } from '../../../contract/model/storage/storageDetail.ts';
import { unlistedVmids } from '../../../contract/model/unlistedObjects.ts';
import { replicableTypes } from '../../../ha/localResources/checkReplicas.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { ClusterApiClient } from '../clusterApiClient.ts';
import { detailReadMessages } from '../detailReadMessages.ts';
import { toFleetError } from '../toFleetError.ts';
import { nodeForStorage } from './storageDetail.ts';

/** Lists the volumes of a storage, and adds up their sizes by content type and owner. */
export async function readStorageUsage(
  { get }: ClusterApiClient,
  records: FleetRecords,
  storage: ClusterStorage,
  clock: Clock,
): Promise<StorageUsage> {
  const node = nodeForStorage(records, storage);
  if (node === undefined)
    return { consumers: [], error: fleetError('nodeUnreachable', detailReadMessages.storageNodesOffline()) };
  try {
    const { rows } = await pveApi.storageContent.read(get, { node, storage: storage.name });
    const consumers = [...groupBy(rows, ({ content, vmid }) => `${content} ${vmid}`).values()].map(
      (volumes) => ({
        content: volumes[0]?.content ?? null,
        vmid: volumes[0]?.vmid ?? null,
        ...roleOf(volumes[0], storage, records),
        count: volumes.length,
        sizeBytes: volumes.reduce((sum, { used, size }) => sum + (used || size || 0), 0),
      }),
    );
    return { consumers: consumers.sort((a, b) => b.sizeBytes - a.sizeBytes), error: null };
  } catch (error) {
    return { consumers: [], error: toFleetError(error, clock.now(), null) };
  }
}

type Consumer = StorageUsage['consumers'][number];

/** Classifies the local disks of a VMID. Those on shared storage may belong to another cluster. */
function roleOf(
  volume: { readonly content?: string | undefined; readonly vmid: number | null } | undefined,
  { node, type }: ClusterStorage,
  { guests, clusters: [cluster] }: FleetRecords,
): Pick<Consumer, 'role'> {
  if (node === null || volume?.vmid == null || !['images', 'rootdir'].includes(volume.content ?? ''))
    return {};
  const { vmid } = volume;
  const guest = guests.find((other) => other.vmid === vmid);
  if (guest?.node === node) return {};
  const replication = replicationOf(cluster);
  if (replication === null || cluster?.sections.resources.state !== 'read') return { role: 'unknown' };
  if (holdsNewerData(replication, vmid, node)) return { role: 'newerData' };
  if (
    replicableTypes.has(type ?? '') &&
    replication.jobs.some((job) => job.vmid === vmid && job.target === node)
  )
    return { role: 'replica' };
  // A migration or a clone fills the target first, and a guest that HA could not start may need these disks.
  const isCertain =
    guest === undefined
      ? !unlistedVmids(cluster).has(vmid) &&
        cluster.missingReadPrivileges?.every(({ part }) => part !== 'guests') === true &&
        cluster.sections.resources.droppedRows === 0
      : guest.lock === null &&
        (guest.status === 'running' || (guest.status === 'stopped' && guest.haManaged === 'notManaged'));
  return { role: isCertain ? 'leftover' : 'unknown' };
}
