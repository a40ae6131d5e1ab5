import type { ClusterIndex } from './clusterIndex.ts';

/** Caches values that depend only on the indexed fields of a cluster's records, until one of those changes. */
export class RevisionCache<Value> {
  /** Returns the cached value for a key, and computes it if there is none. */
  get(index: ClusterIndex, key: string, compute: () => Value): Value {
    const cached = index.caches.get(this);
    // Only this cache writes its entry.
    const values = (cached?.revision === index.revision ? cached.values : new Map()) as Map<string, Value>;
    if (values !== cached?.values) index.caches.set(this, { revision: index.revision, values });
    const value = values.get(key) ?? compute();
    values.set(key, value);
    return value;
  }
}
