import { serversFirst, serversOfUser } from '../../../../contract/model/storage/storageNeeds.ts';
import { findServedStorages } from '../../../../domain/hardware/servedStorages.ts';
import type { StorageMap } from '../../../../domain/hardware/storageMap.ts';
import { type GuestDraft, startupOf } from './planContext.ts';

/** Gives each guest that served a storage of the source an earlier start order than its users have. */
export function startServersFirst(drafts: readonly GuestDraft[], map: StorageMap | null): void {
  const served = map === null ? [] : findServedStorages(map);
  const guests = drafts.map((draft) => ({ draft, vmid: draft.guest.vmid }));
  for (const user of serversFirst(guests, ({ vmid }) => serversOfUser(served, vmid)).reverse())
    for (const vmid of serversOfUser(served, user.vmid))
      for (const { draft } of guests.filter((server) => server.vmid === vmid))
        draft.startOrder = Math.min(startupOf(draft).order, startupOf(user.draft).order - 1);
}
