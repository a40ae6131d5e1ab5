import type { Clock } from '../../../base/clock.ts';

/** The schedule for reading the guest configurations of one cluster. */

/** A guest whose type and node are known. */
export interface GuestLocation {
  readonly vmid: number;
  readonly kind: 'qemu' | 'lxc';
  readonly node: string;
}

/** What a failure applies to. Other guests in the same scope also back off. */
export type FailureScope = 'guest' | 'node' | 'cluster';

/** A guest that was taken from the queue. Pass it back with the result. */
export interface QueuedGuest {
  readonly guest: GuestLocation;
  /** Whether a request is waiting for it. */
  readonly wasRequested: boolean;
}

interface Entry {
  guest: GuestLocation;
  /** The last generation of the guest list that included this guest. */
  generation: number;
  /** When the guest is due, on the monotonic clock. */
  dueMs: number;
  hasValue: boolean;
  isInFlight: boolean;
  failures: number;
}

interface Backoff {
  failures: number;
  expiresAtMs: number;
}

/**
 * Decides which guest to read next, from due times and failures. It does no I/O. All times are on the monotonic
 * clock.
 */
export class GuestQueue {
  readonly #clock: Clock;
  readonly #random: () => number;
  readonly #entries = new Map<number, Entry>();
  /** Entries that are due, oldest first. */
  readonly #due = new Set<Entry>();
  /** No entry outside `#due` becomes due before this time, so scanning can be skipped. */
  #nextScanMs = Number.POSITIVE_INFINITY;
  /** Entries that requests are waiting for, in request order. */
  readonly #requested = new Set<Entry>();
  /** Entries that are read before other due ones, until their first attempt. */
  #urgent = new Set<Entry>();
  /** Backoffs by node name. The empty string is the key for the whole cluster. */
  readonly #backoffs = new Map<string, Backoff>();
  #onlineNodes: ReadonlySet<string> = new Set();
  #isReadable = false;
  #generation = 0;

  constructor(clock: Clock, random: () => number) {
    this.#clock = clock;
    this.#random = random;
  }

  /**
   * Replaces the list of guests. Guests that are new or have migrated become due.
   *
   * @returns the VMIDs that were removed or now belong to a different guest.
   */
  setGuests(
    guests: readonly GuestLocation[],
    availability: { readonly onlineNodes: ReadonlySet<string>; readonly isReadable: boolean },
  ): number[] {
    this.#onlineNodes = availability.onlineNodes;
    this.#isReadable = availability.isReadable;
    const nowMs = this.#clock.monotonicMs();
    const removed: number[] = [];
    this.#generation += 1;
    for (const { vmid, kind, node } of guests) {
      const entry = this.#entries.get(vmid);
      if (entry?.guest.kind === kind) {
        entry.generation = this.#generation;
        if (entry.guest.node === node) continue;
        entry.guest = { vmid, kind, node };
        entry.failures = 0;
        entry.isInFlight = false;
        this.#setDue(entry, nowMs);
      } else {
        if (entry !== undefined) removed.push(vmid);
        this.#remove(vmid);
        const added: Entry = {
          guest: { vmid, kind, node },
          generation: this.#generation,
          dueMs: nowMs,
          hasValue: false,
          isInFlight: false,
          failures: 0,
        };
        this.#entries.set(vmid, added);
        this.#due.add(added);
      }
    }
    if (this.#entries.size > guests.length)
      for (const [vmid, { generation }] of this.#entries)
        if (generation !== this.#generation) removed.push(vmid);
    for (const vmid of removed)
      if (this.#entries.get(vmid)?.generation !== this.#generation) this.#remove(vmid);
    return removed;
  }

  /** Makes a guest due because its configuration may have changed. */
  invalidate(vmid: number): void {
    const entry = this.#entries.get(vmid);
    if (entry !== undefined) this.#setDue(entry, Math.min(entry.dueMs, this.#clock.monotonicMs()));
  }

  /** Prioritizes a guest for a waiting request, unless its cached value is fresh. */
  request(vmid: number): void {
    const entry = this.#entries.get(vmid);
    if (entry !== undefined && (!entry.hasValue || entry.dueMs <= this.#clock.monotonicMs()))
      this.#requested.add(entry);
  }

  /** Replaces the guests that are read first, in this order. Those that were already attempted are left out. */
  prioritize(vmids: readonly number[]): void {
    const entries = vmids.flatMap((vmid) => this.#entries.get(vmid) ?? []);
    this.#urgent = new Set(entries.filter(({ hasValue, failures }) => !hasValue && failures === 0));
  }

  /** The number of prioritized guests that have not been attempted yet. */
  get urgentCount(): number {
    return this.#urgent.size;
  }

  /** Returns the next prioritized guest that can be read now. */
  takeUrgent(nowMs: number): QueuedGuest | null {
    for (const entry of this.#urgent)
      if (!entry.isInFlight && this.#canReach(entry, nowMs)) return this.#markInFlight(entry);
    return null;
  }

  /** Whether any requested guest has not been attempted yet. */
  get hasRequests(): boolean {
    return this.#requested.size > 0;
  }

  /**
   * Returns the next guest to read: requested guests first, then due guests if `mode` is `all`. Requests that cannot
   * be attempted now are dropped.
   */
  take(mode: 'requested' | 'all', nowMs: number, includeDue: boolean): QueuedGuest | null {
    const canStart = (entry: Entry): boolean =>
      !entry.isInFlight && entry.dueMs <= nowMs && this.#canReach(entry, nowMs);
    for (const entry of this.#requested) {
      if (canStart(entry)) return this.#markInFlight(entry);
      if (!entry.isInFlight) this.#requested.delete(entry);
    }
    if (mode === 'requested' || !includeDue) return null;
    const urgent = this.takeUrgent(nowMs);
    if (urgent !== null) return urgent;
    this.#collectDue(nowMs);
    for (const entry of this.#due) if (canStart(entry)) return this.#markInFlight(entry);
    return null;
  }

  /** Returns when the next guest becomes due. Guests on unavailable nodes are reconsidered with the next guest list. */
  nextDueMs(nowMs: number): number | null {
    if (!this.#isReadable) return null;
    this.#collectDue(nowMs);
    let next = this.#nextScanMs;
    for (const entry of this.#due) {
      if (entry.isInFlight || !this.#onlineNodes.has(entry.guest.node)) continue;
      next = Math.min(next, Math.max(this.#backoffEndMs(entry.guest.node), this.#backoffEndMs(''), nowMs));
      if (next === nowMs) break;
    }
    return next === Number.POSITIVE_INFINITY ? null : next;
  }

  /** Schedules the next read. Returns `false` if the guest migrated or was removed during the request. */
  recordSuccess({ guest }: QueuedGuest, refreshAfterMs: number): boolean {
    this.#backoffs.delete(guest.node);
    this.#backoffs.delete('');
    const entry = this.#entries.get(guest.vmid);
    if (entry?.guest !== guest) return false;
    entry.isInFlight = false;
    this.#requested.delete(entry);
    this.#urgent.delete(entry);
    entry.hasValue = true;
    entry.failures = 0;
    // Add jitter, so that guests that were read together do not stay in lockstep.
    this.#setDue(entry, this.#clock.monotonicMs() + refreshAfterMs * (0.9 + 0.2 * this.#random()));
    return true;
  }

  /** @param backoffMs returns the backoff after a number of consecutive failures. */
  recordFailure(
    { guest }: QueuedGuest,
    scope: FailureScope,
    backoffMs: (failures: number, scope: FailureScope) => number,
  ): void {
    const nowMs = this.#clock.monotonicMs();
    if (scope !== 'guest') {
      const name = scope === 'node' ? guest.node : '';
      const backoff = this.#backoffs.get(name) ?? { failures: 0, expiresAtMs: 0 };
      // Requests that fail together count as one failure.
      if (backoff.expiresAtMs <= nowMs) {
        backoff.failures += 1;
        backoff.expiresAtMs = nowMs + backoffMs(backoff.failures, scope);
      }
      this.#backoffs.set(name, backoff);
    }
    const entry = this.#entries.get(guest.vmid);
    if (entry?.guest !== guest) return;
    entry.isInFlight = false;
    this.#requested.delete(entry);
    this.#urgent.delete(entry);
    entry.failures += 1;
    this.#setDue(entry, nowMs + backoffMs(entry.failures, 'guest'));
  }

  #setDue(entry: Entry, dueMs: number): void {
    entry.dueMs = dueMs;
    this.#due.delete(entry);
    if (dueMs <= this.#clock.monotonicMs()) this.#due.add(entry);
    else this.#nextScanMs = Math.min(this.#nextScanMs, dueMs);
  }

  /** Scans all entries only when at least one has become due. */
  #collectDue(nowMs: number): void {
    if (nowMs < this.#nextScanMs) return;
    this.#nextScanMs = Number.POSITIVE_INFINITY;
    const due: Entry[] = [];
    for (const entry of this.#entries.values()) {
      if (entry.dueMs > nowMs) this.#nextScanMs = Math.min(this.#nextScanMs, entry.dueMs);
      else if (!this.#due.has(entry)) due.push(entry);
    }
    for (const entry of due.sort((a, b) => a.dueMs - b.dueMs)) this.#due.add(entry);
  }

  #markInFlight(entry: Entry): QueuedGuest {
    entry.isInFlight = true;
    return { guest: entry.guest, wasRequested: this.#requested.has(entry) };
  }

  #remove(vmid: number): void {
    const entry = this.#entries.get(vmid);
    if (entry !== undefined) {
      this.#requested.delete(entry);
      this.#urgent.delete(entry);
      this.#due.delete(entry);
    }
    this.#entries.delete(vmid);
  }

  #canReach({ guest }: Entry, nowMs: number): boolean {
    return (
      this.#isReadable &&
      this.#onlineNodes.has(guest.node) &&
      this.#backoffEndMs(guest.node) <= nowMs &&
      this.#backoffEndMs('') <= nowMs
    );
  }

  #backoffEndMs(name: string): number {
    return this.#backoffs.get(name)?.expiresAtMs ?? 0;
  }
}
