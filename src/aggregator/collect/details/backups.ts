import { forEachBounded } from '../../../base/forEachBounded.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import type { PvePermissions } from '../../../pve/permissions.ts';
import type { StorageRecord } from '../../../pve/storageRecords.ts';
import type { BackupListing } from '../backups/backupListing.ts';
import { withoutInheritedVerifications } from '../backups/backupListing.ts';

/** Lists the backups on a cluster's backup storages. */

/** How many storages are queried concurrently. */
const inFlightLimit = 4;

/**
 * Lists the backups on all backup storages. A shared storage is queried on one node, and a local storage on each
 * node. The result is incomplete if a node is offline or does not respond.
 *
 * @param vmid limits the result to one guest.
 */
export async function readStorageBackups(
  storages: readonly StorageRecord[],
  nodes: FleetRecords['nodes'],
  get: PveGet,
  vmid: number | null = null,
): Promise<{
  readonly listings: BackupListing[];
  readonly hasAllBackups: boolean;
  readonly isHidden: boolean;
}> {
  const permissions = await orNull(pveApi.permissions.read(get));
  let hasAllBackups = permissions !== null && canSeeAllBackups(permissions);
  const locations = storages
    .filter(({ content, disable }) => disable !== true && content?.split(',').includes('backup') === true)
    .flatMap(({ name, shared, type, nodes: allowedNodes, datastore, 'encryption-key': key }) => {
      const nodesWithStorage = nodes.filter(
        (node) => allowedNodes === null || allowedNodes.split(',').includes(node.name),
      );
      const reachable = nodesWithStorage.filter(({ online }) => online === true);
      const nodesToQuery = shared === true || type === 'pbs' ? reachable.slice(0, 1) : reachable;
      if (
        nodesToQuery.length === 0 ||
        (nodesToQuery === reachable && reachable.length < nodesWithStorage.length)
      )
        hasAllBackups = false;
      return nodesToQuery.map((node) => ({ name, key, datastore, node: node.name }));
    });
  const listings: BackupListing[] = [];
  // A network storage need not be marked as shared, so several nodes can list the same backup.
  const seen = new Set<string>();
  await forEachBounded(locations, inFlightLimit, async ({ name, node, key, datastore }) => {
    const list = await orNull(
      pveApi.storageContent.read(get, { node, storage: name, content: 'backup', vmid: vmid ?? undefined }),
    );
    if (list === null || list.dropped > 0) hasAllBackups = false;
    const volumes = list?.rows.filter(({ volid }) => !seen.has(volid)) ?? [];
    for (const { volid } of volumes) seen.add(volid);
    listings.push({ node, storage: name, key, volumes: withoutInheritedVerifications(volumes, datastore) });
  });
  return {
    listings,
    hasAllBackups,
    isHidden: permissions !== null && !canSeeAllBackups(permissions),
  };
}

/** Whether the token can list all backups. Proxmox silently omits backups that the token is not allowed to restore. */
function canSeeAllBackups(permissions: PvePermissions): boolean {
  const hasPrivilege = (path: string, privilege: string): boolean =>
    permissions.get(path)?.get(privilege) === true;
  return (
    hasPrivilege('/storage', 'Datastore.Allocate') ||
    (hasPrivilege('/storage', 'Datastore.AllocateSpace') && hasPrivilege('/vms', 'VM.Backup'))
  );
}
