import { deepEqual } from '../../../base/deepEqual.ts';
import { internJson } from '../../../base/interner.ts';
import type { Cluster } from '../../../contract/model/cluster.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type {
  GuestLocalResources,
  GuestStorage,
  NodeStorage,
} from '../../../contract/model/guests/guestLocalResources.ts';
import type { Replica } from '../../../contract/model/storage/replication.ts';
import type { PveStorageRow } from '../../../pve/clusterResources.ts';
import type { ConfiguredLocalResources } from '../../../pve/localResources.ts';
import type { KnownCapabilities } from './knownCapabilities.ts';

/** Builds the records of the storages, devices and host paths that bind guests to their nodes. */

/** The local resources from a guest's last read configuration. */
export interface CachedLocalResources {
  readonly value: ConfiguredLocalResources;
  readonly readAtMs: number;
}

/** The local resources and replication jobs that were read in the background. */
export interface KnownLocalResources {
  /** The local resources by VMID. Guests that have not been read are absent. */
  readonly entries: ReadonlyMap<number, CachedLocalResources>;
  /** The progress of reading the guest configurations. Absent once every HA guest has been attempted. */
  readonly progress?: Cluster['configProgress'];
  readonly capabilities?: KnownCapabilities;
  /** The replication jobs by VMID. `null` until they have been read. */
  readonly replicas: ReadonlyMap<number, readonly Replica[]> | null;
}

export const noLocalResources: KnownLocalResources = { entries: new Map(), replicas: null };

/** Returns the storages of each node. `null` if none is reported, as with a credential that lacks the privilege. */
export function storagesByNode(
  rows: readonly PveStorageRow[] | null,
): ReadonlyMap<string, NodeStorage[]> | null {
  if (rows === null || rows.length === 0) return null;
  const byNode = new Map<string, Map<string, NodeStorage>>();
  for (const { node, storage, shared, status, type } of rows) {
    const nodeStorages = byNode.get(node) ?? new Map<string, NodeStorage>();
    byNode.set(node, nodeStorages);
    // Only "available" is conclusive. Proxmox reports "unknown" for both an inactive storage and an
    // unresponsive node.
    const available = status === 'available' ? true : null;
    nodeStorages.set(storage, { name: storage, shared, available, type: shared === true ? null : type });
  }
  return new Map(
    [...byNode].map(([node, nodeStorages]) => [
      node,
      [...nodeStorages.values()].sort((a, b) => (a.name < b.name ? -1 : a.name > b.name ? 1 : 0)),
    ]),
  );
}

const sharedStoragesCache = new WeakMap<readonly PveStorageRow[], ReadonlyMap<string, boolean | null>>();
const noStorages: ReadonlyMap<string, boolean | null> = new Map();

/**
 * Returns whether each storage is shared. A storage counts as not shared if any node reports it that way. Cached per
 * array of rows.
 */
export function sharedStorages(rows: readonly PveStorageRow[] | null): ReadonlyMap<string, boolean | null> {
  if (rows === null) return noStorages;
  const known = sharedStoragesCache.get(rows);
  if (known !== undefined) return known;
  const shared = computeSharedStorages(rows);
  sharedStoragesCache.set(rows, shared);
  return shared;
}

function computeSharedStorages(rows: readonly PveStorageRow[]): Map<string, boolean | null> {
  const shared = new Map<string, boolean | null>();
  for (const row of rows) {
    const known = shared.get(row.storage);
    if (known !== false) shared.set(row.storage, row.shared === null ? (known ?? null) : row.shared);
  }
  return shared;
}

/** Caches each record with its inputs, so that it is rebuilt only when they change. */
const recordCache = new WeakMap<
  CachedLocalResources,
  {
    readonly shared: ReadonlyMap<string, boolean | null>;
    readonly replicas: KnownLocalResources['replicas'];
    readonly record: GuestLocalResources;
  }
>();

/**
 * Returns the local resources of a guest, or `null` if its configuration has not been read. Equal inputs return the
 * same object.
 */
export function guestLocalResources(
  vmid: number,
  known: KnownLocalResources,
  shared: ReadonlyMap<string, boolean | null>,
): GuestLocalResources | null {
  const entry = known.entries.get(vmid);
  if (entry === undefined) return null;
  const { replicas } = known;
  const cached = recordCache.get(entry);
  if (cached?.shared === shared && cached.replicas === replicas) return cached.record;
  const record = buildLocalResources(vmid, entry, known, shared);
  recordCache.set(entry, { shared, replicas, record });
  return record;
}

function buildLocalResources(
  vmid: number,
  entry: CachedLocalResources,
  known: KnownLocalResources,
  shared: ReadonlyMap<string, boolean | null>,
): GuestLocalResources {
  const replicas = known.replicas === null ? null : [...(known.replicas.get(vmid) ?? [])];
  const targets = replicas?.flatMap(({ target, isEnabled }) => (isEnabled ? [target] : [])).sort();
  return {
    readAtMs: entry.readAtMs,
    ...entry.value,
    storages: internJson(withSharedFlags(entry.value.storages, (name) => shared.get(name) ?? null)),
    replicatedTo: targets === undefined ? null : internJson(targets),
    replicas: replicas?.length === 0 ? internJson(replicas) : replicas,
  };
}

/** Adds the `shared` flag to each of a guest's storages. Disk sizes are kept only for local storages. */
export function withSharedFlags(
  storages: ConfiguredLocalResources['storages'],
  isShared: (name: string) => boolean | null,
): GuestStorage[] {
  return storages.map(({ markedShared, sizeBytes, ...storage }) => {
    const shared = markedShared ? true : isShared(storage.name);
    return { ...storage, shared, ...(shared === false && sizeBytes !== undefined ? { sizeBytes } : {}) };
  });
}

/** The inputs from which the local resources of a cluster's guests were built. */
export interface LocalResourceSources {
  readonly shared: ReadonlyMap<string, boolean | null>;
  readonly replicas: KnownLocalResources['replicas'];
  /** The VMIDs that have been read, and their entries in the same order. */
  readonly vmids: readonly number[];
  readonly entries: readonly CachedLocalResources[];
}

/** Copies the current inputs, because the cache's map is modified in place. */
export function localResourceSources(
  { entries, replicas }: KnownLocalResources,
  shared: LocalResourceSources['shared'],
): LocalResourceSources {
  return { shared, replicas, vmids: [...entries.keys()], entries: [...entries.values()] };
}

/** Returns the guests whose local resources may have changed, or `null` if that applies to all. */
export function changedLocalResources(
  before: LocalResourceSources,
  current: LocalResourceSources,
): ReadonlySet<number> | null {
  const isSame =
    before.replicas === current.replicas &&
    (before.shared === current.shared || deepEqual([...before.shared], [...current.shared])) &&
    before.vmids.every((vmid, index) => vmid === current.vmids[index]);
  return isSame
    ? new Set(current.vmids.filter((_, index) => current.entries[index] !== before.entries[index]))
    : null;
}

/** Returns the guests with their current local resources. Unchanged guests keep their objects. */
export function withLocalResources(
  guests: readonly Guest[],
  known: KnownLocalResources,
  shared: ReadonlyMap<string, boolean | null>,
): Guest[] {
  return guests.map((guest) => {
    const resources = guestLocalResources(guest.vmid, known, shared);
    return deepEqual(guest.localResources, resources) ? guest : { ...guest, localResources: resources };
  });
}
