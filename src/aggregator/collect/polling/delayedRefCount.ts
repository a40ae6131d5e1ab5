import type { Clock } from '../../../base/clock.ts';
import { type Disposable, toDisposable } from '../../../base/lifecycle.ts';

/** A reference count with a delayed release, which keeps polling active between clients. */

/** The delay between the last release and deactivation, so that a page reload does not stop and restart polling. */
const releaseDelayMs = 10_000;

/** A reference count that becomes inactive a short time after its last release. */
export class DelayedRefCount implements Disposable {
  readonly #clock: Clock;
  readonly #setActive: (isActive: boolean) => void;
  #count = 0;
  #releaseTimer: Disposable | null = null;
  #disposed = false;

  constructor(clock: Clock, setActive: (isActive: boolean) => void) {
    this.#clock = clock;
    this.#setActive = setActive;
  }

  acquire(): Disposable {
    this.#count += 1;
    this.#releaseTimer?.dispose();
    this.#releaseTimer = null;
    if (!this.#disposed) this.#setActive(true);
    return toDisposable(() => {
      this.#count -= 1;
      if (this.#count > 0 || this.#disposed) return;
      this.#releaseTimer = this.#clock.setTimeout(() => this.#setActive(false), releaseDelayMs);
    });
  }

  dispose(): void {
    this.#disposed = true;
    this.#releaseTimer?.dispose();
  }
}
