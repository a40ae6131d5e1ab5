import type { ClusterIndex } from './clusterIndex.ts';

/** Caches values that depend only on the indexed fields of a cluster's records, until one of those changes. */
export class RevisionCache<Value> {
  readonly #byIndex = new WeakMap<
    ClusterIndex,
    { readonly revision: number; readonly values: Map<string, Value> }
  >();

  /** Returns the cached value for a key, and computes it if there is none. */
  get(index: ClusterIndex, key: string, compute: () => Value): Value {
    const known = this.#byIndex.get(index);
    const values = known?.revision === index.revision ? known.values : new Map<string, Value>();
    if (values !== known?.values) this.#byIndex.set(index, { revision: index.revision, values });
    const value = values.get(key) ?? compute();
    values.set(key, value);
    return value;
  }
}
