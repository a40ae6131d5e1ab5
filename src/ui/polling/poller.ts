import type { Clock } from '../../base/clock.ts';
import { type Disposable, toDisposable } from '../../base/lifecycle.ts';

export interface PollerOptions {
  readonly clock: Clock;
  /** Performs one read. Must not reject. */
  readonly read: () => Promise<void>;
  /** Returns the delay until the next read. */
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

  /** The read that is in progress, if any. */
  get underWay(): Promise<void> | null {
    return this.#reading;
  }

  /** Marks the data as visible until the result is disposed. */
  watch(): Disposable {
    this.#watchers += 1;
    if (this.#watchers === 1) void this.#read();
    return toDisposable(() => {
      this.#watchers -= 1;
    });
  }

  /**
   * Reads immediately. A read in progress may have started before the change that the caller wants to see, so a
   * second read is queued after it and shared by all callers in the meantime.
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

  /** Restarts the timer. Call this when the interval may have changed. */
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
