import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { PveListName } from '../../pve/clusterLists.ts';
import type { ClusterList, ClusterReader, EndpointAddress, ListTiming, ListResult } from '../collector.ts';
import type { ListAnswer, PveClusterReader } from './clusterReader.ts';
import { counterparts, otherModelBesideMs, VerifiedReader } from './verifiedReader.ts';

/** The polling schedule of the cluster. */
export interface PollSchedule {
  /** The interval between two rounds. */
  readonly intervalMs: () => number;
  /** The maximum age that a round's results reach before the next round replaces them. */
  readonly goodForMs: () => number;
  /** Whether the cluster is currently being polled. */
  readonly isOn: () => boolean;
}

/** How long a list is cached and prefetched after it was last requested. */
const retentionMs = 60_000;

/**
 * The maximum age of a cached response, regardless of the poll interval. These responses do not state their age, and
 * Proxmox itself reports guests up to ten seconds late.
 */
const oldestMs = 10_000;

/**
 * Cached responses are not used while a request has been in flight for this long and for a multiple of its typical
 * duration.
 */
const stalledAfterMs = 400;
const usualTimes = 4;

/** A recently requested list. */
interface CacheEntry {
  readonly list: ClusterList;
  /** On the monotonic clock. */
  untilMs: number;
  answer: Answer | null;
}

interface Answer {
  readonly result: Exclude<ListResult, { state: 'failed' }>;
  /** On the monotonic clock. */
  readonly sentAtMs: number;
  readonly source: string;
}

/**
 * Serves a recently read list if it was complete, came from a node with quorum, and nothing has failed or been
 * written since. Otherwise it uses {@link VerifiedReader}. Recently requested lists are prefetched until they fail.
 */
export class CachedReader implements ClusterReader, Disposable {
  readonly #reader: PveClusterReader;
  readonly #verified: VerifiedReader;
  readonly #clock: Clock;
  readonly #rounds: PollSchedule;
  readonly #entries = new Map<PveListName, CacheEntry>();
  #next: Disposable | null = null;
  #isDisposed = false;

  constructor(reader: PveClusterReader, clock: Clock, rounds: PollSchedule) {
    this.#reader = reader;
    this.#verified = new VerifiedReader(reader, clock);
    this.#clock = clock;
    this.#rounds = rounds;
    reader.onDidRead((event) => this.#note(event));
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

  /** The list of the unused HA model is inferred from the other model's list, so it has that list's timing. */
  timing(list: ClusterList): ListTiming {
    const timing = this.#reader.timing(list);
    const other = counterparts[list];
    const wasRequested = timing.usualMs !== null || timing.underWayMs !== null;
    return wasRequested || other === undefined ? timing : this.#reader.timing(other);
  }

  async read<List extends ClusterList>(list: List, isAnew = false): Promise<ListResult<List>> {
    const entry = this.#touch(list);
    const { answer } = entry;
    // The cast is safe because entries are keyed by list name.
    if (!isAnew && answer !== null && this.#isGood(entry, answer)) return answer.result as ListResult<List>;
    // A request that was sent before the last write may not reflect it.
    if (this.#isOfBefore(list)) await this.#reader.read(list);
    return this.#verified.read(list);
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#next?.dispose();
  }

  #touch(list: ClusterList): CacheEntry {
    const entry = this.#entries.get(list) ?? { list, untilMs: 0, answer: null };
    entry.untilMs = this.#clock.monotonicMs() + retentionMs;
    this.#entries.set(list, entry);
    this.#plan();
    return entry;
  }

  #note({ list, result, sentAtMs }: ListAnswer): void {
    const entry = this.#entries.get(list);
    if (entry === undefined) return;
    const isWhole = result.state !== 'read' || result.malformed === undefined;
    if (result.state === 'failed') this.#entries.delete(list);
    else entry.answer = isWhole ? { result, sentAtMs, source: this.#reader.endpoints.source } : null;
  }

  #isGood({ list }: CacheEntry, answer: Answer): boolean {
    const { endpoints, clusterFailure: standingFailure } = this.#reader;
    return (
      standingFailure === null &&
      !this.#isSilent(list) &&
      answer.source === endpoints.source &&
      answer.sentAtMs > endpoints.changedAtMs &&
      this.#verified.vouchesFor(answer.sentAtMs) &&
      (this.#isFresh(answer) || this.#isStillAbsent(list, answer))
    );
  }

  #isFresh({ sentAtMs }: Answer): boolean {
    return this.#clock.monotonicMs() - sentAtMs <= Math.min(oldestMs, this.#rounds.goodForMs());
  }

  /** A cluster cannot have switched HA models while the list of its current model can still be read. */
  #isStillAbsent(list: ClusterList, { result, sentAtMs }: Answer): boolean {
    const other = counterparts[list];
    const beside = other === undefined ? null : (this.#entries.get(other)?.answer ?? null);
    return (
      result.state !== 'read' &&
      this.#clock.monotonicMs() - sentAtMs < otherModelBesideMs &&
      beside?.result.state === 'read' &&
      this.#isFresh(beside)
    );
  }

  #isSilent(list: ClusterList): boolean {
    const { underWayMs, usualMs } = this.#reader.timing(list);
    return underWayMs !== null && underWayMs > Math.max(stalledAfterMs, usualTimes * (usualMs ?? 0));
  }

  #isOfBefore(list: ClusterList): boolean {
    const { underWayMs } = this.#reader.timing(list);
    return (
      underWayMs !== null && this.#clock.monotonicMs() - underWayMs <= this.#reader.endpoints.changedAtMs
    );
  }

  #plan(): void {
    if (this.#isDisposed) return;
    this.#next ??= this.#clock.setTimeout(() => this.#readAhead(), this.#rounds.intervalMs());
  }

  #readAhead(): void {
    this.#next = null;
    const nowMs = this.#clock.monotonicMs();
    for (const { list, untilMs } of this.#entries.values()) {
      if (untilMs <= nowMs) this.#entries.delete(list);
      else if (this.#isReadAhead(list)) void this.#verified.read(list);
    }
    if (this.#entries.size > 0) this.#plan();
  }

  /** Polling reads every list except the nodes. The guest list is too large to prefetch speculatively. */
  #isReadAhead(list: ClusterList): boolean {
    if (this.#rounds.intervalMs() > oldestMs) return false;
    return this.#rounds.isOn() ? list === 'nodes' : list !== 'resources';
  }
}
