import { deepEqual } from '../../base/deepEqual.ts';
import type { FleetRecord } from '../../contract/model/fleet.ts';
import { memberKinds } from '../model/judgement.ts';
import type { FleetModel, ModelChange } from './fleetModel.ts';

/** What of a record matters to somebody, as plain data. */
export type FieldsOf = (record: FleetRecord) => unknown;

/**
 * Tells changes that matter from those that every reading brings: load, times, texts of rows. It holds the records themselves, which
 * never change, so that taking note of a large fleet copies nothing.
 */
export class SeenRecords {
  readonly #model: FleetModel;
  readonly #fieldsOf: FieldsOf;
  /** By cluster, then by console id. */
  readonly #seen = new Map<string, Map<string, FleetRecord>>();

  constructor(model: FleetModel, fieldsOf: FieldsOf) {
    this.#model = model;
    this.#fieldsOf = fieldsOf;
  }

  /** Takes note of the records of a cluster, unless that was done before; {@link touched} keeps them up from then on. */
  note(clusterId: string): void {
    if (this.#seen.has(clusterId)) return;
    const seen = new Map<string, FleetRecord>();
    this.#seen.set(clusterId, seen);
    const { ids } = this.#model.index(clusterId);
    for (const id of [clusterId, ...memberKinds.flatMap((kind) => [...ids[kind]])]) this.#take(id, seen);
  }

  /** Clusters of which something changed that matters. One that was never taken note of is new as a whole. */
  touched({ changed, removed }: ModelChange): Set<string> {
    const clusters = new Set<string>();
    for (const id of removed) {
      const clusterId = clusterIdIn(id);
      if (this.#seen.get(clusterId)?.delete(id) === true) clusters.add(clusterId);
      this.#seen.delete(id);
    }
    for (const id of changed) {
      const clusterId = this.#model.clusterIdOf(id);
      if (clusterId === undefined) continue;
      const seen = this.#seen.get(clusterId);
      if (seen === undefined || this.#take(id, seen)) clusters.add(clusterId);
    }
    return clusters;
  }

  #take(id: string, seen: Map<string, FleetRecord>): boolean {
    const record = this.#model.record(id);
    const before = seen.get(id);
    if (record === undefined || record === before) return false;
    seen.set(id, record);
    return before === undefined || !deepEqual(this.#fieldsOf(before), this.#fieldsOf(record));
  }
}

/** Of a record that the model has no more. */
function clusterIdIn(id: string): string {
  return id.startsWith('cluster:') ? id : `cluster:${id.slice(id.indexOf(':') + 1, id.lastIndexOf('/'))}`;
}
