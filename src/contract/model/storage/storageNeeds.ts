import type { ServedStorage } from './storageNeedSchemas.ts';

export type { LostMount, ServedStorage } from './storageNeedSchemas.ts';

/** Follows which guests need a storage that another guest serves. The extension loads this file at activation. */

/** A guest that needs a storage, and the guest that serves that storage. */
export interface StorageUser {
  readonly vmid: number;
  readonly storage: string;
  readonly server: number;
}

/**
 * Returns the guests that lose a storage while these guests are down, also through further serving guests. A user comes
 * after the guest through which it was found.
 */
export function usersOfServers(served: readonly ServedStorage[], vmids: Iterable<number>): StorageUser[] {
  const down = new Set(vmids);
  const found: StorageUser[] = [];
  const servers = new Set(served.map(({ vmid }) => vmid));
  // The loop also visits the guests that it adds.
  for (const server of down) {
    if (!servers.has(server)) continue;
    for (const { storage, users } of served.filter(({ vmid }) => vmid === server))
      for (const vmid of users) {
        if (!down.has(vmid)) found.push({ vmid, storage, server });
        down.add(vmid);
      }
  }
  return found;
}

/** Returns the guests that must run for a guest to reach its disks, the nearest first. */
export function serversOfUser(served: readonly ServedStorage[], vmid: number): number[] {
  const needed = new Set([vmid]);
  for (const user of needed)
    for (const { vmid: server, users } of served) if (users.includes(user)) needed.add(server);
  return [...needed].slice(1);
}

/** Sorts guests so that each comes after those that serve its storages. Otherwise, they keep their order. */
export function serversFirst<Item extends { readonly vmid: number }>(
  items: readonly Item[],
  serversOf: (item: Item) => readonly number[],
): Item[] {
  const sorted: Item[] = [];
  const visited = new Set<Item>();
  const visit = (item: Item): void => {
    if (visited.has(item)) return;
    visited.add(item);
    for (const server of serversOf(item)) items.filter(({ vmid }) => vmid === server).forEach(visit);
    sorted.push(item);
  };
  items.forEach(visit);
  return sorted;
}
