import { plainText } from '../../base/text.ts';
import { guestLabel, guestTitle, sidLabel } from '../../contract/guestName.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import type { ClusterStorage } from '../../contract/model/storage/storage.ts';
import { labelMessages } from './labelMessages.ts';

/** Formats the display names of guests, HA resources and storages. */

/** Longer names are truncated. */
const maxNameLength = 60;

/** Returns a name from Proxmox as one line of plain text. */
export function nameText(name: string): string {
  return plainText(name, maxNameLength);
}

export { guestLabel };

/** Returns the label of an HA resource, which is that of its guest. */
export function resourceLabel({ sid, name }: HaResource): string {
  return sidLabel(sid, name);
}

/** Like {@link resourceLabel}, with the name first. */
export function resourceTitle({ sid, name }: HaResource): string {
  return sidLabel(sid, name, guestTitle);
}

/** Returns the label of a storage: "local-lvm on pve1", or only the name if it is shared. */
export function storageLabel({ name, node }: Pick<ClusterStorage, 'name' | 'node'>): string {
  return node === null
    ? nameText(name)
    : labelMessages.localStorage({ storage: nameText(name), node: nameText(node) });
}
