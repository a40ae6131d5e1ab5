import type { ClusterIndex } from './clusterIndex.ts';

/** Caches values that depend on the indexed fields of a cluster's records, until one of those changes. */
export class RevisionCache<Value> {
  /**
   * Returns the cached value for a key, and computes it if there is none.
   *
   * @param isCurrent checks the inputs of a cached value that are not in the index.
   */
  get(index: ClusterIndex, key: string, compute: () => Value, isCurrent?: (value: Value) => boolean): Value {
    const cached = index.caches.get(this);
    // Only this cache writes its entry.
    const values = (cached?.revision === index.revision ? cached.values : new Map()) as Map<string, Value>;
    if (values !== cached?.values) index.caches.set(this, { revision: index.revision, values });
    const last = values.get(key);
    const value = last === undefined || isCurrent?.(last) === false ? compute() : last;
    values.set(key, value);
    return value;
  }
}
