import { addedBytes } from './checkStorages.ts';
import type { PlacementQuery } from './placementQuery.ts';
import type { Reservations } from './reservations.ts';

/** Reserves the memory and the space that a guest will occupy on its target. */
export function reserveTarget(reserved: Reservations, query: PlacementQuery): void {
  const { guest, target } = query;
  reserved.addMemory(target.name, guest.memoryBytes ?? 0);
  for (const storage of guest.requirements?.storages ?? [])
    reserved.addSpace(target.name, storage, addedBytes(storage, query));
}
