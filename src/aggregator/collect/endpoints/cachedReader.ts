import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { PveListName } from '../../../pve/clusterLists.ts';
import type { ClusterList, ClusterReader, EndpointAddress, ListResult, ListTiming } from '../collector.ts';
import type { ListReadEvent, PveClusterReader } from './clusterReader.ts';
import { alternateHaLists, extendedAbsenceTtlMs, VerifiedReader } from './verifiedReader.ts';

/** Serves Proxmox lists from the latest polling round while they are still valid. */

/** The polling schedule of the cluster. */
export interface PollSchedule {
  /** The interval between two rounds. */
  readonly intervalMs: () => number;
  /** The maximum age that a round's results reach before the next round replaces them. */
  readonly maxAgeMs: () => number;
  /** Whether the cluster is currently being polled. */
  readonly isPolling: () => boolean;
}

/** How long a list is cached and prefetched after it was last requested. */
const retentionMs = 60_000;

/**
 * The maximum age of a cached response, regardless of the poll interval. These responses do not state their age, and
 * Proxmox itself reports guests up to ten seconds late.
 */
const maxCacheAgeMs = 10_000;

/**
 * Cached responses are not used while a request has been in flight for this long and for a multiple of its typical
 * duration.
 */
const stalledAfterMs = 400;
const stalledFactor = 4;

/** A recently requested list. */
interface CacheEntry {
  readonly list: ClusterList;
  /** When the entry expires, on the monotonic clock. */
  expiresAtMs: number;
  cached: CachedResult | null;
}

interface CachedResult {
  readonly result: Exclude<ListResult, { state: 'failed' }>;
  /** When the request was sent, on the monotonic clock. */
  readonly sentAtMs: number;
  readonly source: string;
}

/**
 * Serves a recently read list if it was complete, came from a node with quorum, and nothing has failed or been
 * written since. Otherwise it uses {@link VerifiedReader}. Recently requested lists are prefetched until they fail.
 */
export class CachedReader implements ClusterReader, Disposable {
  readonly #reader: PveClusterReader;
  readonly #verifiedReader: VerifiedReader;
  readonly #clock: Clock;
  readonly #schedule: PollSchedule;
  readonly #entries = new Map<PveListName, CacheEntry>();
  #prefetchTimer: Disposable | null = null;
  #isDisposed = false;

  constructor(reader: PveClusterReader, clock: Clock, schedule: PollSchedule) {
    this.#reader = reader;
    this.#verifiedReader = new VerifiedReader(reader, clock);
    this.#clock = clock;
    this.#schedule = schedule;
    reader.onDidRead((event) => this.#recordResult(event));
  }

  get key(): string {
    return this.#reader.key;
  }

  get addresses(): readonly EndpointAddress[] {
    return this.#reader.addresses;
  }

  name(): Promise<string> {
    return this.#reader.name();
  }

  /**
   * Returns the timing of a list. A cluster uses either HA groups or HA rules, so if one of these lists was never
   * requested, returns the timing of the other.
   */
  timing(list: ClusterList): ListTiming {
    const timing = this.#reader.timing(list);
    const other = alternateHaLists[list];
    const wasRequested = timing.typicalMs !== null || timing.inFlightMs !== null;
    return wasRequested || other === undefined ? timing : this.#reader.timing(other);
  }

  async read<List extends ClusterList>(list: List, bypassCache = false): Promise<ListResult<List>> {
    const entry = this.#touch(list);
    const { cached } = entry;
    // The cast is safe because entries are keyed by list name.
    if (!bypassCache && cached !== null && this.#isValid(entry, cached))
      return cached.result as ListResult<List>;
    // A request that was sent before the last write may not reflect it.
    if (this.#predatesLastWrite(list)) await this.#reader.read(list);
    return this.#verifiedReader.read(list);
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#prefetchTimer?.dispose();
  }

  #touch(list: ClusterList): CacheEntry {
    const entry = this.#entries.get(list) ?? { list, expiresAtMs: 0, cached: null };
    entry.expiresAtMs = this.#clock.monotonicMs() + retentionMs;
    this.#entries.set(list, entry);
    this.#schedulePrefetch();
    return entry;
  }

  #recordResult({ list, result, sentAtMs }: ListReadEvent): void {
    const entry = this.#entries.get(list);
    if (entry === undefined) return;
    const isComplete = result.state !== 'read' || result.malformed === undefined;
    if (result.state === 'failed') this.#entries.delete(list);
    else entry.cached = isComplete ? { result, sentAtMs, source: this.#reader.endpoints.source } : null;
  }

  #isValid({ list }: CacheEntry, cached: CachedResult): boolean {
    const { endpoints, clusterFailure } = this.#reader;
    return (
      clusterFailure === null &&
      !this.#isStalled(list) &&
      cached.source === endpoints.source &&
      cached.sentAtMs > endpoints.changedAtMs &&
      this.#verifiedReader.wasVerifiedAt(cached.sentAtMs) &&
      (this.#isFresh(cached) || this.#isStillAbsent(list, cached))
    );
  }

  #isFresh({ sentAtMs }: CachedResult): boolean {
    return this.#clock.monotonicMs() - sentAtMs <= Math.min(maxCacheAgeMs, this.#schedule.maxAgeMs());
  }

  /** A cached "not available" result for HA rules stays valid while HA groups can be read, and vice versa. */
  #isStillAbsent(list: ClusterList, { result, sentAtMs }: CachedResult): boolean {
    const other = alternateHaLists[list];
    const counterpart = other === undefined ? null : (this.#entries.get(other)?.cached ?? null);
    return (
      result.state !== 'read' &&
      this.#clock.monotonicMs() - sentAtMs < extendedAbsenceTtlMs &&
      counterpart?.result.state === 'read' &&
      this.#isFresh(counterpart)
    );
  }

  #isStalled(list: ClusterList): boolean {
    const { inFlightMs, typicalMs } = this.#reader.timing(list);
    return inFlightMs !== null && inFlightMs > Math.max(stalledAfterMs, stalledFactor * (typicalMs ?? 0));
  }

  #predatesLastWrite(list: ClusterList): boolean {
    const { inFlightMs } = this.#reader.timing(list);
    return (
      inFlightMs !== null && this.#clock.monotonicMs() - inFlightMs <= this.#reader.endpoints.changedAtMs
    );
  }

  #schedulePrefetch(): void {
    if (this.#isDisposed) return;
    this.#prefetchTimer ??= this.#clock.setTimeout(() => this.#prefetch(), this.#schedule.intervalMs());
  }

  #prefetch(): void {
    this.#prefetchTimer = null;
    const nowMs = this.#clock.monotonicMs();
    for (const { list, expiresAtMs } of this.#entries.values()) {
      if (expiresAtMs <= nowMs) this.#entries.delete(list);
      else if (this.#shouldPrefetch(list)) void this.#verifiedReader.read(list);
    }
    if (this.#entries.size > 0) this.#schedulePrefetch();
  }

  /** Polling reads every list except the nodes. The guest list is too large to prefetch speculatively. */
  #shouldPrefetch(list: ClusterList): boolean {
    if (this.#schedule.intervalMs() > maxCacheAgeMs) return false;
    return this.#schedule.isPolling() ? list === 'nodes' : list !== 'resources';
  }
}
