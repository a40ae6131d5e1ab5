import type { Clock } from '../../base/clock.ts';
import { type Disposable, toDisposable } from '../../base/lifecycle.ts';

/** How long it stays active after the last release, so that a page reload does not stop and restart everything. */
const lingerMs = 10_000;

/** A reference count that becomes inactive a short time after its last release. */
export class DelayedRefCount implements Disposable {
  readonly #clock: Clock;
  readonly #set: (on: boolean) => void;
  #holders = 0;
  #linger: Disposable | null = null;
  #disposed = false;

  constructor(clock: Clock, set: (on: boolean) => void) {
    this.#clock = clock;
    this.#set = set;
  }

  hold(): Disposable {
    this.#holders += 1;
    this.#linger?.dispose();
    this.#linger = null;
    if (!this.#disposed) this.#set(true);
    return toDisposable(() => {
      this.#holders -= 1;
      if (this.#holders > 0 || this.#disposed) return;
      this.#linger = this.#clock.setTimeout(() => this.#set(false), lingerMs);
    });
  }

  dispose(): void {
    this.#disposed = true;
    this.#linger?.dispose();
  }
}
