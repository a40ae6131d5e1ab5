import * as z from 'zod';
import { parsePropertyString } from '../base/propertyString.ts';
import type { ParsedGuestConfig } from './guestConfig.ts';
import type { RawRow } from './values.ts';

/** Tells guests apart that had the same VMID at different times or in different clusters. */

/** The settings that a backup and a restore keep. The generation ID is not one of them. */
export interface GuestIdentity extends Pick<ParsedGuestConfig, 'name' | 'uuid' | 'createdAtSeconds'> {
  readonly macs: readonly string[];
}

/** Parses a stored identity. */
export const guestIdentitySchema = z.object({
  name: z.string().nullable(),
  uuid: z.string().nullable(),
  createdAtSeconds: z.number().nullable(),
  macs: z.array(z.string()).readonly(),
});

/** Extracts the identity from a configuration. */
export function toGuestIdentity({ name, uuid, createdAtSeconds, nics }: ParsedGuestConfig): GuestIdentity {
  return { name, uuid, createdAtSeconds, macs: nics.flatMap(({ mac }) => mac ?? []) };
}

/**
 * Compares two identities. `similar`: only the generated IDs differ, as after a restore with `unique`, or between two
 * clones of a template with the same name. `plausible`: nothing differs, but there is no UUID to prove it.
 */
export function compareIdentities(
  a: GuestIdentity,
  b: GuestIdentity,
): 'same' | 'plausible' | 'similar' | 'different' {
  if (a.createdAtSeconds !== null && b.createdAtSeconds !== null && a.createdAtSeconds !== b.createdAtSeconds)
    return 'different';
  // A failed restore leaves a VM without any settings.
  const hasSameName = a.name === null || b.name === null || a.name === b.name;
  const withOtherIds = hasSameName ? 'similar' : 'different';
  if (a.uuid !== null && b.uuid !== null) return a.uuid === b.uuid ? 'same' : withOtherIds;
  if (a.macs.length === 0 || b.macs.length === 0) return hasSameName ? 'plausible' : 'different';
  return a.macs.some((mac) => b.macs.includes(mac)) ? 'plausible' : withOtherIds;
}

/** Returns the generated IDs by which a guest is recognized, in lowercase. */
export function generatedIdsOf({ uuid, macs }: GuestIdentity): string[] {
  return (uuid === null ? macs : [uuid]).map((id) => id.toLowerCase());
}

/** Whether this is what a failed restore leaves of a VM: a configuration without disks, a name or any ID. */
export function isEmptied({ name, uuid, createdAtSeconds, macs }: GuestIdentity): boolean {
  return name === null && uuid === null && createdAtSeconds === null && macs.length === 0;
}

/** Whether two identities are those of one guest, or of a guest and its exact copy. */
export function isSameIdentity(a: GuestIdentity, b: GuestIdentity): boolean {
  return ['same', 'plausible'].includes(compareIdentities(a, b));
}

/** Like {@link isSameIdentity}, but a name is not enough. Two guests can have one name, or Proxmox's placeholder. */
export function haveSameIds(a: GuestIdentity, b: GuestIdentity): boolean {
  const match = compareIdentities(a, b);
  return match === 'same' || (match === 'plausible' && a.macs.some((mac) => b.macs.includes(mac)));
}

/** Whether two configurations both have a `uid`, which Proxmox VE gives its guests since 9.2.33, and those differ. */
export function haveOtherUids(a: RawRow, b: RawRow): boolean {
  const [first, second] = [a, b].map(({ meta }) => parsePropertyString(String(meta ?? '')).pairs.get('uid'));
  return first !== undefined && second !== undefined && first !== second;
}
