const shardCount = 16;

/**
 * A map with fleet ids as keys, for all records of a fleet. It is split by cluster, because a `Map` with 100,000
 * entries blocks the event loop for tens of milliseconds when it grows. It does not keep the order of insertion.
 */
export class FleetIdMap<Value> {
  readonly #shards = Array.from({ length: shardCount }, () => new Map<string, Value>());

  get(id: string): Value | undefined {
    return this.#shardOf(id).get(id);
  }

  has(id: string): boolean {
    return this.#shardOf(id).has(id);
  }

  set(id: string, value: Value): void {
    this.#shardOf(id).set(id, value);
  }

  delete(id: string): void {
    this.#shardOf(id).delete(id);
  }

  clear(): void {
    for (const shard of this.#shards) shard.clear();
  }

  /** Entries may be deleted during the iteration. */
  *[Symbol.iterator](): Iterator<[string, Value]> {
    for (const shard of this.#shards) yield* shard;
  }

  /** Selects by the last character of the cluster's key, so that the shards do not all grow at the same time. */
  #shardOf(id: string): Map<string, Value> {
    const character = id.charCodeAt(id.indexOf('/') - 1) || 0;
    return this.#shards[character % shardCount] as Map<string, Value>;
  }
}
