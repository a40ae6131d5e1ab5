import type { ServedStorage } from '../../contract/model/storage/storageNeeds.ts';
import type { Places } from './parts.ts';
import { distributedTypes, type LocatedHost, type StorageMap } from './storageMap.ts';

/** Returns the storages that a guest is proven to serve, with the guests that keep data on them. */
export function findServedStorages(map: StorageMap): ServedStorage[] {
  const { storages, guests, declarations } = map.site;
  const byPart = new Map<string, { readonly storage: string; readonly vmid: number }>();
  const add = (storage: string, vmid: number): void => {
    for (const id of map.partsOfStorage(storage, null)) byPart.set(id, { storage, vmid });
  };
  for (const host of map.hosts) {
    const vmid = servingVmid(host);
    for (const { name, type } of host.storages)
      if (vmid !== undefined && !distributedTypes.includes(type ?? '')) add(name, vmid);
  }
  for (const { storage, on } of declarations) {
    const guest = guests.find(({ vmid }) => on === `guest:${vmid}`);
    if (guest !== undefined && storage !== undefined && map.storage(storage) !== undefined)
      add(storage, guest.vmid);
  }
  if (byPart.size === 0) return [];
  // With several possible places, none is proven.
  const servedAt = ([only = '', ...others]: Places) => (others.length === 0 ? byPart.get(only) : undefined);
  // A volume group can be on an iSCSI storage, and a directory inside a share.
  for (const { name } of storages) {
    const parts = map.partsOfStorage(name, null);
    const below = servedAt([...new Set(parts.flatMap((id) => map.storedOn.get(id) ?? id))]);
    if (below !== undefined && !parts.some((id) => byPart.has(id))) add(name, below.vmid);
  }
  const served = new Map(
    [...byPart.values()].map((entry) => [entry.storage, { ...entry, users: new Set<number>() }]),
  );
  for (const { vmid, node, profile, isTemplate } of guests)
    for (const disk of isTemplate ? [] : [...(profile?.disks ?? []), profile?.efiDisk]) {
      const entry = disk && served.get(servedAt(map.placesOfDisk(disk, node))?.storage ?? '');
      if (entry?.vmid !== vmid) entry?.users.add(vmid);
    }
  return [...served.values()]
    .map((entry) => ({ ...entry, users: [...entry.users].sort((a, b) => a - b) }))
    .sort((a, b) => a.storage.localeCompare(b.storage));
}

/** A stopped clone or restored copy has the address of its original. */
function servingVmid({ identity: { nodes, guests, isCertain } }: LocatedHost): number | undefined {
  const candidates = guests.length > 1 ? guests.filter(({ setup }) => setup?.wasRunning === true) : guests;
  return isCertain && nodes.length === 0 && candidates.length === 1 ? candidates[0]?.vmid : undefined;
}
