import { deepEqual } from '../../../base/deepEqual.ts';
import { emptyRecords, type FleetRecords } from '../../../contract/model/fleet.ts';
import { type FleetListName, fleetListNames } from '../../../contract/model/fleetLists.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';

/** Computes the difference between two sets of fleet records. */

/** The changes that turn `before` into `after`. */
export interface RecordsDiff {
  readonly upserted: FleetRecords;
  readonly removed: string[];
}

/** Compares two sets of records by ID. Returns `null` if they are equal. */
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
  const current: readonly FleetRecords[List][number][] = after[name];
  if (old === current) return;
  const target: FleetRecords[List][number][] = upserted[name];
  // Records rarely move, so compare by position first. Look up by ID only after the first mismatch.
  let index = 0;
  for (; index < current.length; index += 1) {
    const record = current[index];
    if (record === old[index]) continue;
    if (record === undefined || record.id !== old[index]?.id) break;
    if (!deepEqual(old[index], record)) target.push(record);
  }
  const known = new Map(old.slice(index).map((record) => [record.id, record]));
  for (const record of current.slice(index)) {
    const counterpart = known.get(record.id);
    known.delete(record.id);
    if (counterpart === undefined || !deepEqual(counterpart, record)) target.push(record);
  }
  removed.push(...known.keys());
}

/** Returns the previous object if the new record is equal, so that diffing costs only as much as what changed. */
export function reuseIfEqual<T>(known: T | undefined, record: T): T {
  return known !== undefined && deepEqual(known, record) ? known : record;
}

type NamedGuest = Pick<Guest, 'vmid' | 'name'>;

/** Whether two lists have the same VMIDs and names in the same order. */
export function haveSameNames(before: readonly NamedGuest[], current: readonly NamedGuest[]): boolean {
  return (
    before === current ||
    (before.length === current.length &&
      before.every(
        (row, index) =>
          row === current[index] || (row.vmid === current[index]?.vmid && row.name === current[index].name),
      ))
  );
}
