import type { Clock } from '../../base/clock.ts';
import type { ClusterEntry, FleetModel, ModelChange } from '../../domain/fleet/fleetModel.ts';
import { clusterStats } from '../../domain/summary/clusterStats.ts';
import { type ClusterRow, clusterRow } from './clusterRow.ts';

/** Caches the cluster rows of the Overview, and rebuilds only those that changed. */

/** Holds the rows of the Overview, and rebuilds only those of clusters that changed. */
export class ClusterRowCache {
  readonly #model: FleetModel;
  readonly #clock: Clock;
  readonly #rows = new Map<string, ClusterRow>();

  constructor(model: FleetModel, clock: Clock) {
    this.#model = model;
    this.#clock = clock;
  }

  /** Returns the rows of all clusters, most urgent first. */
  rows(): ClusterRow[] {
    const nowMs = this.#clock.now();
    return this.#model.clusters().flatMap((entry) => this.#row(entry, nowMs) ?? []);
  }

  /** Builds the outdated rows with their cells, one per step. */
  *prepare(): Iterable<void> {
    const nowMs = this.#clock.now();
    for (const entry of this.#model.clusters()) {
      const row = this.#row(entry, nowMs);
      // The getters cache their results.
      void [row?.cells, row?.menuTags];
      yield;
    }
  }

  invalidate({ changed, removed, contexts, connections, ticked }: ModelChange): void {
    // A removed record no longer identifies its cluster.
    if (ticked || removed.size > 0 || connections.size > 0) this.#rows.clear();
    for (const ids of [changed, contexts])
      for (const id of ids) {
        if (this.#rows.size === 0) return;
        this.#rows.delete(this.#model.clusterIdOf(id) ?? id);
      }
  }

  #row(entry: ClusterEntry, nowMs: number): ClusterRow | undefined {
    const model = this.#model;
    const cached = this.#rows.get(entry.id);
    if (cached !== undefined) return cached;
    const context = model.context(entry.id, nowMs);
    if (context === undefined) return undefined;
    const row = clusterRow(model, clusterStats(model, entry, context));
    this.#rows.set(entry.id, row);
    return row;
  }
}
