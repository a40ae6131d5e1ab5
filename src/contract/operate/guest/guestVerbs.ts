import type { OptionsOf } from '../verbOption.ts';
import { backup } from './backup.ts';
import { clone } from './clone.ts';
import type { GuestVerbDeclaration } from './guestVerb.ts';
import { migrate } from './migrate.ts';
import { moveDisk } from './moveDisk.ts';
import { reboot, reset, resume, shutdown, start, stop, suspend } from './power.ts';
import { revert } from './revert.ts';
import { deleteSnapshot, snapshot } from './snapshots.ts';

/** All guest operations, keyed by their name in requests, in button order. */
export const guestVerbs = {
  start,
  resume,
  shutdown,
  reboot,
  stop,
  suspend,
  reset,
  migrate,
  snapshot,
  delete_snapshot: deleteSnapshot,
  revert,
  backup,
  clone,
  move_disk: moveDisk,
} as const satisfies Readonly<Record<string, GuestVerbDeclaration>>;

export type GuestVerb = keyof typeof guestVerbs;

export type GuestVerbOptions<Verb extends GuestVerb> = OptionsOf<(typeof guestVerbs)[Verb]['takes']>;

export const guestVerbNames = Object.keys(guestVerbs) as readonly GuestVerb[];

export function isGuestVerb(verb: string): verb is GuestVerb {
  return Object.hasOwn(guestVerbs, verb);
}

/** Returns the declaration of an operation whose name is known only at run time. */
export function declarationOf(verb: GuestVerb): GuestVerbDeclaration {
  return guestVerbs[verb];
}
