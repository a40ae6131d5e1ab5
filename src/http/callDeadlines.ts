import { type Clock, systemClock } from '../base/clock.ts';
import type { Disposable } from '../base/lifecycle.ts';

/** Request timeouts that tolerate event loop stalls. */

/** Interval between checks for event loop stalls, in milliseconds. */
const checkIntervalMs = 100;

/** A check delayed by more than this many milliseconds is a stall. Smaller delays are normal in a busy process. */
const stallThresholdMs = 50;

/** Minimum time to read a pending response after a stall, in milliseconds. */
const catchUpMs = 250;

export interface CallDeadline extends Disposable {
  /** Aborts when the deadline passes. */
  readonly signal: AbortSignal;
}

/**
 * Request deadlines that exclude event loop stalls. The response may already be in the socket, and reading it late is
 * not the server's fault. A deadline is extended by at most its own length, so it still expires in a process that
 * stalls repeatedly.
 */
export class CallDeadlines {
  readonly #clock: Clock;
  /** Number of open deadlines. This is a counter rather than a Set to save memory; `SingleFlight` explains why. */
  #openCount = 0;
  #stallTimer: Disposable | null = null;
  #checkedAtMs = 0;
  #stalledMs = 0;

  constructor(clock: Clock = systemClock) {
    this.#clock = clock;
  }

  /** Starts a deadline. The caller must dispose it when the call ends. */
  start(limitMs: number): CallDeadline {
    const controller = new AbortController();
    if (this.#stallTimer === null) this.#scheduleStallCheck();
    const startedMs = this.#clock.monotonicMs();
    const stalledBeforeMs = this.#totalStalledMs();
    let hardDeadlineMs: number | null = null;
    let compensatedMs = 0;
    const check = (): void => {
      const nowMs = this.#clock.monotonicMs();
      hardDeadlineMs ??= nowMs + Math.max(limitMs, catchUpMs);
      const stalledMs = this.#totalStalledMs() - stalledBeforeMs;
      if (stalledMs <= compensatedMs || nowMs >= hardDeadlineMs) {
        controller.abort();
        return;
      }
      compensatedMs = stalledMs;
      const remainingMs = limitMs + stalledMs - (nowMs - startedMs);
      timer = this.#clock.setTimeout(
        check,
        Math.min(Math.max(remainingMs, catchUpMs), hardDeadlineMs - nowMs),
      );
    };
    let timer = this.#clock.setTimeout(check, limitMs);
    let isOpen = true;
    this.#openCount += 1;
    return {
      signal: controller.signal,
      dispose: () => {
        timer.dispose();
        if (isOpen) this.#openCount -= 1;
        isOpen = false;
        if (this.#openCount > 0) return;
        this.#stallTimer?.dispose();
        this.#stallTimer = null;
      },
    };
  }

  #scheduleStallCheck(): void {
    this.#checkedAtMs = this.#clock.monotonicMs();
    this.#stallTimer = this.#clock.setTimeout(() => {
      this.#stalledMs = this.#totalStalledMs();
      this.#scheduleStallCheck();
    }, checkIntervalMs);
  }

  /** Returns the total stall time, including a stall that may have just ended. */
  #totalStalledMs(): number {
    const lateMs = this.#clock.monotonicMs() - this.#checkedAtMs - checkIntervalMs;
    return this.#stalledMs + (lateMs > stallThresholdMs ? lateMs : 0);
  }
}
