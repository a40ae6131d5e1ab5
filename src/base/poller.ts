import type { Clock } from './clock.ts';
import type { Disposable } from './lifecycle.ts';

/** Runs one poll at a time, either on demand or, once started, whenever the next one is due. */
export class Poller implements Disposable {
  readonly #clock: Clock;
  readonly #poll: () => Promise<number>;
  #dueAtMs = Number.NEGATIVE_INFINITY;
  #inFlight: Promise<void> | null = null;
  #queued: Promise<void> | null = null;
  #timer: Disposable | null = null;
  #isStarted = false;
  #isDisposed = false;

  /** @param poll runs one poll and resolves to the delay until the next one, in milliseconds. It must not reject. */
  constructor(clock: Clock, poll: () => Promise<number>) {
    this.#clock = clock;
    this.#poll = poll;
  }

  get isStarted(): boolean {
    return this.#isStarted;
  }

  get isDisposed(): boolean {
    return this.#isDisposed;
  }

  /** The poll that is in progress, if any. */
  get inFlight(): Promise<void> | null {
    return this.#inFlight;
  }

  /**
   * Starts polling on a timer. A poll that is already due starts immediately.
   *
   * @param delayMs replaces the time until the next poll, unless one is in progress.
   */
  start(delayMs?: number): void {
    if (this.#isDisposed) return;
    this.#isStarted = true;
    if (delayMs !== undefined) this.#dueAtMs = this.#clock.monotonicMs() + delayMs;
    void this.pollIfDue();
    this.#schedule();
  }

  /** Stops the timer. A poll in progress finishes, and polls on demand still work. */
  stop(): void {
    this.#isStarted = false;
    this.#clearTimer();
  }

  /** Joins the poll in progress, or starts one if it is due. */
  pollIfDue(): Promise<void> {
    return this.#inFlight ?? (this.#clock.monotonicMs() < this.#dueAtMs ? Promise.resolve() : this.#run());
  }

  /**
   * Polls immediately. A poll in progress may have started before the change that the caller wants to see, so
   * another one is queued after it and shared by all callers in the meantime.
   */
  pollNow(): Promise<void> {
    if (this.#inFlight === null) return this.#run();
    this.#queued ??= this.#inFlight.then(() => {
      this.#queued = null;
      return this.#run();
    });
    return this.#queued;
  }

  dispose(): void {
    this.#isDisposed = true;
    this.stop();
  }

  #run(): Promise<void> {
    if (this.#isDisposed) return Promise.resolve();
    this.#clearTimer();
    this.#inFlight ??= this.#poll()
      .then((delayMs) => {
        this.#dueAtMs = this.#clock.monotonicMs() + delayMs;
      })
      .finally(() => {
        this.#inFlight = null;
        this.#schedule();
      });
    return this.#inFlight;
  }

  #schedule(): void {
    this.#clearTimer();
    if (!this.#isStarted || this.#inFlight !== null || this.#queued !== null) return;
    const remainingMs = Math.max(0, this.#dueAtMs - this.#clock.monotonicMs());
    this.#timer = this.#clock.setTimeout(() => void this.#run(), remainingMs);
  }

  #clearTimer(): void {
    this.#timer?.dispose();
    this.#timer = null;
  }
}
