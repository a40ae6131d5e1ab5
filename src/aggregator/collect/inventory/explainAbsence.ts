import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import { isVacant, readVmidState } from '../../../pve/api/readVmidState.ts';
import { hasPrivilege } from '../../../pve/permissions.ts';

/** Asks Proxmox why an object is missing from the resource list. Both functions reject if a request fails. */

/** `removed`: it was deleted, or is a storage that no node uses anymore. `hidden`: the credential may not see it. */
export type AbsenceCause = 'removed' | 'hidden' | 'unknown';

/** Checks the guest's VMID, which Proxmox reports as taken regardless of the caller's privileges. */
export async function explainMissingGuest(get: PveGet, vmid: number): Promise<AbsenceCause> {
  const state = await readVmidState(get, vmid);
  if (isVacant(state)) return 'removed';
  return state === 'inUse' ? 'hidden' : 'unknown';
}

/** Reads the privileges before the configuration, so that access that returns in between is not taken as a deletion. */
export async function explainMissingStorage(
  get: PveGet,
  name: string,
  nodes: readonly string[],
): Promise<AbsenceCause> {
  const path = `/storage/${name}`;
  // The full list of permissions omits a path with the role NoAccess.
  const permissions = await pveApi.permissions.read(get, { path });
  if (!hasPrivilege(permissions, path, 'Datastore.Audit')) return 'hidden';
  const storages = await pveApi.storages.readAll(get);
  const storage = storages.find((candidate) => candidate.name === name);
  if (storage === undefined || storage.disable) return 'removed';
  return storage.nodes?.split(',').some((node) => nodes.includes(node)) === false ? 'removed' : 'unknown';
}
