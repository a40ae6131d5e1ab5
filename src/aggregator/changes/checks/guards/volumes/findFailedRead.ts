import { forEachBounded } from '../../../../../base/forEachBounded.ts';
import type { Message } from '../../../../../base/messageCatalog.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { backupOwnerMessages as messages } from '../../../facts/backupOwners/backupOwnerMessages.ts';
import type { Archive } from '../../../facts/backupOwners/backupOwners.ts';
import type { GuestFacts } from '../../../facts/cluster/clusterFacts.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import type { StorageScan } from './storageScan.ts';

const maxConcurrentReads = 4;

const unsavedByScan = new WeakMap<StorageScan, Promise<GuestFacts[] | null>>();

/** Returns an obstacle unless all guests were read that could be the owner of a backup. Rejects if the store fails. */
export async function findFailedRead(scan: StorageScan, backup: Archive): Promise<Message | null> {
  const reading = unsavedByScan.get(scan) ?? listUnsavedGuests(scan);
  unsavedByScan.set(scan, reading);
  const unsaved = await reading;
  const isUnread =
    unsaved === null || unsaved.some(({ vmid, kind }) => vmid === backup.vmid && kind === backup.kind);
  return isUnread ? messages.ownerUnknown.message() : null;
}

/**
 * Returns the guests of other clusters that may use the storage, and whose IDs are not saved. Returns `null` if such a
 * cluster, the store or a guest of this cluster cannot be read.
 */
async function listUnsavedGuests(scan: StorageScan): Promise<GuestFacts[] | null> {
  const clusters = await scan.probe.api.readMonitoredClusters?.();
  if (clusters == null || !(await canReadOwnGuests(scan))) return null;
  const unsaved: GuestFacts[] = [];
  for (const { api, isUnreachable, saved } of clusters.filter(({ isOwn }) => !isOwn && scan.isShared)) {
    const facts = isUnreachable ? null : await orNull(new ClusterProbe(api).facts());
    if (facts === null) return null;
    unsaved.push(
      ...[...facts.guests.values()].filter(({ vmid }) => saved?.guests.get(vmid)?.profile == null),
    );
  }
  return unsaved;
}

/** Another rule keeps all backups while a node is offline. */
async function canReadOwnGuests({ probe, facts }: StorageScan): Promise<boolean> {
  let canRead = true;
  await forEachBounded(facts.guests.values(), maxConcurrentReads, async ({ node, kind, vmid }) => {
    if (!canRead || facts.nodes.some(({ name, online }) => name === node && online !== true)) return;
    if (node === null || (await orNull(probe.guestConfig(node, kind, vmid))) === null) canRead = false;
  });
  return canRead;
}
