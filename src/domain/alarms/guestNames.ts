import type { Guest } from '../../contract/model/guest.ts';
import { guestLabel, nameText } from '../text/labels.ts';

/** How a guest is called in an alarm. */
export interface GuestNames {
  /** "105 db-01". */
  readonly label: string;
  /** "db-01". */
  readonly name: string;
}

const known = new WeakMap<Guest, GuestNames>();

/** Worked out once for as long as the record stays the same: a lost node or a full storage concerns thousands. */
export function namesOf(guest: Guest): GuestNames {
  const names = known.get(guest) ?? {
    label: guestLabel(guest),
    name: nameText(guest.name ?? String(guest.vmid)),
  };
  known.set(guest, names);
  return names;
}

/** The name in a label such as "105 db-01"; a guest without one is called by its number. */
export function nameIn(label: string): string {
  return label.slice(label.indexOf(' ') + 1);
}

/** Orders console ids of guests and HA resources by their number, which is much faster than by their text. */
export function byNumber(a: { readonly id: string }, b: { readonly id: string }): number {
  return numberIn(a.id) - numberIn(b.id);
}

function numberIn(id: string): number {
  return Number(id.slice(Math.max(id.lastIndexOf('/'), id.lastIndexOf(':')) + 1));
}
