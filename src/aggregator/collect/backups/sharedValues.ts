import { deepEqual } from '../../../base/deepEqual.ts';

/** The guests of a node usually fall into a few groups, such as those with and without a job. */
const maxRecentValues = 4;

/**
 * Shares one instance among equal values of a node's guests, which the same task has usually backed up. Unlike an
 * `Interner`, it needs no key, so a value that is unique costs only a few short comparisons.
 */
export class SharedValues<T> {
  readonly #recent = new Map<string | null, T[]>();

  /** Returns an equal value of a recent guest on this node, or else the value itself. It must be plain, immutable data. */
  share(node: string | null, value: T): T {
    const recent = this.#recent.get(node) ?? [];
    const known = recent.find((other) => deepEqual(other, value));
    if (known === undefined) this.#recent.set(node, [value, ...recent.slice(0, maxRecentValues - 1)]);
    return known ?? value;
  }
}
