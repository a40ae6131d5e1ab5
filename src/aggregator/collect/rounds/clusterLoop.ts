import { backoffDelayMs } from '../../../base/backoff.ts';
import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import { Poller } from '../../../base/poller.ts';
import { StatusChecker, type StatusCheckerOptions } from './statusChecker.ts';

/** Schedules the polling rounds of one cluster. */

/** The outcome of a polling round. `refused` means that the credential was rejected. */
export type RoundOutcome = 'complete' | 'partial' | 'failed' | 'refused';

export interface ClusterLoopOptions {
  /** Runs one round. Never rejects. */
  readonly round: () => Promise<RoundOutcome>;
  /** Returns the current interval between rounds. */
  readonly intervalMs: () => number;
  readonly statusCheck?: Pick<StatusCheckerOptions, 'configuredIntervalMs' | 'hasStatusChanged'>;
  /** The delay before the first round, which staggers the start of many loops. */
  readonly delayMs: number;
  readonly clock: Clock;
  readonly random: () => number;
}

/** Intervals vary by this fraction, so that loops that started together drift apart. */
const jitter = 0.1;

/** The maximum backoff while a cluster is failing. Its alarm can outlast the outage by this long. */
const maxFailureBackoffMs = 10_000;

/** The maximum backoff while the credential is rejected. */
const maxAuthBackoffMs = 60_000;

/** The number of failures at which the backoff reaches its maximum. */
const failuresForMaxBackoff = 10;

/**
 * Runs polling rounds one at a time while enabled. It backs off slightly from a failing cluster, and much more after
 * a rejected credential, because failed logins can lock the account. A partially readable cluster keeps its normal
 * interval.
 */
export class ClusterLoop implements Disposable {
  readonly #options: ClusterLoopOptions;
  readonly #poller: Poller;
  readonly #checker: StatusChecker | undefined;
  #startedMs = 0;
  #failures = 0;
  #isUnauthorized = false;
  #notBeforeMs = 0;

  constructor(options: ClusterLoopOptions) {
    this.#options = options;
    const { clock, intervalMs, statusCheck } = options;
    this.#poller = new Poller(clock, async () => {
      this.#checker?.stop();
      this.#startedMs = clock.monotonicMs();
      const delayMs = this.#recordOutcome(await options.round());
      if (this.isEnabled && this.#failures === 0) this.#checker?.start(delayMs);
      return delayMs;
    });
    this.#checker =
      statusCheck &&
      new StatusChecker({ ...statusCheck, clock, intervalMs, startRound: () => void this.runNow() });
  }

  /** Enabling starts a round after the initial delay, unless the backoff for a rejected credential is still active. */
  setEnabled(isEnabled: boolean): void {
    if (this.isEnabled === isEnabled) return;
    const { clock, delayMs } = this.#options;
    this.#checker?.stop();
    if (!isEnabled) this.#poller.stop();
    else
      this.#poller.start(
        this.#isUnauthorized && this.#isBackingOff() ? this.#notBeforeMs - clock.monotonicMs() : delayMs,
      );
  }

  get isEnabled(): boolean {
    return this.#poller.isStarted;
  }

  /** Starts a round now, or right after the current one. Resolves when that round ends. */
  runNow(): Promise<void> {
    return this.#poller.pollNow();
  }

  /** Resolves when the current round ends. If there is none, starts one unless the loop is backing off. */
  runIfDue(): Promise<void> {
    return this.#poller.inFlight ?? (this.#isBackingOff() ? Promise.resolve() : this.runNow());
  }

  dispose(): void {
    this.#checker?.stop();
    this.#poller.dispose();
  }

  /** How long the current round has been running, or `null` if there is none. */
  get inFlightMs(): number | null {
    return this.#poller.inFlight === null ? null : this.#options.clock.monotonicMs() - this.#startedMs;
  }

  /** Updates the backoff and returns the delay until the next round. */
  #recordOutcome(outcome: RoundOutcome): number {
    const { clock, random } = this.#options;
    const intervalMs = this.#options.intervalMs();
    this.#isUnauthorized = outcome === 'refused';
    this.#failures = outcome === 'complete' || outcome === 'partial' ? 0 : this.#failures + 1;
    if (this.#isUnauthorized) this.#failures = Math.max(failuresForMaxBackoff, this.#failures);
    const maxMs = this.#isUnauthorized ? maxAuthBackoffMs : maxFailureBackoffMs;
    const nextDelayMs =
      this.#failures === 0
        ? intervalMs * (1 - jitter + 2 * jitter * random())
        : Math.max(intervalMs, backoffDelayMs(this.#failures, { baseMs: intervalMs, maxMs, random }));
    this.#notBeforeMs = clock.monotonicMs() + nextDelayMs;
    return nextDelayMs;
  }

  #isBackingOff(): boolean {
    return this.#failures > 0 && this.#options.clock.monotonicMs() < this.#notBeforeMs;
  }
}
