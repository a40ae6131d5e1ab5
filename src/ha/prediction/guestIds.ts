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
