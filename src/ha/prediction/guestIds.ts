import type { Guest } from '../../contract/model/guest.ts';

/** Id of a guest as HA names it. */
export function sidOf({ kind, vmid }: Pick<Guest, 'kind' | 'vmid'>): string {
  return `${kind === 'lxc' ? 'ct' : 'vm'}:${vmid}`;
}

const indexes = new WeakMap<readonly Guest[], ReadonlyMap<string, Guest>>();

/** Guests by the id that HA gives them. Most parts of a foresight ask for them, so a list is gone through only once. */
export function guestsBySid(guests: readonly Guest[]): ReadonlyMap<string, Guest> {
  const known = indexes.get(guests);
  if (known !== undefined) return known;
  const index = new Map(guests.map((guest) => [sidOf(guest), guest]));
  indexes.set(guests, index);
  return index;
}
