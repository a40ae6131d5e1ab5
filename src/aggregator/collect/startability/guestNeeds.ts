import type { Clock } from '../../../base/clock.ts';
import { deepEqual } from '../../../base/deepEqual.ts';
import { hourMs, minuteMs } from '../../../base/units.ts';
import { parseStartNeeds, type StartNeeds } from '../../../pve/startNeeds.ts';
import { type RawRow, readText } from '../../../pve/values.ts';
import type { GuestConfigCache } from '../guestConfigs/guestConfigCache.ts';
import type { ClusterAvailability, GuestConfigView } from '../guestConfigs/guestConfigView.ts';
import type { GuestLocation } from '../guestConfigs/guestQueue.ts';

/** In a small fleet, the history reads each guest at least hourly. */
const maxAgesMs = { small: 75 * minuteMs, large: 4 * hourMs };
const maxSmallCount = 200;
/** How many configurations are read at once without throttling, and for how long. */
const maxImmediateReads = 64;
const immediateTimeoutMs = 10_000;

interface Entry {
  readonly kind: GuestLocation['kind'];
  readonly value: StartNeeds;
  /** On the monotonic clock. */
  readAtMs: number;
}

/** Returns whether a lock shows that a task is changing the guest's volumes. */
export function isBeingChanged(lock: string | null): boolean {
  return lock !== null && ['create', 'clone', 'rollback', 'migrate', 'disk', 'destroyed'].includes(lock);
}

/** Caches what each guest needs to start. It uses the configurations that other views read, and reads only the rest. */
export class GuestNeeds {
  readonly #entries = new Map<number, Entry>();
  readonly #view: GuestConfigView<true>;
  readonly #clock: Clock;
  #guests: readonly GuestLocation[] = [];
  #availability: ClusterAvailability = { onlineNodes: new Set(), isReadable: false };

  constructor(cache: GuestConfigCache) {
    this.#clock = cache.clock;
    this.#view = cache.backgroundView<true>({
      refreshAfterMs: maxAgesMs.large,
      derive: (_config, { vmid }) => this.#entries.has(vmid) || null,
    });
  }

  /** Returns the same object for as long as a guest's needs are unchanged. */
  of({ vmid, kind }: GuestLocation): StartNeeds | undefined {
    const entry = this.#entries.get(vmid);
    return entry?.kind === kind ? entry.value : undefined;
  }

  /** Returns the time since a guest's configuration was read. */
  ageMs(vmid: number): number {
    return this.#clock.monotonicMs() - (this.#entries.get(vmid)?.readAtMs ?? Number.NEGATIVE_INFINITY);
  }

  /** Processes a configuration that includes its pending changes. */
  record({ vmid, kind }: GuestLocation, config: RawRow): void {
    const value = isBeingChanged(readText(config.lock)) ? null : parseStartNeeds(kind, config);
    if (value === null) return;
    const known = this.#entries.get(vmid);
    const readAtMs = this.#clock.monotonicMs();
    if (known?.kind === kind && deepEqual(known.value, value)) known.readAtMs = readAtMs;
    else this.#entries.set(vmid, { kind, value, readAtMs });
  }

  /** Schedules these guests to be read again. */
  invalidate(vmids: Iterable<number>): void {
    for (const vmid of vmids) {
      const entry = this.#entries.get(vmid);
      if (entry !== undefined) entry.readAtMs = Number.NEGATIVE_INFINITY;
    }
  }

  /** Queues the guests that no other view has read recently, and forgets those that are gone. */
  select(
    guests: readonly (GuestLocation & { readonly lock: string | null })[],
    availability: ClusterAvailability,
  ): void {
    const vmids = new Set(guests.map(({ vmid }) => vmid));
    for (const vmid of this.#entries.keys()) if (!vmids.has(vmid)) this.#entries.delete(vmid);
    this.#guests = guests.filter(({ lock }) => !isBeingChanged(lock));
    this.#availability = availability;
    this.#queueDue();
  }

  /** Reads the least recently read of these guests without throttling, and returns those that failed. Never rejects. */
  async readNow(guests: readonly GuestLocation[]): Promise<{ readonly failed: ReadonlySet<number> }> {
    const readAtMs = (vmid: number): number => Math.max(0, this.#entries.get(vmid)?.readAtMs ?? 0);
    const vmids = guests
      .map(({ vmid }) => vmid)
      .sort((a, b) => readAtMs(a) - readAtMs(b))
      .slice(0, maxImmediateReads);
    if (vmids.length > 0) {
      this.invalidate(vmids);
      this.#queueDue();
      await this.#view.ensure(vmids, immediateTimeoutMs);
    }
    return { failed: new Set(vmids.filter((vmid) => !Number.isFinite(this.ageMs(vmid)))) };
  }

  #queueDue(): void {
    const maxAgeMs = this.#guests.length <= maxSmallCount ? maxAgesMs.small : maxAgesMs.large;
    const due = this.#guests.filter(
      (guest) => this.of(guest) === undefined || this.ageMs(guest.vmid) >= maxAgeMs,
    );
    this.#view.setGuests(due, this.#availability);
    // A guest whose first read has failed keeps its delay.
    this.#view.invalidate(due.flatMap(({ vmid }) => (this.#view.entries.has(vmid) ? vmid : [])));
  }
}
