import { deepEqual } from '../../base/deepEqual.ts';
import type { FleetRecord } from '../../contract/model/fleet.ts';
import { memberKinds } from '../model/health.ts';
import { differsOnlyInLoad } from '../model/indexedFields.ts';
import type { FleetModel, ModelChange } from './fleetModel.ts';

/** Detects changes to selected fields of records, ignoring those that change with every poll. */

/** Extracts the relevant fields of a record as plain data. */
export type FieldSelector = (record: FleetRecord) => unknown;

/**
 * Detects changes to the relevant fields of records, ignoring those that change with every poll, such as load and
 * timestamps. It keeps references to the immutable records, so tracking a large fleet copies nothing.
 */
export class RecordChangeDetector {
  readonly #model: FleetModel;
  readonly #fieldsOf: FieldSelector;
  /** The last seen version of each record, by cluster id and fleet id. */
  readonly #seen = new Map<string, Map<string, FleetRecord>>();

  constructor(model: FleetModel, fieldsOf: FieldSelector) {
    this.#model = model;
    this.#fieldsOf = fieldsOf;
  }

  /**
   * Starts tracking the records of a cluster, unless it is already tracked. {@link changedClusters} keeps them up to
   * date.
   */
  track(clusterId: string): void {
    if (this.#seen.has(clusterId)) return;
    const seen = new Map<string, FleetRecord>();
    this.#seen.set(clusterId, seen);
    const { ids } = this.#model.index(clusterId);
    for (const id of [clusterId, ...memberKinds.flatMap((kind) => [...ids[kind]])]) this.#update(id, seen);
  }

  /** Returns the clusters with a relevant change. For a cluster that is not tracked yet, every change is relevant. */
  changedClusters({ changed, removed }: ModelChange): Set<string> {
    const clusters = new Set<string>();
    for (const id of removed) {
      const clusterId = clusterIdOfRemoved(id);
      if (this.#seen.get(clusterId)?.delete(id) === true) clusters.add(clusterId);
      this.#seen.delete(id);
    }
    for (const id of changed) {
      const clusterId = this.#model.clusterIdOf(id);
      if (clusterId === undefined) continue;
      const seen = this.#seen.get(clusterId);
      if (seen === undefined || this.#update(id, seen)) clusters.add(clusterId);
    }
    return clusters;
  }

  #update(id: string, seen: Map<string, FleetRecord>): boolean {
    const record = this.#model.record(id);
    const before = seen.get(id);
    if (record === undefined || record === before) return false;
    seen.set(id, record);
    if (differsOnlyInLoad(before, record)) return false;
    return before === undefined || !deepEqual(this.#fieldsOf(before), this.#fieldsOf(record));
  }
}

/** Derives the cluster id from the id of a record that is no longer in the model. */
function clusterIdOfRemoved(id: string): string {
  return id.startsWith('cluster:') ? id : `cluster:${id.slice(id.indexOf(':') + 1, id.lastIndexOf('/'))}`;
}
