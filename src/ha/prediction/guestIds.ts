import { sidLabel } from '../../contract/guestName.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';

/** Maps between guests and their HA service IDs (SIDs). */

/** Returns a guest's HA service ID, such as `vm:101`. */
export function sidOf({ kind, vmid }: Pick<Guest, 'kind' | 'vmid'>): string {
  return `${kind === 'lxc' ? 'ct' : 'vm'}:${vmid}`;
}

const indexes = new WeakMap<readonly Guest[], ReadonlyMap<string, Guest>>();

/** Indexes guests by HA service ID. The index is cached per list, because most steps of a prediction need it. */
export function guestsBySid(guests: readonly Guest[]): ReadonlyMap<string, Guest> {
  const cached = indexes.get(guests);
  if (cached !== undefined) return cached;
  const index = new Map(guests.map((guest) => [sidOf(guest), guest]));
  indexes.set(guests, index);
  return index;
}

/** Names HA resources in a sentence: "VM 101 (web-1), CT 200 (dns)". */
export function labelSids(
  { guests }: { readonly guests: readonly Guest[] },
  sids: readonly string[],
): string {
  const bySid = guestsBySid(guests);
  return sids.map((sid) => sidLabel(sid, bySid.get(sid)?.name)).join(', ');
}
