import type { Usage } from '../../domain/fleet/clusterCapacity.ts';
import type { FleetModel, ModelChange } from '../../domain/fleet/fleetModel.ts';
import { memoryAllocation } from '../../domain/fleet/memoryHeadroom.ts';

/** Caches each cluster's memory allocation, which is a sum over all of its guests. */
export class AllocationCache {
  readonly #model: FleetModel;
  readonly #byCluster = new Map<string, { readonly revision: number; readonly value: Usage | null }>();

  constructor(model: FleetModel) {
    this.#model = model;
  }

  get(clusterId: string): Usage | null {
    // `invalidate` cannot find the cluster of a removed record, so also compare the index revision.
    const { revision } = this.#model.index(clusterId);
    const cached = this.#byCluster.get(clusterId);
    if (cached?.revision === revision) return cached.value;
    const value = memoryAllocation(this.#model, clusterId);
    this.#byCluster.set(clusterId, { revision, value });
    return value;
  }

  invalidate({ changed, removed, contexts }: ModelChange): void {
    for (const ids of [changed, removed, contexts])
      for (const id of ids) this.#byCluster.delete(this.#model.clusterIdOf(id) ?? '');
  }
}
