import { plainText } from '../../base/text.ts';
import type { Guest } from '../../contract/model/guest.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import type { ClusterStorage } from '../../contract/model/storage.ts';
import { labelMessages } from './labelMessages.ts';

/** Formats the display names of guests, HA resources and storages. */

/** Longer names are truncated. */
const maxNameLength = 60;

/** Returns a name from Proxmox as one line of plain text. */
export function nameText(name: string): string {
  return plainText(name, maxNameLength);
}

/** Returns the label of an HA resource: "vm:105 db-01". */
export function resourceLabel(resource: HaResource): string {
  return withName(resource.sid, resource.name);
}

/** Returns the label of a guest: "105 db-01". */
export function guestLabel(guest: Pick<Guest, 'vmid' | 'name'>): string {
  return withName(String(guest.vmid), guest.name);
}

/** Returns the label of a storage: "local-lvm on pve1", or only the name if it is shared. */
export function storageLabel({ name, node }: Pick<ClusterStorage, 'name' | 'node'>): string {
  return node === null
    ? nameText(name)
    : labelMessages.localStorage({ storage: nameText(name), node: nameText(node) });
}

function withName(id: string, name: string | null): string {
  return name === null || name === '' ? nameText(id) : `${nameText(id)} ${nameText(name)}`;
}
