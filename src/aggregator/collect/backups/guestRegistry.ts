import {
  compareIdentities,
  type GuestIdentity,
  haveSameIds,
  isSameIdentity,
} from '../../../pve/guestIdentity.ts';
import type { GuestInstance, RestoreRecord } from './ownership.ts';

/** A living or lost guest of any monitored cluster. Test copies are left out. */
export interface RegisteredGuest extends GuestInstance {
  readonly kind: 'qemu' | 'lxc';
  readonly name: string | null;
  readonly state: 'living' | 'lost';
  /** Whether it is in the cluster that asks. */
  readonly isOwn: boolean;
  readonly lastSeenSeconds: number;
  /** Whether a recovery has put a copy in its place. */
  readonly isReplaced: boolean;
  /** Whether it is lost, and was marked as not needed. */
  readonly isDismissed: boolean;
  /** Whether it has a usable backup under its current VMID. */
  readonly hasOwnBackup: boolean;
  /** How it got its VMID, if a task log shows that. */
  readonly origin: { readonly isRestore: boolean; readonly atSeconds: number } | null;
}

/** A guest as it was at some time, such as in a backup. */
export interface PastGuest extends GuestInstance {
  readonly kind: 'qemu' | 'lxc';
  readonly atSeconds: number;
}

/** Evidence that a guest had a VMID at a time. */
export type Sighting = Omit<PastGuest, 'kind'>;

/** Follows guests across names, VMIDs and clusters, by their IDs and the recorded restores. It sends no request. */
export class GuestRegistry {
  readonly restores: readonly RestoreRecord[];
  readonly #byId = new Map<string | number, RegisteredGuest[]>();
  readonly #sightings: readonly Sighting[];
  readonly #isLogged: (sinceSeconds: number) => boolean;

  /** @param isLogged whether the own cluster's task logs show every creation since a time. */
  constructor(
    guests: readonly RegisteredGuest[],
    restores: readonly RestoreRecord[],
    sightings: readonly Sighting[],
    isLogged: (sinceSeconds: number) => boolean,
  ) {
    this.restores = restores;
    this.#sightings = [...sightings, ...restores.map(({ to, atSeconds }) => ({ ...to, atSeconds }))];
    this.#isLogged = isLogged;
    for (const guest of guests)
      for (const id of idsOf(guest)) this.#byId.set(id, [...(this.#byId.get(id) ?? []), guest]);
  }

  /** Returns what has become of a guest. With several results, it is not known which is the guest and which a copy. */
  trace(past: PastGuest, visited = new Set<RestoreRecord>()): RegisteredGuest[] {
    const same = [...new Set(idsOf(past).flatMap((id) => this.#byId.get(id) ?? []))].filter(
      (guest) => guest.kind === past.kind && this.#isSame(past, guest),
    );
    const current = same.filter(({ state, isReplaced }) => state === 'living' && !isReplaced);
    const unmoved = current.filter(({ vmid }) => vmid === past.vmid);
    if (unmoved.length > 0) return unmoved;
    // Equal IDs alone do not end a loss, because a copy that was kept beside the guest has them too.
    const lost = same.filter(
      ({ state, vmid, isReplaced }) => state === 'lost' && vmid === past.vmid && !isReplaced,
    );
    const candidates = lost.length > 0 ? lost : same;
    // What was restored while the original was still in use is a clone.
    const usedUntil = Math.max(0, ...candidates.map(rank));
    const restored = this.restores.flatMap((restore) => {
      const { kind, from, to, atSeconds } = restore;
      if (kind !== past.kind || visited.has(restore) || !isSameInstance(from, past)) return [];
      if (atSeconds < Math.max(past.atSeconds, usedUntil)) return [];
      return this.trace({ ...to, kind, atSeconds }, visited.add(restore));
    });
    const all = [...new Set([...restored, ...candidates])];
    const best = Math.max(...all.map(rank));
    return all.filter((guest) => rank(guest) === best);
  }

  /** Returns the own cluster's lost guests that had a VMID at a time or later. */
  lostWith(vmid: number, seconds: number): RegisteredGuest[] {
    return (this.#byId.get(vmid) ?? []).filter(
      (guest) =>
        guest.isOwn && guest.state === 'lost' && guest.vmid === vmid && guest.lastSeenSeconds >= seconds,
    );
  }

  #isSame(past: PastGuest, guest: RegisteredGuest): boolean {
    const { origin, identity } = guest;
    if (isCreatedAfter(origin, past.atSeconds)) return false;
    if (guest.vmid === past.vmid)
      return guest.isOwn ? isSameInstance(past, guest) : haveSameIds(past.identity, identity);
    if (!haveSameIds(past.identity, identity) || (origin !== null && origin.atSeconds < past.atSeconds))
      return false;
    // A guest that already existed at that time is a copy.
    if (this.#sightings.some((seen) => seen.atSeconds < past.atSeconds && isSameInstance(seen, guest)))
      return false;
    if (origin !== null || guest.state === 'lost' || compareIdentities(past.identity, identity) === 'same')
      return true;
    // A new container is often given an old MAC address, to keep its DHCP lease.
    return haveSameName(past.identity, identity) && (!guest.isOwn || this.#isLogged(past.atSeconds));
  }
}

/** Whether a guest was set up anew after a time. It then has no data of an earlier guest, whatever its addresses are. */
export function isCreatedAfter(origin: RegisteredGuest['origin'], seconds: number): boolean {
  return origin !== null && !origin.isRestore && origin.atSeconds > seconds;
}

/** Whether two records describe one guest under one VMID. */
export function isSameInstance(a: GuestInstance, b: GuestInstance): boolean {
  return a.vmid === b.vmid && isSameIdentity(a.identity, b.identity);
}

/** A living guest ranks before a lost one, and that before one that a recovery has replaced. */
function rank({ isReplaced, lastSeenSeconds }: RegisteredGuest): number {
  return isReplaced ? 0 : lastSeenSeconds;
}

function idsOf({ vmid, identity: { uuid, macs } }: GuestInstance): (string | number)[] {
  return [vmid, ...macs, ...(uuid === null ? [] : [uuid])];
}

function haveSameName(a: GuestIdentity, b: GuestIdentity): boolean {
  return a.name !== null && a.name === b.name;
}
