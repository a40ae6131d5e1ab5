import * as z from 'zod';
import { type ParsedGuestConfig, parseGuestConfig } from './guestConfig.ts';
import type { RawRow } from './values.ts';

/** Tells guests apart that had the same VMID at different times or in different clusters. */

/** The settings that a backup and a restore keep. The generation ID is not one of them. */
export interface GuestIdentity
  extends Pick<ParsedGuestConfig, 'name' | 'uuid' | 'createdAtSeconds' | 'uid' | 'registeredAtMs'> {
  readonly macs: readonly string[];
}

type UidFields = Pick<GuestIdentity, 'uid' | 'registeredAtMs'>;

/** Parses a stored identity. */
export const guestIdentitySchema = z.object({
  name: z.string().nullable(),
  uuid: z.string().nullable(),
  createdAtSeconds: z.number().nullable(),
  macs: z.array(z.string()).readonly(),
  uid: z.string().optional(),
  registeredAtMs: z.number().optional(),
});

/** Extracts the identity from a configuration. */
export function toGuestIdentity(config: ParsedGuestConfig): GuestIdentity {
  const { name, uuid, createdAtSeconds, nics } = config;
  return { name, uuid, createdAtSeconds, macs: nics.flatMap(({ mac }) => mac ?? []), ...uidFieldsOf(config) };
}

/** Returns the `uid` of a guest with its time, or no field if it has none. */
export function uidFieldsOf({ uid, registeredAtMs }: UidFields): UidFields {
  return uid === undefined ? {} : { uid, ...(registeredAtMs !== undefined && { registeredAtMs }) };
}

/** Returns an identity as a version before 9.3 would show it. */
export function withoutUid(identity: GuestIdentity): GuestIdentity {
  const { name, uuid, createdAtSeconds, macs } = identity;
  return identity.uid === undefined ? identity : { name, uuid, createdAtSeconds, macs };
}

/**
 * Compares two identities. `similar`: only the generated IDs differ, as after a restore with `unique`, or between two
 * clones of a template with the same name. `plausible`: nothing differs, but there is no UUID or `uid` to prove it.
 *
 * Another `uid` proves nothing here, because a copy that is restored beside its original gets one.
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
  // An overwrite keeps the `uid`, but changes the UUID of a VM, and empties it if it fails.
  if (a.uid !== undefined && a.uid === b.uid && !isEmptied(a) && !isEmptied(b)) return 'same';
  if (a.macs.length === 0 || b.macs.length === 0) return hasSameName ? 'plausible' : 'different';
  return a.macs.some((mac) => b.macs.includes(mac)) ? 'plausible' : withOtherIds;
}

/** Returns the generated IDs by which a guest is recognized, in lowercase. */
export function generatedIdsOf({ uuid, macs }: GuestIdentity): string[] {
  return (uuid === null ? macs : [uuid]).map((id) => id.toLowerCase());
}

/** Whether this is what a failed restore leaves of a VM: a configuration without disks, a name or any ID but its `uid`. */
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

/** Whether both guests have a `uid`, and those differ. One may still be a restored copy of the other. */
export function haveOtherUids(a: UidFields, b: UidFields): boolean {
  return a.uid !== undefined && b.uid !== undefined && a.uid !== b.uid;
}

/** A node before 9.3 drops the `uid` together with the creation time. A later write adds only a new `uid`. */
export function mayHaveRenewedUid({ createdAtSeconds }: Pick<GuestIdentity, 'createdAtSeconds'>): boolean {
  return createdAtSeconds === null;
}

/** Whether two configurations under one VMID are of different guests. An upgrade adds a `uid` to the same guest, and an older node drops it. */
export function wasReplaced(before: RawRow, after: RawRow): boolean {
  const a = parseGuestConfig({ meta: before.meta });
  const b = parseGuestConfig({ meta: after.meta });
  if (a.uid !== undefined && after.meta === undefined) return false;
  return a.createdAtSeconds !== b.createdAtSeconds || haveOtherUids(a, b);
}
