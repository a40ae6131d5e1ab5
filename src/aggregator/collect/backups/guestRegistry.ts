import {
  compareIdentities,
  type GuestIdentity,
  haveSameIds,
  isSameIdentity,
} from '../../../pve/guestIdentity.ts';
import { relateGuests } from '../vmids/relateGuests.ts';
import { isNewSince, periodAt, type VmidTimeline } from '../vmids/vmidTimeline.ts';
import { lastIdentityOf, type SavedGuest } from './backupInventory.ts';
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
  /** The name of its newest usable backup, as its cluster last saw it. */
  readonly lastBackup?: string | undefined;
  /** That of its VMID in its own cluster. */
  readonly timeline: VmidTimeline;
}

/** A guest as it was at some time, such as in a backup. */
export interface PastGuest extends GuestInstance {
  readonly kind: 'qemu' | 'lxc';
  readonly atSeconds: number;
}

/** Evidence that a guest had a VMID at a time. */
export type Sighting = Omit<PastGuest, 'kind'>;

/** Follows guests across VMIDs and clusters, by their timelines, their IDs and the recorded restores. It sends no request. */
export class GuestRegistry {
  readonly restores: readonly RestoreRecord[];
  readonly #byId = new Map<string | number, RegisteredGuest[]>();
  readonly #guests: readonly RegisteredGuest[];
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
    this.#guests = guests;
    this.#sightings = [...sightings, ...restores.map(({ to, atSeconds }) => ({ ...to, atSeconds }))];
    this.#isLogged = isLogged;
    for (const guest of guests)
      for (const id of idsOf(guest)) this.#byId.set(id, [...(this.#byId.get(id) ?? []), guest]);
  }

  /** Returns what has become of a guest. With several results, it is not known which is the guest and which a copy. */
  trace(past: PastGuest, visited = new Set<RestoreRecord>()): RegisteredGuest[] {
    const same = [...new Set(idsOf(past).flatMap((id) => this.#byId.get(id) ?? []))].filter(
      (guest) => guest.kind === past.kind && this.#isSame(past, guest, visited.size > 0),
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

  /** Returns the living guest of the own cluster that a guest has become under another VMID or with new IDs. */
  findMoved(past: PastGuest): GuestInstance | null {
    const [guest, rival] = this.trace(past);
    const hasMoved = guest?.isOwn && guest.state === 'living' && !isSameInstance(guest, past);
    return hasMoved && rival === undefined ? { vmid: guest.vmid, identity: guest.identity } : null;
  }

  /** Returns the own cluster's lost guests that had a VMID at a time or later. */
  lostWith(vmid: number, seconds: number): RegisteredGuest[] {
    return (this.#byId.get(vmid) ?? []).filter(
      (guest) =>
        guest.isOwn && guest.state === 'lost' && guest.vmid === vmid && guest.lastSeenSeconds >= seconds,
    );
  }

  /** Returns the lost guests of any cluster that may have had a VMID at a time, whatever name and IDs they had then. */
  lostHolders({ vmid, kind, atSeconds }: Omit<PastGuest, 'identity'>): RegisteredGuest[] {
    return (this.#byId.get(vmid) ?? []).filter(
      (guest) =>
        guest.state === 'lost' &&
        !guest.isReplaced &&
        !guest.isDismissed &&
        guest.vmid === vmid &&
        guest.kind === kind &&
        guest.lastSeenSeconds >= atSeconds &&
        !isNewSince(periodAt(guest.timeline, guest.lastSeenSeconds), atSeconds),
    );
  }

  /** Returns the names of the backups that guests would be restored from, except for one guest of the own cluster. */
  lastBackupsBeside(vmid: number): Set<string> {
    return new Set(
      this.#guests.flatMap((guest) => {
        const isExcepted = guest.isOwn && guest.state === 'living' && guest.vmid === vmid;
        return isExcepted || guest.isReplaced || guest.isDismissed ? [] : (guest.lastBackup ?? []);
      }),
    );
  }

  /** @param isRestored whether `past` is what a restore has created, in any cluster. */
  #isSame(past: PastGuest, guest: RegisteredGuest, isRestored: boolean): boolean {
    const { timeline, identity, lastSeenSeconds } = guest;
    if (guest.vmid === past.vmid && guest.isOwn)
      return (
        relateGuests(
          { ...past, timeline: isRestored ? null : timeline, origin: 'presumed' },
          { timeline, identity, atSeconds: lastSeenSeconds },
        ) === 'same'
      );
    const period = periodAt(timeline, lastSeenSeconds);
    if (isNewSince(period, past.atSeconds) || !haveSameIds(past.identity, identity)) return false;
    if (guest.vmid === past.vmid) return true;
    if (period.start !== null && period.fromSeconds < past.atSeconds) return false;
    // A guest that already existed at that time is a copy.
    if (this.#sightings.some((seen) => seen.atSeconds < past.atSeconds && isSameInstance(seen, guest)))
      return false;
    if (
      period.start !== null ||
      guest.state === 'lost' ||
      compareIdentities(past.identity, identity) === 'same'
    )
      return true;
    // A new container is often given an old MAC address, to keep its DHCP lease.
    return haveSameName(past.identity, identity) && (!guest.isOwn || this.#isLogged(past.atSeconds));
  }
}

/** Returns the record of a restore, or `null` if its guest has kept its VMID and its IDs. */
export function toRestoreRecord(record: RestoreRecord): RestoreRecord | null {
  return isSameInstance(record.from, record.to) ? null : record;
}

/** Whether a restored guest has other IDs than its backup. */
export function hasNewIds({ from, to }: RestoreRecord): boolean {
  return !isSameIdentity(from.identity, to.identity);
}

/** Whether two listed guests with one VMID in different clusters are an original and its copy. */
export function areTwins(a: SavedGuest, b: SavedGuest): boolean {
  return a.kind === b.kind && haveSameIds(lastIdentityOf(a), lastIdentityOf(b));
}

function isSameInstance(a: GuestInstance, b: GuestInstance): boolean {
  return a.vmid === b.vmid && isSameIdentity(a.identity, b.identity);
}

/** A living guest ranks before a lost one, and that before one that a recovery has replaced. */
function rank({ isReplaced, lastSeenSeconds }: RegisteredGuest): number {
  return isReplaced ? 0 : lastSeenSeconds;
}

function idsOf({ vmid, identity: { uid, uuid, macs } }: GuestInstance): (string | number)[] {
  return [vmid, ...macs, uuid, uid].filter((id) => id != null);
}

function haveSameName(a: GuestIdentity, b: GuestIdentity): boolean {
  return a.name !== null && a.name === b.name;
}
