import { deepEqual } from '../../base/deepEqual.ts';
import { emptyRecords, type FleetRecords } from '../../contract/model/fleet.ts';
import { type FleetListName, fleetListNames } from '../../contract/model/fleetLists.ts';
import type { Guest } from '../../contract/model/guest.ts';

/** What has to be sent so that a reader of `before` knows `after`. */
export interface RecordsDiff {
  readonly upserted: FleetRecords;
  readonly removed: string[];
}

/** Compares two pictures by record id; `null` when they are equal. */
export function diffRecords(before: FleetRecords, after: FleetRecords): RecordsDiff | null {
  const upserted = emptyRecords();
  const removed: string[] = [];
  for (const name of fleetListNames) diffList(name, before, after, upserted, removed);
  const changed = removed.length > 0 || fleetListNames.some((name) => upserted[name].length > 0);
  return changed ? { upserted, removed } : null;
}

function diffList<List extends FleetListName>(
  name: List,
  before: FleetRecords,
  after: FleetRecords,
  upserted: FleetRecords,
  removed: string[],
): void {
  const old: readonly FleetRecords[List][number][] = before[name];
  const now: readonly FleetRecords[List][number][] = after[name];
  if (old === now) return;
  // Most records are the same objects in the same places, see `keepEqual`; only the others are looked up.
  const known = new Map(
    old.filter((record, index) => record !== now[index]).map((record) => [record.id, record]),
  );
  const target: FleetRecords[List][number][] = upserted[name];
  for (const record of now.filter((candidate, index) => candidate !== old[index])) {
    const counterpart = known.get(record.id);
    known.delete(record.id);
    if (counterpart === undefined || !deepEqual(counterpart, record)) target.push(record);
  }
  removed.push(...known.keys());
}

/** The record as it was known when the new one tells the same, so that a picture costs what changed in it. */
export function keepEqual<T>(known: T | undefined, record: T): T {
  return known !== undefined && deepEqual(known, record) ? known : record;
}

type Named = Pick<Guest, 'vmid' | 'name'>;

/** Whether two lists have the same guests under the same names, in the same order. */
export function haveSameNames(before: readonly Named[], now: readonly Named[]): boolean {
  return (
    before === now ||
    (before.length === now.length &&
      before.every(
        (row, index) => row === now[index] || (row.vmid === now[index]?.vmid && row.name === now[index].name),
      ))
  );
}
