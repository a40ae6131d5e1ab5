import type { Clock } from '../../base/clock.ts';
import { type Disposable, toDisposable } from '../../base/lifecycle.ts';

export interface PollerOptions {
  readonly clock: Clock;
  /** Reads once; never rejects. */
  readonly read: () => Promise<void>;
  /** Pause until the next reading, milliseconds. */
  readonly pauseMs: (isWatched: boolean) => number;
}

/** Repeats a read from its first use on, more often while a view shows the result. */
export class Poller implements Disposable {
  readonly #options: PollerOptions;
  #watchers = 0;
  #timer: Disposable | null = null;
  #reading: Promise<void> | null = null;
  #next: Promise<void> | null = null;
  #isDisposed = false;

  constructor(options: PollerOptions) {
    this.#options = options;
  }

  get isWatched(): boolean {
    return this.#watchers > 0;
  }

  get isDisposed(): boolean {
    return this.#isDisposed;
  }

  /** The reading that goes on now. */
  get underWay(): Promise<void> | null {
    return this.#reading;
  }

  /** Held while something of it is on screen. */
  watch(): Disposable {
    this.#watchers += 1;
    if (this.#watchers === 1) void this.#read();
    return toDisposable(() => {
      this.#watchers -= 1;
    });
  }

  /**
   * Reads now. A reading under way may have asked before the change that somebody wants to see, so another follows it, shared
   * by all who ask meanwhile.
   */
  refresh(): Promise<void> {
    if (this.#reading === null) return this.#read();
    this.#next ??= this.#reading.then(() => {
      this.#next = null;
      return this.#read();
    });
    return this.#next;
  }

  #read(): Promise<void> {
    this.#timer?.dispose();
    this.#reading ??= this.#options.read().finally(() => {
      this.#reading = null;
      this.schedule();
    });
    return this.#reading;
  }

  /** Sets the pause anew, after something that changes it. */
  schedule(): void {
    if (this.#isDisposed) return;
    const { clock, pauseMs } = this.#options;
    this.#timer?.dispose();
    this.#timer = clock.setTimeout(() => void this.#read(), pauseMs(this.isWatched));
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#timer?.dispose();
  }
}
