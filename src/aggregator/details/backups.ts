import { forEachBounded } from '../../base/boundedWork.ts';
import type { FleetRecords } from '../../contract/model/fleet.ts';
import type { ClusterExtras, GuestBackup } from '../../netbox/source.ts';
import { readBackups, type StorageRecord } from '../../pve/clusterRecords.ts';
import { type PvePermissions, parsePermissions } from '../../pve/permissions.ts';

/** How many storages are asked at once. */
const inFlightLimit = 4;

/**
 * Backups on the storages that are for them. Of shared ones one node is asked, of others each; some are missing when one of them is
 * off or does not answer.
 *
 * @param read never rejects; `null` for what could not be read.
 * @param vmid the one guest whose backups are wanted.
 */
export async function readBackupsOn(
  storages: readonly StorageRecord[],
  nodes: FleetRecords['nodes'],
  read: <T>(path: string, parse: (data: unknown) => T | null) => Promise<T | null>,
  vmid: number | null = null,
): Promise<Pick<ClusterExtras, 'backups' | 'hasAllBackups'>> {
  const permissions = await read('/access/permissions', parsePermissions);
  let hasAllBackups = permissions !== null && showsAllBackups(permissions);
  const places = storages
    .filter(({ content, disable }) => disable !== true && content?.split(',').includes('backup') === true)
    .flatMap(({ name, shared, type, nodes: only }) => {
      const having = nodes.filter((node) => only === null || only.split(',').includes(node.name));
      const able = having.filter(({ online }) => online === true);
      const asked = shared === true || type === 'pbs' ? able.slice(0, 1) : able;
      if (asked.length === 0 || (asked === able && able.length < having.length)) hasAllBackups = false;
      return asked.map((node) => ({ name, node: node.name }));
    });
  const backups = new Map<string, GuestBackup>();
  await forEachBounded(places, inFlightLimit, async ({ name, node }) => {
    const path = `/nodes/${encodeURIComponent(node)}/storage/${encodeURIComponent(name)}/content?content=backup${vmid === null ? '' : `&vmid=${vmid}`}`;
    const rows = await read(path, readBackups);
    if (rows === null) hasAllBackups = false;
    for (const { volid, vmid, ctime, size, format, subtype, notes, verification } of rows ?? [])
      backups.set(volid, {
        volume: volid,
        storage: name,
        vmid,
        atS: ctime,
        sizeBytes: size,
        format,
        subtype,
        notes,
        verification: verification?.state ?? null,
      });
  });
  return { backups: [...backups.values()], hasAllBackups };
}

/** Proxmox leaves out of its lists, without a word, the backups that a token may not restore. */
function showsAllBackups(permissions: PvePermissions): boolean {
  const may = (path: string, privilege: string): boolean => permissions.get(path)?.get(privilege) === true;
  return (
    may('/storage', 'Datastore.Allocate') ||
    (may('/storage', 'Datastore.AllocateSpace') && may('/vms', 'VM.Backup'))
  );
}
