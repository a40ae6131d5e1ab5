import { groupBy } from '../../base/groupBy.ts';
import type { Cluster } from '../../contract/model/cluster.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { ClusterStorage } from '../../contract/model/storage/storage.ts';
import {
  type LostMount,
  type ServedStorage,
  serversOfUser,
  usersOfServers,
} from '../../contract/model/storage/storageNeeds.ts';

/** The records of one cluster. A `ClusterSnapshot` has this form. */
export interface DependencyRecords {
  readonly cluster: Pick<Cluster, 'checks'> | undefined;
  readonly guests: readonly Guest[];
  readonly storages?: readonly ClusterStorage[];
}

/** Something without which a storage does not work. Only a lost mount is known, because Proxmox lists no mounts. */
export type StorageNeed =
  | { readonly kind: 'node'; readonly node: string }
  | { readonly kind: 'pool'; readonly node: string; readonly pool: string }
  | { readonly kind: 'mount'; readonly node: string }
  | { readonly kind: 'guest'; readonly vmid: number };

/**
 * The one model of what depends on what in a cluster: a guest needs its storages, and a storage needs its node, its pool,
 * its mount, or the guest that serves it. It has only proven dependencies, so an empty answer proves nothing.
 *
 * Each index is built by the first question that needs it. Create one instance for each state of the records.
 */
export class Dependencies {
  readonly #records: DependencyRecords;
  readonly #served: readonly ServedStorage[];
  #guests: ReadonlyMap<number, Guest> | undefined;
  #storages: ReadonlyMap<string, readonly ClusterStorage[]> | undefined;
  #links: ReturnType<typeof linkGuests> | undefined;

  constructor(records: DependencyRecords) {
    this.#records = records;
    this.#served = records.cluster?.checks?.servedStorages ?? [];
  }

  /** Returns the storages with a guest's disks, as its node sees them. */
  storagesOf({ vmid, node }: Pick<Guest, 'vmid' | 'node'>): ClusterStorage[] {
    return (this.#linked.byGuest.get(vmid) ?? []).flatMap(
      ({ storage }) => this.#named(storage).find((record) => (record.node ?? node) === node) ?? [],
    );
  }

  /** Returns what a storage needs directly. */
  needsOf(storage: ClusterStorage): StorageNeed[] {
    const { name, node, zfsPool: pool } = storage;
    const needs: StorageNeed[] = node === null ? [] : [{ kind: 'node', node }];
    if (node !== null && pool !== undefined) needs.push({ kind: 'pool', node, pool });
    for (const mount of lostMountsOf(this.#records.cluster, name, node))
      needs.push({ kind: 'mount', node: mount.node });
    for (const { storage: served, vmid } of this.#served)
      if (served === name) needs.push({ kind: 'guest', vmid });
    return needs;
  }

  /** Returns the guests that must run for a guest to reach its disks, the nearest first. */
  serversOf(vmid: number): Guest[] {
    return this.#toGuests(serversOfUser(this.#served, vmid));
  }

  /** Returns the storages that a guest serves itself. */
  storagesServedBy(vmid: number): ClusterStorage[] {
    return this.#served.flatMap((served) => (served.vmid === vmid ? this.#named(served.storage) : []));
  }

  /** Returns the storages in a ZFS pool of a node. */
  storagesInPool(node: string, pool: string): ClusterStorage[] {
    return (this.#records.storages ?? []).filter(
      (storage) => storage.node === node && storage.zfsPool === pool,
    );
  }

  /** Returns the guests with disks on a storage, followed by the users of what those serve. They may be stopped. */
  usersOfStorage({ name, node }: Pick<ClusterStorage, 'name' | 'node'>): Guest[] {
    const linked = this.#toGuests((this.#linked.byStorage.get(name) ?? []).map(({ vmid }) => vmid));
    const direct = linked.filter((guest) => node === null || guest.node === node);
    return [...direct, ...this.usersOfGuests(direct.map(({ vmid }) => vmid))];
  }

  /** Returns the other guests that lose a storage while these are down, directly or not. They may be stopped. */
  usersOfGuests(vmids: Iterable<number>): Guest[] {
    return this.#toGuests(usersOfServers(this.#served, vmids).map(({ vmid }) => vmid));
  }

  get #linked(): ReturnType<typeof linkGuests> {
    this.#links ??= linkGuests(this.#records.guests, this.#served);
    return this.#links;
  }

  #named(name: string): readonly ClusterStorage[] {
    this.#storages ??= groupBy(this.#records.storages ?? [], (storage) => storage.name);
    return this.#storages.get(name) ?? [];
  }

  #toGuests(vmids: readonly number[]): Guest[] {
    if (vmids.length === 0) return [];
    this.#guests ??= new Map(this.#records.guests.map((guest) => [guest.vmid, guest]));
    return vmids.flatMap((vmid) => this.#guests?.get(vmid) ?? []);
  }
}

/** Returns where a storage has lost its mount: on one node, or on any for `null`. */
export function lostMountsOf(
  cluster: DependencyRecords['cluster'],
  storage: string | null | undefined,
  node: string | null,
): LostMount[] {
  return (cluster?.checks?.lostMounts ?? []).filter(
    (mount) => mount.storage === storage && mount.node === (node ?? mount.node),
  );
}

/** A guest's record names its storages only if HA manages it or one of them is at risk. */
function linkGuests(guests: readonly Guest[], served: readonly ServedStorage[]) {
  const all = [
    ...guests.flatMap(({ vmid, localResources }) =>
      (localResources?.storages ?? []).flatMap(({ name, use }) =>
        use === 'disk' ? { vmid, storage: name } : [],
      ),
    ),
    ...served.flatMap(({ storage, users }) => users.map((vmid) => ({ vmid, storage }))),
  ];
  const links = [...new Map(all.map((link) => [`${link.vmid} ${link.storage}`, link])).values()];
  return { byGuest: groupBy(links, ({ vmid }) => vmid), byStorage: groupBy(links, ({ storage }) => storage) };
}
