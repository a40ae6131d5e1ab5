import type { Clock } from '../../base/clock.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { PveListName } from '../../pve/clusterLists.ts';
import type { ListTiming } from '../collector.ts';

/** Adaptive timeouts for the cluster-wide Proxmox lists. */

/**
 * One slow response must not make a fast cluster look slow. It raises the typical duration to at most twice the
 * previous value, or twice this minimum.
 */
const quickMs = 50;

/** After a failure that took this long, other callers do not wait for the retry. */
const slowFailureMs = 400;

/** The timeout is this multiple of the last duration. */
const usualTimes = 3;

/**
 * The maximum timeout as a multiple of the configured one. The limit is lower when the whole cluster is unresponsive,
 * because a long wait would delay noticing its recovery.
 */
const longestOfList = 6;
const longestOfCluster = 2;

/** A longer timeout applies only if it is configured. */
const longestMs = 30_000;

/** How many consecutive timeouts an unresponsive cluster has before its timeout is extended. */
const silentBefore = 2;

/** The outcome of one list request. */
export interface ListOutcome {
  /** `null` on success. */
  readonly error: FleetError | null;
  /** False if the duration does not predict the next one: for the first response, and after a failover. */
  readonly isUsual: boolean;
  /** Whether other lists got responses in the meantime. */
  readonly othersAnswered: boolean;
}

/** Tracks the response times and timeouts of one cluster's lists. */
export class ListTimes {
  readonly #clock: Clock;
  readonly #callDeadlineMs: number;
  readonly #usual = new Map<PveListName, number>();
  /** When each in-flight request was sent, on the monotonic clock. */
  readonly #underWay = new Map<PveListName, number>();
  readonly #slowFailures = new Map<PveListName, FleetError>();
  /** Timeouts that exceed the configured one. */
  readonly #extended = new Map<PveListName, number>();
  /** Consecutive timeouts during which no list got a response. */
  readonly #silent = new Map<PveListName, number>();

  /** @param callDeadlineMs the configured timeout. */
  constructor(clock: Clock, callDeadlineMs: number) {
    this.#clock = clock;
    this.#callDeadlineMs = callDeadlineMs;
  }

  /** Whether any request is in flight. */
  get isBusy(): boolean {
    return this.#underWay.size > 0;
  }

  /** Returns the current timeout for a list: the configured one, or more if the list is typically slow. */
  deadlineMs(list: PveListName): number {
    return this.#extended.get(list) ?? this.#callDeadlineMs;
  }

  /** @param clusterFailure the failure of the whole cluster, which also applies to lists that were not requested yet. */
  timing(list: PveListName, clusterFailure: FleetError | null): ListTiming {
    const sentMs = this.#underWay.get(list);
    const slow = this.#slowFailures.get(list);
    return {
      usualMs: this.#usual.get(list) ?? null,
      slowFailure: slow ?? [...this.#slowFailures.values()].find((error) => error === clusterFailure) ?? null,
      underWayMs: sentMs === undefined ? null : this.#clock.monotonicMs() - sentMs,
    };
  }

  start(list: PveListName): void {
    this.#underWay.set(list, this.#clock.monotonicMs());
  }

  end(list: PveListName, outcome: ListOutcome): void {
    const nowMs = this.#clock.monotonicMs();
    const tookMs = nowMs - (this.#underWay.get(list) ?? nowMs);
    this.#underWay.delete(list);
    const { error, isUsual } = outcome;
    if (error !== null && tookMs >= slowFailureMs) this.#slowFailures.set(list, error);
    else this.#slowFailures.delete(list);
    if (error?.code === 'timeout') this.#giveMoreTime(list, outcome.othersAnswered);
    if (error !== null || !isUsual) return;
    const usualMs = this.#usual.get(list) ?? tookMs;
    this.#usual.set(list, Math.min(tookMs, 2 * Math.max(quickMs, usualMs)));
    this.#silent.delete(list);
    // A single fast response at most halves the timeout.
    this.#extend(list, Math.max(usualTimes * tookMs, this.deadlineMs(list) / 2), longestOfList);
  }

  /** Clears the failures of all lists after the cluster has recovered. */
  forgetFailures(): void {
    this.#slowFailures.clear();
  }

  #giveMoreTime(list: PveListName, othersAnswered: boolean): void {
    const silent = othersAnswered ? 0 : (this.#silent.get(list) ?? 0) + 1;
    this.#silent.set(list, silent);
    if (othersAnswered) this.#extend(list, 2 * this.deadlineMs(list), longestOfList);
    else if (silent >= silentBefore) this.#extend(list, 2 * this.deadlineMs(list), longestOfCluster);
  }

  #extend(list: PveListName, desiredMs: number, longest: number): void {
    // Timers require whole milliseconds.
    const deadlineMs = Math.ceil(Math.min(desiredMs, longest * this.#callDeadlineMs, longestMs));
    if (deadlineMs > this.#callDeadlineMs) this.#extended.set(list, deadlineMs);
    else this.#extended.delete(list);
  }
}
