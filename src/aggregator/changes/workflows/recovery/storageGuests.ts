import { forEachBounded } from '../../../../base/forEachBounded.ts';
import { groupBy } from '../../../../base/groupBy.ts';
import { orNull } from '../../../../http/orNull.ts';
import { toListedBackups } from '../../checks/restore/backupList.ts';
import { isOneGuest } from './lostGuests.ts';
import type { PlanContext, StorageGuest } from './planContext.ts';
import { byNewest } from './targetBackups.ts';

/** Lists the guests that have backups on the storage `from_storage`, or on any with `from_backups`. */

const maxConcurrentReads = 8;

/** Returns them with the latest first. A guest that has had several VMIDs is listed once. */
export async function readStorageGuests(context: PlanContext): Promise<StorageGuest[]> {
  const { choices, listings, backups } = context;
  const lists = [...listings].flatMap(([vmid, all]) =>
    all.flatMap((listing) =>
      choices.from_backups || listing.storage === choices.from_storage ? { vmid, listing } : [],
    ),
  );
  const found: StorageGuest[] = [];
  await forEachBounded(lists, maxConcurrentReads, async ({ vmid, listing }) => {
    const depth = choices.only?.includes(vmid) === false ? 'newest' : 'samples';
    for (const [kind, rows] of groupBy(toListedBackups(listing, listing.isShared), (row) => row.kind)) {
      const all = (await orNull(backups.split(listing, rows, depth))) ?? [{ identity: null, backups: rows }];
      for (const series of all) {
        const { identity } = series;
        const current =
          identity && (await context.copies.read({ cluster: choices.target, vmid, kind, identity }));
        found.push({ ...series, vmid, kind, isOnTarget: current?.found !== undefined });
      }
    }
  });
  const guests: StorageGuest[] = [];
  for (const guest of found.sort((a, b) => lastBackupOf(b) - lastBackupOf(a) || a.vmid - b.vmid)) {
    const index = guests.findIndex((later) => continuesAs(guest, later));
    const later = guests[index];
    if (later === undefined) guests.push(guest);
    else guests[index] = { ...later, backups: [...later.backups, ...guest.backups].sort(byNewest) };
  }
  return guests;
}

/** Returns the time of a guest's newest backup, in epoch seconds. */
export function lastBackupOf({ backups }: StorageGuest): number {
  return backups[0]?.taken_at ?? 0;
}

/** Whether two guests were backed up during the same period. */
export function haveCoexisted(a: StorageGuest, b: StorageGuest): boolean {
  const firstBackupOf = ({ backups }: StorageGuest): number => backups.at(-1)?.taken_at ?? 0;
  return firstBackupOf(a) <= lastBackupOf(b) && firstBackupOf(b) <= lastBackupOf(a);
}

/** A restored copy has the IDs of its original, but is another guest if both were kept. */
function continuesAs(guest: StorageGuest, later: StorageGuest): boolean {
  if (!isOneGuest(guest, later)) return false;
  if (guest.vmid === later.vmid) return true;
  const mayBeOneRun = lastBackupOf(later) - lastBackupOf(guest) < 43_200;
  return !haveCoexisted(guest, later) && !(mayBeOneRun && guest.identity?.name !== later.identity?.name);
}
