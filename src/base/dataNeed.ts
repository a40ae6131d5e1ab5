import type { Disposable } from './lifecycle.ts';

/** A subscription that can be switched on and off, typically while a view is visible. */
export class DataNeed implements Disposable {
  readonly #take: () => Disposable;
  #held: Disposable | null = null;
  #disposed = false;

  /** @param take starts the subscription and returns the handle that ends it. */
  constructor(take: () => Disposable) {
    this.#take = take;
  }

  set(isNeeded: boolean): void {
    if (isNeeded && this.#held === null && !this.#disposed) this.#held = this.#take();
    if (!isNeeded) this.#release();
  }

  dispose(): void {
    this.#disposed = true;
    this.#release();
  }

  #release(): void {
    this.#held?.dispose();
    this.#held = null;
  }
}
