import type { Clock } from '../../../base/clock.ts';
import type { FleetError } from '../../../contract/model/fleetError.ts';
import type { PveListName } from '../../../pve/clusterLists.ts';
import type { ListTiming } from '../collector.ts';

/** Adaptive timeouts for the cluster-wide Proxmox lists. */

/**
 * One slow response must not make a fast cluster look slow. It raises the typical duration to at most twice the
 * previous value, or twice this minimum.
 */
const minTypicalMs = 50;

/** After a failure that took this long, other callers do not wait for the retry. */
const slowFailureMs = 400;

/** The timeout is this multiple of the last duration. */
const timeoutFactor = 3;

/**
 * The maximum timeout as a multiple of the configured one. The limit is lower when the whole cluster is unresponsive,
 * because a long wait would delay noticing its recovery.
 */
const maxListFactor = 6;
const maxClusterFactor = 2;

/** The upper limit for extended timeouts. Only the configured timeout can exceed it. */
const maxTimeoutMs = 30_000;

/** How many consecutive timeouts an unresponsive cluster has before its timeout is extended. */
const timeoutsBeforeExtension = 2;

/** The outcome of one list request. */
export interface ListOutcome {
  /** `null` on success. */
  readonly error: FleetError | null;
  /** False if the duration does not predict the next one: for the first response, and after a failover. */
  readonly isRepresentative: boolean;
  /** Whether other lists got responses in the meantime. */
  readonly othersResponded: boolean;
}

/** Tracks the response times and timeouts of one cluster's lists. */
export class ListTimings {
  readonly #clock: Clock;
  readonly #requestTimeoutMs: number;
  readonly #typicalMs = new Map<PveListName, number>();
  /** When each in-flight request was sent, on the monotonic clock. */
  readonly #inFlight = new Map<PveListName, number>();
  readonly #slowFailures = new Map<PveListName, FleetError>();
  /** Timeouts that exceed the configured one. */
  readonly #extendedTimeouts = new Map<PveListName, number>();
  /** Consecutive timeouts during which no list got a response. */
  readonly #timeoutCounts = new Map<PveListName, number>();

  /** @param requestTimeoutMs the configured timeout. */
  constructor(clock: Clock, requestTimeoutMs: number) {
    this.#clock = clock;
    this.#requestTimeoutMs = requestTimeoutMs;
  }

  /** Whether any request is in flight. */
  get isBusy(): boolean {
    return this.#inFlight.size > 0;
  }

  /** Returns the current timeout for a list: the configured one, or more if the list is typically slow. */
  timeoutMs(list: PveListName): number {
    return this.#extendedTimeouts.get(list) ?? this.#requestTimeoutMs;
  }

  /** @param clusterFailure the failure of the whole cluster, which also applies to lists that were not requested yet. */
  timing(list: PveListName, clusterFailure: FleetError | null): ListTiming {
    const sentMs = this.#inFlight.get(list);
    const slowFailure = this.#slowFailures.get(list);
    return {
      typicalMs: this.#typicalMs.get(list) ?? null,
      slowFailure:
        slowFailure ?? [...this.#slowFailures.values()].find((error) => error === clusterFailure) ?? null,
      inFlightMs: sentMs === undefined ? null : this.#clock.monotonicMs() - sentMs,
    };
  }

  start(list: PveListName): void {
    this.#inFlight.set(list, this.#clock.monotonicMs());
  }

  end(list: PveListName, outcome: ListOutcome): void {
    const nowMs = this.#clock.monotonicMs();
    const durationMs = nowMs - (this.#inFlight.get(list) ?? nowMs);
    this.#inFlight.delete(list);
    const { error, isRepresentative } = outcome;
    if (error !== null && durationMs >= slowFailureMs) this.#slowFailures.set(list, error);
    else this.#slowFailures.delete(list);
    if (error?.code === 'timeout') this.#extendAfterTimeout(list, outcome.othersResponded);
    if (error !== null || !isRepresentative) return;
    const typicalMs = this.#typicalMs.get(list) ?? durationMs;
    this.#typicalMs.set(list, Math.min(durationMs, 2 * Math.max(minTypicalMs, typicalMs)));
    this.#timeoutCounts.delete(list);
    // A single fast response at most halves the timeout.
    this.#extend(list, Math.max(timeoutFactor * durationMs, this.timeoutMs(list) / 2), maxListFactor);
  }

  /** Clears the failures of all lists after the cluster has recovered. */
  clearFailures(): void {
    this.#slowFailures.clear();
  }

  #extendAfterTimeout(list: PveListName, othersResponded: boolean): void {
    const timeouts = othersResponded ? 0 : (this.#timeoutCounts.get(list) ?? 0) + 1;
    this.#timeoutCounts.set(list, timeouts);
    if (othersResponded) this.#extend(list, 2 * this.timeoutMs(list), maxListFactor);
    else if (timeouts >= timeoutsBeforeExtension)
      this.#extend(list, 2 * this.timeoutMs(list), maxClusterFactor);
  }

  #extend(list: PveListName, desiredMs: number, maxFactor: number): void {
    // Timers require whole milliseconds.
    const timeoutMs = Math.ceil(Math.min(desiredMs, maxFactor * this.#requestTimeoutMs, maxTimeoutMs));
    if (timeoutMs > this.#requestTimeoutMs) this.#extendedTimeouts.set(list, timeoutMs);
    else this.#extendedTimeouts.delete(list);
  }
}
