import { forEachBounded } from '../../../base/forEachBounded.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { ClusterExtras, GuestBackup } from '../../../netbox/source.ts';
import { readBackups, type StorageRecord } from '../../../pve/clusterRecords.ts';
import { type PvePermissions, parsePermissions } from '../../../pve/permissions.ts';

/** Lists the backups on a cluster's backup storages. */

/** How many storages are queried concurrently. */
const inFlightLimit = 4;

/**
 * Lists the backups on all backup storages. A shared storage is queried on one node, and a local storage on each
 * node. The result is incomplete if a node is offline or does not respond.
 *
 * @param read returns `null` on failure and never rejects.
 * @param vmid limits the result to one guest.
 */
export async function readStorageBackups(
  storages: readonly StorageRecord[],
  nodes: FleetRecords['nodes'],
  read: <T>(path: string, parse: (data: unknown) => T | null) => Promise<T | null>,
  vmid: number | null = null,
): Promise<Pick<ClusterExtras, 'backups' | 'hasAllBackups'> & { readonly isHidden: boolean }> {
  const permissions = await read('/access/permissions', parsePermissions);
  let hasAllBackups = permissions !== null && canSeeAllBackups(permissions);
  const locations = storages
    .filter(({ content, disable }) => disable !== true && content?.split(',').includes('backup') === true)
    .flatMap(({ name, shared, type, nodes: allowedNodes }) => {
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
      return nodesToQuery.map((node) => ({ name, node: node.name }));
    });
  const backups = new Map<string, GuestBackup>();
  await forEachBounded(locations, inFlightLimit, async ({ name, node }) => {
    const path = `/nodes/${encodeURIComponent(node)}/storage/${encodeURIComponent(name)}/content?content=backup${vmid === null ? '' : `&vmid=${vmid}`}`;
    const rows = await read(path, readBackups);
    if (rows === null) hasAllBackups = false;
    for (const { volid, vmid, ctime, size, format, subtype, notes, verification } of rows ?? [])
      backups.set(volid, {
        volume: volid,
        storage: name,
        vmid,
        timeSeconds: ctime,
        sizeBytes: size,
        format,
        subtype,
        notes,
        verification: verification?.state ?? null,
      });
  });
  return {
    backups: [...backups.values()],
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
