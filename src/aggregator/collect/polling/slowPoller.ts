import type { Clock } from '../../../base/clock.ts';
import { Poller } from '../../../base/poller.ts';

/** Polls a value that rarely changes, at long intervals. */

export interface SlowPollerOptions<T> {
  /** Reads the value. Returns `null` if the response is malformed. */
  readonly read: () => Promise<T | null>;
  /** Returns the interval until the next read, given the value. */
  readonly intervalMs: (value: T) => number;
  readonly clock: Clock;
}

/** The delay after a failure. */
const retryMs = 60_000;

/** Polls cluster data that rarely changes, at long intervals and only while the cluster is being polled. */
export class SlowPoller<T> {
  readonly #options: SlowPollerOptions<T>;
  #value: T | null = null;
  readonly #poller: Poller;

  constructor(options: SlowPollerOptions<T>) {
    this.#options = options;
    this.#poller = new Poller(options.clock, () => this.#read());
  }

  /** The last value, or `null` before the first successful read. */
  get value(): T | null {
    return this.#value;
  }

  /** Reads the value if it is due. Never rejects. On failure, the previous value is kept. */
  readIfDue(): Promise<void> {
    return this.#poller.pollIfDue();
  }

  readNow(): Promise<void> {
    return this.#poller.inFlight ?? this.#poller.pollNow();
  }

  async #read(): Promise<number> {
    const { read, intervalMs } = this.#options;
    let value: T | null = null;
    try {
      value = await read();
    } catch {
      // This data is supplementary. The polling rounds report an unreachable cluster.
    }
    if (value === null) return retryMs;
    this.#value = value;
    return intervalMs(value);
  }
}
