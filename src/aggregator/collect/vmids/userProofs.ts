import { type KnownGuest, type PastGuest, type Relation, relateGuests } from './relateGuests.ts';
import { type ContinuityProof, type VmidLedger, withProof } from './vmidLedger.ts';
import { periodAt, type VmidTimeline, VmidTimelines } from './vmidTimeline.ts';

/** Turns a user's confirmation that a guest is the same as before into the proofs that the ledger stores. */

/** A backup or a record under the guest's own VMID. */
export type Sighting = Omit<PastGuest, 'timeline'>;

/** The guest that has a VMID now. */
export type Holder = Omit<KnownGuest, 'timeline' | 'atSeconds'> & { readonly vmid: number };

/** Leaves room for a disk's proof among those that the ledger keeps. */
const maxProofs = 8;

/** Whether a user may confirm the guest that has a VMID. One that a task has created or cloned is known to be new. */
export function canBeConfirmed(timeline: VmidTimeline): boolean {
  const type = periodAt(timeline).start?.type;
  return type !== 'created' && type !== 'cloned';
}

/** Returns a function that compares sightings with a guest, according to a ledger. */
export function relateIn(ledger: VmidLedger, guest: Holder): (sighting: Sighting) => Relation {
  const timeline = new VmidTimelines(ledger).of(guest.vmid);
  return (sighting) => relateGuests({ ...sighting, timeline }, { ...guest, timeline });
}

/** Adds several proofs about a VMID. */
export function withProofs(ledger: VmidLedger, vmid: number, proofs: readonly ContinuityProof[]): VmidLedger {
  return proofs.reduce((next, proof) => withProof(next, vmid, proof), ledger);
}

/**
 * Returns the proofs that join a guest to its unproven sightings. A period continues only one earlier line, so a guest
 * that has come back twice needs a proof for each return.
 *
 * @param nowSeconds a time at which the VMID had that guest, on the nodes' clock.
 */
export function findUserProofs(
  ledger: VmidLedger,
  guest: Holder,
  sightings: readonly Sighting[],
  nowSeconds: number,
): ContinuityProof[] {
  const newestFirst = sightings.toSorted((a, b) => b.atSeconds - a.atSeconds);
  const proofs: ContinuityProof[] = [];
  while (proofs.length < maxProofs) {
    const proven = withProofs(ledger, guest.vmid, proofs);
    const relate = relateIn(proven, guest);
    const next = newestFirst.find((each) => each.identity !== null && relate(each) === 'unproven');
    if (next?.identity == null) break;
    const timeline = new VmidTimelines(proven).of(guest.vmid);
    const current = periodAt(timeline);
    const { line } = current;
    const isReturn = line.start === 'appeared' && line.sinceSeconds > next.atSeconds;
    const returned = timeline.periods.find((period) => isReturn && period.line.key === line.key);
    const proof = {
      by: 'user',
      atSeconds: returned?.end?.atSeconds ?? Math.max(nowSeconds, current.fromSeconds + 0.5),
      sinceSeconds: next.atSeconds,
      guest: next.identity,
    } as const;
    if (withProof(proven, guest.vmid, proof) === proven) break;
    proofs.push(proof);
  }
  return proofs;
}
