import { type FleetSnapshot, fleetSnapshotSchema } from '../../contract/model/fleet.ts';
import { fleetListNames } from '../../contract/model/fleetLists.ts';
import { toWire } from '../../contract/wireNames.ts';

/** Serializes a fleet snapshot to JSON in chunks. */

/** The number of records per chunk, about 100 kB. Other requests can run between chunks. */
const recordsPerChunk = 200;

/** Lazily yields the JSON of a fleet snapshot in chunks. */
export function* serializeSnapshot({
  clusters,
  nodes,
  groups,
  rules,
  resources,
  storages,
  guests,
  ...header
}: FleetSnapshot): Generator<string, void> {
  const lists = { clusters, nodes, groups, rules, resources, storages, guests };
  let text = JSON.stringify(header).slice(0, -1);
  for (const name of fleetListNames) {
    const list: readonly unknown[] = lists[name];
    text += `,"${name}":[`;
    for (let at = 0; at < list.length; at += recordsPerChunk) {
      if (at > 0) text += ',';
      const records = toWire(fleetSnapshotSchema.shape[name], list.slice(at, at + recordsPerChunk));
      yield text + JSON.stringify(records).slice(1, -1);
      text = '';
    }
    text += ']';
  }
  yield `${text}}`;
}
