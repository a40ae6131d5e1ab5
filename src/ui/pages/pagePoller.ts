import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { toFleetError } from '../../client/clientError.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';

/** Polls the data of one page while it is visible. */

export interface PagePollerOptions<T> {
  readonly read: () => Promise<T>;
  /** Returns the delay until the next read while the page is visible. Called after each read. */
  readonly intervalMs: (value: T | null) => number;
  readonly onChange: () => void;
  readonly clock: Clock;
}

/** The retry delay until the first read succeeds. */
const retryMs = 5_000;

/** Polls data for one page while it is visible. The last result is kept when a read fails. */
export class PagePoller<T> implements Disposable {
  readonly #options: PagePollerOptions<T>;
  #value: T | null = null;
  #error: FleetError | null = null;
  #isVisible = false;
  #timer: Disposable | null = null;
  /** Incremented for each read, so that the result of a superseded read is discarded. */
  #generation = 0;

  constructor(options: PagePollerOptions<T>) {
    this.#options = options;
  }

  /** The result of the last successful read, or `null` before the first one. */
  get value(): T | null {
    return this.#value;
  }

  /** The error of the last read, or `null` if it succeeded or none has finished. */
  get error(): FleetError | null {
    return this.#error;
  }

  setVisible(isVisible: boolean): void {
    if (this.#isVisible === isVisible) return;
    this.#isVisible = isVisible;
    this.#timer?.dispose();
    if (isVisible) void this.readNow();
  }

  /** Stops polling and discards the result, because the query has changed. {@link setVisible} starts it again. */
  reset(): void {
    this.dispose();
    this.#value = null;
    this.#error = null;
  }

  /** Reads immediately if the page is visible. A hidden page reads when it is shown again. */
  refreshIfVisible(): void {
    if (this.#isVisible) void this.readNow();
  }

  /** @param discardValue clears the previous result, because the query has changed. */
  async readNow(discardValue = false): Promise<void> {
    const generation = ++this.#generation;
    this.#timer?.dispose();
    if (discardValue) this.#value = null;
    const { read, onChange, clock, intervalMs } = this.#options;
    const outcome = await read().then(
      (value) => ({ value, error: null }),
      (error: unknown) => ({ value: this.#value, error: toFleetError(error) }),
    );
    if (generation !== this.#generation) return;
    this.#value = outcome.value;
    this.#error = outcome.error;
    onChange();
    if (this.#isVisible)
      this.#timer = clock.setTimeout(
        () => void this.readNow(),
        this.#value === null ? Math.min(retryMs, intervalMs(null)) : intervalMs(this.#value),
      );
  }

  dispose(): void {
    this.#isVisible = false;
    this.#generation += 1;
    this.#timer?.dispose();
  }
}
