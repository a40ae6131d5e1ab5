import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { PveListName } from '../../pve/clusterLists.ts';
import type { ClusterList, ClusterReader, EndpointAddress, ListPace, Reading } from '../collector.ts';
import type { ListAnswer, PveClusterReader } from './clusterReader.ts';
import { counterparts, otherModelBesideMs, VerifiedReader } from './verifiedReader.ts';

/** How the rounds read the cluster. */
export interface RoundsPace {
  /** Pause between two rounds, milliseconds. */
  readonly intervalMs: () => number;
  /** How old the answers of a round get before those of the next one are there, milliseconds. */
  readonly goodForMs: () => number;
  /** Whether there are rounds now, because somebody watches. */
  readonly isOn: () => boolean;
}

/** For how long a list is kept, and read ahead, after somebody asked for it, milliseconds. */
const askedForMs = 60_000;

/**
 * However seldom the cluster is read, an answer that does not say how old it is may be no older than this, milliseconds. Proxmox
 * itself reports guests up to ten seconds late.
 */
const oldestMs = 10_000;

/** A call that is out for longer than this, milliseconds, and than a multiple of the usual, makes older answers doubtful. */
const doubtfulAfterMs = 400;
const usualTimes = 4;

/** A list that somebody asked for lately. */
interface AskedList {
  readonly list: ClusterList;
  /** On the monotonic clock. */
  untilMs: number;
  answer: Answer | null;
}

interface Answer {
  readonly reading: Exclude<Reading, { state: 'failed' }>;
  /** On the monotonic clock. */
  readonly sentAtMs: number;
  readonly source: string;
}

/**
 * Serves a recently read list if it was complete, came from a node with quorum, and nothing has failed or been written
 * since. Otherwise it uses {@link VerifiedReader}. Lists that were requested lately are prefetched until they fail.
 */
export class CachedReader implements ClusterReader, Disposable {
  readonly #reader: PveClusterReader;
  readonly #judged: VerifiedReader;
  readonly #clock: Clock;
  readonly #rounds: RoundsPace;
  readonly #asked = new Map<PveListName, AskedList>();
  #next: Disposable | null = null;
  #isDisposed = false;

  constructor(reader: PveClusterReader, clock: Clock, rounds: RoundsPace) {
    this.#reader = reader;
    this.#judged = new VerifiedReader(reader, clock);
    this.#clock = clock;
    this.#rounds = rounds;
    reader.onDidRead((answer) => this.#note(answer));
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

  /** The list of the HA model that a cluster does not have is not asked for but known by the other one, and as late as that. */
  pace(list: ClusterList): ListPace {
    const pace = this.#reader.pace(list);
    const other = counterparts[list];
    const isAsked = pace.usualMs !== null || pace.underWayMs !== null;
    return isAsked || other === undefined ? pace : this.#reader.pace(other);
  }

  async read<List extends ClusterList>(list: List, isAnew = false): Promise<Reading<List>> {
    const asked = this.#ask(list);
    const { answer } = asked;
    // What stands under the name of a list is a reading of it.
    if (!isAnew && answer !== null && this.#isGood(asked, answer)) return answer.reading as Reading<List>;
    // A call that was sent before the last change may not show it.
    if (this.#isOfBefore(list)) await this.#reader.read(list);
    return this.#judged.read(list);
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#next?.dispose();
  }

  #ask(list: ClusterList): AskedList {
    const asked = this.#asked.get(list) ?? { list, untilMs: 0, answer: null };
    asked.untilMs = this.#clock.monotonicMs() + askedForMs;
    this.#asked.set(list, asked);
    this.#plan();
    return asked;
  }

  #note({ list, reading, sentAtMs }: ListAnswer): void {
    const asked = this.#asked.get(list);
    if (asked === undefined) return;
    const isWhole = reading.state !== 'read' || reading.malformed === undefined;
    if (reading.state === 'failed') this.#asked.delete(list);
    else asked.answer = isWhole ? { reading, sentAtMs, source: this.#reader.endpoints.source } : null;
  }

  #isGood({ list }: AskedList, answer: Answer): boolean {
    const { endpoints, standingFailure } = this.#reader;
    return (
      standingFailure === null &&
      !this.#isSilent(list) &&
      answer.source === endpoints.source &&
      answer.sentAtMs > endpoints.changedAtMs &&
      this.#judged.vouchesFor(answer.sentAtMs) &&
      (this.#isFresh(answer) || this.#isStillAbsent(list, answer))
    );
  }

  #isFresh({ sentAtMs }: Answer): boolean {
    return this.#clock.monotonicMs() - sentAtMs <= Math.min(oldestMs, this.#rounds.goodForMs());
  }

  /** A cluster that has one model of HA placement does not get the other one while the first is read. */
  #isStillAbsent(list: ClusterList, { reading, sentAtMs }: Answer): boolean {
    const other = counterparts[list];
    const beside = other === undefined ? null : (this.#asked.get(other)?.answer ?? null);
    return (
      reading.state !== 'read' &&
      this.#clock.monotonicMs() - sentAtMs < otherModelBesideMs &&
      beside?.reading.state === 'read' &&
      this.#isFresh(beside)
    );
  }

  #isSilent(list: ClusterList): boolean {
    const { underWayMs, usualMs } = this.#reader.pace(list);
    return underWayMs !== null && underWayMs > Math.max(doubtfulAfterMs, usualTimes * (usualMs ?? 0));
  }

  #isOfBefore(list: ClusterList): boolean {
    const { underWayMs } = this.#reader.pace(list);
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
    for (const { list, untilMs } of this.#asked.values()) {
      if (untilMs <= nowMs) this.#asked.delete(list);
      else if (this.#isReadAhead(list)) void this.#judged.read(list);
    }
    if (this.#asked.size > 0) this.#plan();
  }

  /** Rounds read all but the list of nodes. That of guests is too large to be read for somebody who may not come. */
  #isReadAhead(list: ClusterList): boolean {
    if (this.#rounds.intervalMs() > oldestMs) return false;
    return this.#rounds.isOn() ? list === 'nodes' : list !== 'resources';
  }
}
