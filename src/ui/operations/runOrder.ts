import { declarationOf } from '../../contract/operate/guest/guestVerbs.ts';
import { type GuestRowVerb, isHaVerb } from './operateGate.ts';

/**
 * Guests in the order in which Proxmox itself starts and stops many: by number, and backwards to stop them, because what others need
 * is mostly made first.
 */
export function inRunOrder<T extends { readonly vmid: number }>(
  verb: GuestRowVerb,
  guests: readonly T[],
): T[] {
  const sign = !isHaVerb(verb) && declarationOf(verb).isLastFirst === true ? -1 : 1;
  return [...guests].sort((a, b) => sign * (a.vmid - b.vmid));
}
