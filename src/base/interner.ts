/** Shares one instance among equal values, which saves memory where thousands of records repeat a few of them. */
export class Interner<T> {
  readonly #values = new Map<string, T>();
  readonly #maxSize: number;

  /** @param maxSize the number of distinct values at which the cache is cleared. */
  constructor(maxSize = 5_000) {
    this.#maxSize = maxSize;
  }

  /** Returns the value that was stored for a key, and otherwise stores this one. Values must never be modified. */
  intern(key: string, value: T): T {
    const existing = this.#values.get(key);
    if (existing !== undefined) return existing;
    if (this.#values.size >= this.#maxSize) this.#values.clear();
    this.#values.set(key, value);
    return value;
  }
}

const texts = new Interner<string>();
const objects = new Interner<object>();

/** Returns the shared instance of a text. */
export function internText(text: string): string {
  return texts.intern(text, text);
}

/** Returns the shared instance of a small JSON value. */
export function internJson<T extends object>(value: T): T {
  return objects.intern(JSON.stringify(value), value) as T;
}
