import type { Clock } from '../../base/clock.ts';

export interface SlowPollerOptions<T> {
  /** Reads it; `null` when the answer could not be understood. */
  readonly read: () => Promise<T | null>;
  /** Pause after a reading, milliseconds, by what was read. */
  readonly everyMs: (value: T) => number;
  readonly clock: Clock;
}

/** Pause after a failure, milliseconds. */
const retryMs = 60_000;

/** Polls cluster data that rarely changes, at long intervals and only while the cluster is being polled. */
export class SlowPoller<T> {
  readonly #options: SlowPollerOptions<T>;
  #value: T | null = null;
  #nextMs = Number.NEGATIVE_INFINITY;
  #running: Promise<void> | null = null;

  constructor(options: SlowPollerOptions<T>) {
    this.#options = options;
  }

  /** As it was last read; `null` before that. */
  get value(): T | null {
    return this.#value;
  }

  /** Reads it if that is due. Resolves when it was read or failed; what was known then stands. */
  readIfDue(): Promise<void> {
    if (this.#running !== null) return this.#running;
    if (this.#options.clock.monotonicMs() < this.#nextMs) return Promise.resolve();
    this.#running = this.#read().finally(() => {
      this.#running = null;
    });
    return this.#running;
  }

  readNow(): Promise<void> {
    this.#nextMs = Number.NEGATIVE_INFINITY;
    return this.readIfDue();
  }

  async #read(): Promise<void> {
    const { read, everyMs, clock } = this.#options;
    let value: T | null = null;
    try {
      value = await read();
    } catch {
      // It only adds to the picture; a cluster that cannot be read says so itself.
    }
    this.#nextMs = clock.monotonicMs() + (value === null ? retryMs : everyMs(value));
    if (value !== null) this.#value = value;
  }
}
