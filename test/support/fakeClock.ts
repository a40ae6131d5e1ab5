import type { Clock } from '../../src/base/clock.ts';
import type { Disposable } from '../../src/base/lifecycle.ts';

interface Timer {
  readonly at: number;
  readonly order: number;
  readonly callback: () => void;
}

/**
 * A clock that advances only when a test moves it. Timers fire in time order, and in creation order if they are due
 * together.
 */
export class FakeClock implements Clock {
  #nowMs: number;
  #order = 0;
  readonly #timers = new Set<Timer>();
  #wallClockOffsetMs = 0;

  constructor(nowMs = Date.UTC(2026, 0, 1)) {
    this.#nowMs = nowMs;
  }

  now(): number {
    return this.#nowMs + this.#wallClockOffsetMs;
  }

  monotonicMs(): number {
    return this.#nowMs;
  }

  /** Shifts the wall clock forward or back, without any time passing. */
  shiftWallClock(deltaMs: number): void {
    this.#wallClockOffsetMs += deltaMs;
  }

  /** Advances time without firing timers, as if the machine were suspended. */
  sleep(durationMs: number): void {
    this.#nowMs += durationMs;
  }

  setTimeout(callback: () => void, delayMs: number): Disposable {
    const timer: Timer = { at: this.#nowMs + Math.max(0, delayMs), order: this.#order++, callback };
    this.#timers.add(timer);
    return { dispose: () => this.#timers.delete(timer) };
  }

  get pendingTimers(): number {
    return this.#timers.size;
  }

  /** Moves time forward, firing due timers and letting promise callbacks run after each of them. */
  async advance(deltaMs: number): Promise<void> {
    // Pending promise callbacks may be about to set a timer.
    await settle();
    const target = this.#nowMs + deltaMs;
    for (;;) {
      const next = [...this.#timers]
        .filter((timer) => timer.at <= target)
        .sort((a, b) => a.at - b.at || a.order - b.order)[0];
      if (next === undefined) break;
      this.#timers.delete(next);
      this.#nowMs = Math.max(this.#nowMs, next.at);
      next.callback();
      await settle();
    }
    this.#nowMs = target;
    await settle();
  }
}

/** Runs all pending promise callbacks, including those that they schedule. */
export function settle(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve);
  });
}
