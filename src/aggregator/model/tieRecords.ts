import { deepEqual } from '../../base/deepEqual.ts';
import type { FailedReplication } from '../../contract/model/failedReplication.ts';
import type { Guest } from '../../contract/model/guest.ts';
import type { GuestTies, NodeStorage } from '../../contract/model/guestTies.ts';
import type { PveStorageRow } from '../../pve/clusterResources.ts';
import type { ConfiguredTies } from '../../pve/guestTies.ts';

/** A guest's configuration as it was read last. */
export interface TieReading {
  readonly value: ConfiguredTies;
  readonly readAtMs: number;
}

/** What was read beside the rounds. */
export interface KnownTies {
  /** By VMID; a guest that is not there was not read. */
  readonly readings: ReadonlyMap<number, TieReading>;
  /** Nodes that replication copies to, by VMID; `null` when the jobs were not read. */
  readonly replicas: ReadonlyMap<number, readonly string[]> | null;
  /** Replication jobs that fail; `null` when nobody reported how they go. */
  readonly failed?: readonly FailedReplication[] | null;
}

export const noTiesKnown: KnownTies = { readings: new Map(), replicas: null };

/** The storages of every node by its name; `null` when no storage is reported, which is what a credential without rights sees. */
export function storagesByNode(
  rows: readonly PveStorageRow[] | null,
): ReadonlyMap<string, NodeStorage[]> | null {
  if (rows === null || rows.length === 0) return null;
  const byNode = new Map<string, Map<string, NodeStorage>>();
  for (const { node, storage, shared, status, type } of rows) {
    const own = byNode.get(node) ?? new Map<string, NodeStorage>();
    byNode.set(node, own);
    // Only "available" is a promise; the other word is used both for a storage that is off and for a silent node.
    const available = status === 'available' ? true : null;
    own.set(storage, { name: storage, shared, available, type: shared === true ? null : type });
  }
  return new Map(
    [...byNode].map(([node, own]) => [
      node,
      [...own.values()].sort((a, b) => (a.name < b.name ? -1 : a.name > b.name ? 1 : 0)),
    ]),
  );
}

const sharedByRows = new WeakMap<readonly PveStorageRow[], ReadonlyMap<string, boolean | null>>();
const noneShared: ReadonlyMap<string, boolean | null> = new Map();

/** Whether each storage is shared; `false` as soon as one row says so. The same for the same rows. */
export function sharedStorages(rows: readonly PveStorageRow[] | null): ReadonlyMap<string, boolean | null> {
  if (rows === null) return noneShared;
  const known = sharedByRows.get(rows);
  if (known !== undefined) return known;
  const shared = sharedOf(rows);
  sharedByRows.set(rows, shared);
  return shared;
}

function sharedOf(rows: readonly PveStorageRow[]): Map<string, boolean | null> {
  const shared = new Map<string, boolean | null>();
  for (const row of rows) {
    const known = shared.get(row.storage);
    if (known !== false) shared.set(row.storage, row.shared === null ? (known ?? null) : row.shared);
  }
  return shared;
}

/** What a reading was made into, and from what else, so that it is made anew only when that is another. */
const tiesByReading = new WeakMap<
  TieReading,
  {
    readonly shared: ReadonlyMap<string, boolean | null>;
    readonly replicas: KnownTies['replicas'];
    readonly ties: GuestTies;
  }
>();

/** The record of a guest's ties, the same for the same input; `null` when its configuration was not read. */
export function guestTies(
  vmid: number,
  known: KnownTies,
  shared: ReadonlyMap<string, boolean | null>,
): GuestTies | null {
  const reading = known.readings.get(vmid);
  if (reading === undefined) return null;
  const { replicas } = known;
  const made = tiesByReading.get(reading);
  if (made?.shared === shared && made.replicas === replicas) return made.ties;
  const ties = tiesOf(vmid, reading, known, shared);
  tiesByReading.set(reading, { shared, replicas, ties });
  return ties;
}

function tiesOf(
  vmid: number,
  reading: TieReading,
  known: KnownTies,
  shared: ReadonlyMap<string, boolean | null>,
): GuestTies {
  const { storages, hostDevices, hostPaths, isLinkedClone, hasSnapshot } = reading.value;
  return {
    readAtMs: reading.readAtMs,
    storages: storages.map(({ name, use, markedShared }) => ({
      name,
      shared: markedShared ? true : (shared.get(name) ?? null),
      use,
    })),
    hostDevices: [...hostDevices],
    hostPaths: [...hostPaths],
    isLinkedClone,
    hasSnapshot,
    replicatedTo: known.replicas === null ? null : [...(known.replicas.get(vmid) ?? [])],
  };
}

/** What the ties of a cluster's guests were made from at one moment. */
export interface TieSources {
  readonly shared: ReadonlyMap<string, boolean | null>;
  readonly replicas: KnownTies['replicas'];
  /** The guests that were read, and their readings in the same order. */
  readonly vmids: readonly number[];
  readonly readings: readonly TieReading[];
}

/** Keeps what is known now, as readings come and go in one and the same map. */
export function tieSources({ readings, replicas }: KnownTies, shared: TieSources['shared']): TieSources {
  return { shared, replicas, vmids: [...readings.keys()], readings: [...readings.values()] };
}

/** The guests whose ties may be others than before; `null` when those of any may. */
export function changedTies(before: TieSources, now: TieSources): ReadonlySet<number> | null {
  const isSame =
    before.replicas === now.replicas &&
    (before.shared === now.shared || deepEqual([...before.shared], [...now.shared])) &&
    before.vmids.every((vmid, index) => vmid === now.vmids[index]);
  return isSame
    ? new Set(now.vmids.filter((_, index) => now.readings[index] !== before.readings[index]))
    : null;
}

/** Guests with the ties that are known now; those of which nothing else is known stay the same objects. */
export function withTies(
  guests: readonly Guest[],
  known: KnownTies,
  shared: ReadonlyMap<string, boolean | null>,
): Guest[] {
  return guests.map((guest) => {
    const ties = guestTies(guest.vmid, known, shared);
    return deepEqual(guest.ties, ties) ? guest : { ...guest, ties };
  });
}
