import { backoffDelayMs } from '../../base/backoff.ts';
import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { Poller } from '../../base/poller.ts';

/** The outcome of a polling round. `refused` means that the credential was rejected. */
export type RoundOutcome = 'good' | 'partial' | 'failed' | 'refused';

export interface ClusterLoopOptions {
  /** Runs one round. Never rejects. */
  readonly round: () => Promise<RoundOutcome>;
  /** Returns the current interval between rounds. */
  readonly intervalMs: () => number;
  /** While the interval is longer than configured, the status is checked between rounds, so that outages are not noticed later. */
  readonly statusCheck?: {
    readonly configuredIntervalMs: number;
    /** Resolves to whether the status differs from that of the last round. Never rejects. */
    readonly hasChanged: () => Promise<boolean>;
  };
  /** The delay before the first round, which staggers the start of many loops. */
  readonly delayMs: number;
  readonly clock: Clock;
  readonly random: () => number;
}

/** Intervals vary by this fraction, so that loops that started together drift apart. */
const jitter = 0.1;

/** The longest pause between status checks. It keeps the connection open, which costs less than opening a new one. */
const maxCheckIntervalMs = 3_500;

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
  #startedMs = 0;
  #failures = 0;
  #isUnauthorized = false;
  #notBeforeMs = 0;
  #checkTimer: Disposable | null = null;

  constructor(options: ClusterLoopOptions) {
    this.#options = options;
    this.#poller = new Poller(options.clock, async () => {
      this.#stopChecks();
      this.#startedMs = options.clock.monotonicMs();
      const delayMs = this.#recordOutcome(await options.round());
      if (this.#failures === 0) this.#startChecks(delayMs);
      return delayMs;
    });
  }

  /** Enabling starts a round after the initial delay, unless the backoff for a rejected credential is still active. */
  setEnabled(isEnabled: boolean): void {
    if (this.isEnabled === isEnabled) return;
    const { clock, delayMs } = this.#options;
    this.#stopChecks();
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
    this.#stopChecks();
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
    this.#failures = outcome === 'good' || outcome === 'partial' ? 0 : this.#failures + 1;
    if (this.#isUnauthorized) this.#failures = Math.max(failuresForMaxBackoff, this.#failures);
    const maxMs = this.#isUnauthorized ? maxAuthBackoffMs : maxFailureBackoffMs;
    const nextDelayMs =
      this.#failures === 0
        ? intervalMs * (1 - jitter + 2 * jitter * random())
        : Math.max(intervalMs, backoffDelayMs(this.#failures, { baseMs: intervalMs, maxMs, random }));
    this.#notBeforeMs = clock.monotonicMs() + nextDelayMs;
    return nextDelayMs;
  }

  /** Checks the status until the next round. That round starts early after a change, or if the interval has become shorter. */
  #startChecks(delayMs: number): void {
    const { clock, intervalMs, statusCheck } = this.#options;
    const initialIntervalMs = intervalMs();
    if (statusCheck === undefined || initialIntervalMs <= statusCheck.configuredIntervalMs) return;
    const stepMs =
      delayMs / Math.ceil(delayMs / Math.min(statusCheck.configuredIntervalMs, maxCheckIntervalMs));
    const startedMs = clock.monotonicMs();
    const schedule = (): void => {
      const elapsedMs = clock.monotonicMs() - startedMs;
      const nextMs = (Math.round(elapsedMs / stepMs) + 1) * stepMs;
      if (!this.isEnabled || nextMs > delayMs - stepMs / 2) return;
      const timer = clock.setTimeout(
        async () => {
          const isDue =
            nextMs / delayMs >= intervalMs() / initialIntervalMs || (await statusCheck.hasChanged());
          if (this.#checkTimer !== timer) return;
          if (isDue) void this.runNow();
          else schedule();
        },
        Math.ceil(nextMs - elapsedMs),
      );
      this.#checkTimer = timer;
    };
    schedule();
  }

  #stopChecks(): void {
    this.#checkTimer?.dispose();
    this.#checkTimer = null;
  }

  #isBackingOff(): boolean {
    return this.#failures > 0 && this.#options.clock.monotonicMs() < this.#notBeforeMs;
  }
}
