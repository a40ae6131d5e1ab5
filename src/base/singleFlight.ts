/**
 * Shares one running call between all callers that use the same key. Keys are never removed, so there should be few
 * of them.
 */
export class SingleFlight<T> {
  /**
   * Keys are not deleted, because deleting makes a Map rehash, and V8 retains the contents of the old table for a
   * long time.
   */
  readonly #running = new Map<string, Promise<T> | null>();

  run(key: string, load: () => Promise<T>): Promise<T> {
    const running = this.#running.get(key) ?? null;
    if (running !== null) return running;
    const started = load().finally(() => this.#running.set(key, null));
    this.#running.set(key, started);
    return started;
  }
}
