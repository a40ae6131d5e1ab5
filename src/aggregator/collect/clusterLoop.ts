import { backoffDelayMs } from '../../base/backoff.ts';
import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';

/** How a round went: read, read in part, not read at all, or our credential was refused. */
export type RoundOutcome = 'good' | 'partial' | 'failed' | 'refused';

export interface ClusterLoopOptions {
  /** One round. Never rejects. */
  readonly round: () => Promise<RoundOutcome>;
  /** Pause between rounds, milliseconds; asked before each. */
  readonly intervalMs: () => number;
  /** How long the first round waits once the loop is switched on, milliseconds, so that many loops are not one burst. */
  readonly delayMs: number;
  readonly clock: Clock;
  readonly random: () => number;
}

/** Pauses differ by this part of them, so that loops which began together drift apart. */
const jitter = 0.1;

/** Longest pause between tries while a cluster fails, milliseconds: so long its alarm may outlast the outage. */
const failedPauseMs = 10_000;

/** The same while it refuses our credential. */
const refusedPauseMs = 60_000;

/** As many failures as make the pause the longest one. */
const refusedFailures = 10;

/**
 * Runs rounds while it is switched on, never two at once. A failing cluster is tried a little less often; one that
 * refused our credential rarely, because wrong tries can lock the account for everybody. A cluster of which a part could
 * be read is there, and keeps its pace.
 */
export class ClusterLoop implements Disposable {
  readonly #options: ClusterLoopOptions;
  #running: Promise<void> | null = null;
  #startedMs = 0;
  #again: Promise<void> | null = null;
  #timer: Disposable | null = null;
  #on = false;
  #failures = 0;
  #refused = false;
  #notBeforeMs = 0;
  #disposed = false;

  constructor(options: ClusterLoopOptions) {
    this.#options = options;
  }

  /** Switching on reads at once, or after the loop's delay, unless a refused credential is still to be left alone. */
  setOn(on: boolean): void {
    if (this.#on === on || this.#disposed) return;
    this.#on = on;
    if (!on) this.#clearTimer();
    else if (this.#refused && this.#pauses()) this.#wait();
    else if (this.#running === null) this.#begin();
  }

  get isOn(): boolean {
    return this.#on;
  }

  /** Starts a round now, or one more right after the one that is under way; resolves when it ended. */
  runNow(): Promise<void> {
    if (this.#disposed) return Promise.resolve();
    this.#clearTimer();
    if (this.#running === null) return this.#start();
    this.#again ??= this.#running.then(() => {
      this.#again = null;
      return this.#disposed ? undefined : this.#start();
    });
    return this.#again;
  }

  /** Resolves when the round under way ended; starts one when there is none, unless a failure's pause is not over. */
  runIfDue(): Promise<void> {
    if (this.#running !== null) return this.#running;
    return this.#pauses() ? Promise.resolve() : this.runNow();
  }

  dispose(): void {
    this.#disposed = true;
    this.#clearTimer();
  }

  /** How long the round under way has been running, milliseconds; `null` when there is none. */
  get underWayMs(): number | null {
    return this.#running === null ? null : this.#options.clock.monotonicMs() - this.#startedMs;
  }

  #begin(): void {
    const { clock, delayMs } = this.#options;
    if (delayMs === 0) void this.runNow();
    else this.#timer = clock.setTimeout(() => void this.runNow(), delayMs);
  }

  #start(): Promise<void> {
    this.#clearTimer();
    this.#startedMs = this.#options.clock.monotonicMs();
    this.#running = this.#options.round().then((outcome) => {
      this.#running = null;
      this.#note(outcome);
      this.#wait();
    });
    return this.#running;
  }

  #note(outcome: RoundOutcome): void {
    const { clock, random } = this.#options;
    const intervalMs = this.#options.intervalMs();
    this.#refused = outcome === 'refused';
    this.#failures = outcome === 'good' || outcome === 'partial' ? 0 : this.#failures + 1;
    if (this.#refused) this.#failures = Math.max(refusedFailures, this.#failures);
    const maxMs = this.#refused ? refusedPauseMs : failedPauseMs;
    const pauseMs =
      this.#failures === 0
        ? intervalMs * (1 - jitter + 2 * jitter * random())
        : Math.max(intervalMs, backoffDelayMs(this.#failures, { baseMs: intervalMs, maxMs, random }));
    this.#notBeforeMs = clock.monotonicMs() + pauseMs;
  }

  /** Whether the pause after a failure is not over. */
  #pauses(): boolean {
    return this.#failures > 0 && this.#options.clock.monotonicMs() < this.#notBeforeMs;
  }

  #wait(): void {
    if (!this.#on || this.#disposed || this.#again !== null) return;
    const { clock } = this.#options;
    this.#clearTimer();
    const leftMs = Math.max(0, this.#notBeforeMs - clock.monotonicMs());
    this.#timer = clock.setTimeout(() => void this.runNow(), leftMs);
  }

  #clearTimer(): void {
    this.#timer?.dispose();
    this.#timer = null;
  }
}
