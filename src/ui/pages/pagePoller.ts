import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { toFleetError } from '../../client/clientError.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';

export interface PagePollerOptions<T> {
  readonly read: () => Promise<T>;
  /** Pause from one reading to the next while the page is seen, milliseconds; asked after each. */
  readonly everyMs: (value: T | null) => number;
  readonly changed: () => void;
  readonly clock: Clock;
}

/** How soon something is asked again of which nothing is known yet, milliseconds. */
const retryMs = 5_000;

/** Polls data for one page while it is visible. The last result is kept when a read fails. */
export class PagePoller<T> implements Disposable {
  readonly #options: PagePollerOptions<T>;
  #value: T | null = null;
  #error: FleetError | null = null;
  #isVisible = false;
  #next: Disposable | null = null;
  /** Names the newest reading; an older one that ends later is dropped. */
  #turn = 0;

  constructor(options: PagePollerOptions<T>) {
    this.#options = options;
  }

  /** As it was read last; `null` before that. */
  get value(): T | null {
    return this.#value;
  }

  /** Why the last reading failed; `null` when it did not, and before the first. */
  get error(): FleetError | null {
    return this.#error;
  }

  setVisible(isVisible: boolean): void {
    if (this.#isVisible === isVisible) return;
    this.#isVisible = isVisible;
    this.#next?.dispose();
    if (isVisible) void this.readNow();
  }

  /** Reads at once what somebody looks at; a page that nobody sees reads when it is shown again. */
  renew(): void {
    if (this.#isVisible) void this.readNow();
  }

  /** @param isOther whether something else is read from now on, so that what was read says nothing of it. */
  async readNow(isOther = false): Promise<void> {
    const turn = ++this.#turn;
    this.#next?.dispose();
    if (isOther) this.#value = null;
    const { read, changed, clock, everyMs } = this.#options;
    const outcome = await read().then(
      (value) => ({ value, error: null }),
      (error: unknown) => ({ value: this.#value, error: toFleetError(error) }),
    );
    if (turn !== this.#turn) return;
    this.#value = outcome.value;
    this.#error = outcome.error;
    changed();
    if (this.#isVisible)
      this.#next = clock.setTimeout(
        () => void this.readNow(),
        this.#value === null ? Math.min(retryMs, everyMs(null)) : everyMs(this.#value),
      );
  }

  dispose(): void {
    this.#isVisible = false;
    this.#turn += 1;
    this.#next?.dispose();
  }
}
