import type { Disposable } from './lifecycle.ts';

/** A subscription that can be switched on and off, typically while a view is visible. */
export class ToggledSubscription implements Disposable {
  readonly #subscribe: () => Disposable;
  #subscription: Disposable | null = null;
  #disposed = false;

  /** @param subscribe starts the subscription and returns the handle that ends it. */
  constructor(subscribe: () => Disposable) {
    this.#subscribe = subscribe;
  }

  set(isNeeded: boolean): void {
    if (isNeeded && this.#subscription === null && !this.#disposed) this.#subscription = this.#subscribe();
    if (!isNeeded) this.#release();
  }

  dispose(): void {
    this.#disposed = true;
    this.#release();
  }

  #release(): void {
    this.#subscription?.dispose();
    this.#subscription = null;
  }
}
