import { parseGuestConfig } from '../../../../pve/guestConfig.ts';
import { toGuestIdentity } from '../../../../pve/guestIdentity.ts';
import type { RawRow } from '../../../../pve/values.ts';

/** Decides whether the guest that has an entry's VMID is the guest that the entry means. */

/** Returns the strongest `identity` that a guest's settings allow. A restore or a rollback keeps it. */
export function identityFieldOf(settings: RawRow): string {
  const { uid, uuid, macs, name } = toGuestIdentity(parseGuestConfig(settings));
  if (uid !== undefined) return `uid=${uid}`;
  if (uuid !== null) return `uuid=${uuid}`;
  return macs[0] === undefined ? `name=${name ?? ''}` : `mac=${macs[0]}`;
}

/** Returns whether a guest's settings match an `identity`. */
export function hasIdentity(settings: RawRow, identity: string): boolean {
  const { uid, uuid, macs, name } = toGuestIdentity(parseGuestConfig(settings));
  const candidates = [
    `name=${name ?? ''}`,
    ...macs.map((mac) => `mac=${mac}`),
    ...(uuid === null ? [] : [`uuid=${uuid}`]),
    ...(uid === undefined ? [] : [`uid=${uid}`]),
  ];
  return candidates.some((candidate) => candidate.toLowerCase() === identity.toLowerCase());
}
