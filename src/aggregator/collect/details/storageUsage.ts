import type { Clock } from '../../../base/clock.ts';
import { groupBy } from '../../../base/groupBy.ts';
import { fleetError } from '../../../contract/model/createFleetError.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { ClusterStorage } from '../../../contract/model/storage/storage.ts';
import type { StorageUsage } from '../../../contract/model/storage/storageDetail.ts';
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
        count: volumes.length,
        sizeBytes: volumes.reduce((sum, { used, size }) => sum + (used || size || 0), 0),
      }),
    );
    return { consumers: consumers.sort((a, b) => b.sizeBytes - a.sizeBytes), error: null };
  } catch (error) {
    return { consumers: [], error: toFleetError(error, clock.now(), null) };
  }
}
