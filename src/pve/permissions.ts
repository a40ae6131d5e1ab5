import { isJsonObject } from './values.ts';

/** Parses the privileges of a Proxmox user or token, and checks them by path. */

/** Privileges by path. The value indicates whether the privilege propagates to subpaths. */
export type PvePermissions = ReadonlyMap<string, ReadonlyMap<string, boolean>>;

/** Parses the caller's privileges from `/access/permissions`. Returns `null` if the data is invalid. */
export function parsePermissions(data: unknown): PvePermissions | null {
  if (!isJsonObject(data)) return null;
  return new Map(
    Object.entries(data).flatMap(([path, privileges]) =>
      isJsonObject(privileges)
        ? [[path, new Map(Object.entries(privileges).map(([name, flag]) => [name, isSet(flag)]))]]
        : [],
    ),
  );
}

/** Returns whether a privilege applies to a path. The nearest listed path decides, because its roles replace inherited ones. */
export function hasPrivilege(permissions: PvePermissions, path: string, privilege: string): boolean {
  for (let current = path; ; current = current.slice(0, current.lastIndexOf('/')) || '/') {
    const privileges = permissions.get(current);
    if (privileges !== undefined)
      return current === path ? privileges.has(privilege) : privileges.get(privilege) === true;
    if (current === '/') return false;
  }
}

/** Returns the privileges that are granted on `/`, in alphabetical order. */
export function rootPrivileges(permissions: PvePermissions): string[] {
  return [...(permissions.get('/')?.keys() ?? [])].sort();
}

/**
 * Returns whether the caller can see a guest's backups on a storage, or those of all guests if `vmid` is `null`.
 * Proxmox silently omits the backups that the caller is not allowed to restore.
 */
export function canSeeBackups(permissions: PvePermissions, storage: string, vmid: number | null): boolean {
  const access = backupAccess(permissions, storage);
  if (access !== 'byGuest') return access === 'all';
  const guestPaths =
    vmid === null
      ? ['/vms/*', ...[...permissions.keys()].filter((path) => path.startsWith('/vms/'))]
      : [`/vms/${vmid}`];
  return guestPaths.every((path) => hasPrivilege(permissions, path, 'VM.Backup'));
}

type BackupAccess = 'all' | 'byGuest' | 'none';

/** An evaluation of backups asks about each storage several times for every guest and node. */
const backupAccessCache = new WeakMap<PvePermissions, Map<string, BackupAccess>>();

function backupAccess(permissions: PvePermissions, storage: string): BackupAccess {
  const known = backupAccessCache.get(permissions) ?? new Map<string, BackupAccess>();
  const cached = known.get(storage);
  if (cached !== undefined) return cached;
  const has = (privilege: string): boolean => hasPrivilege(permissions, `/storage/${storage}`, privilege);
  let access: BackupAccess = 'none';
  if (has('Datastore.Allocate')) access = 'all';
  else if (has('Datastore.AllocateSpace')) access = 'byGuest';
  backupAccessCache.set(permissions, known.set(storage, access));
  return access;
}

function isSet(flag: unknown): boolean {
  return flag === 1 || flag === '1' || flag === true;
}
