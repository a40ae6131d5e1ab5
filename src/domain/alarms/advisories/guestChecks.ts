import { formatCount } from '../../../base/format.ts';
import { plainText } from '../../../base/text.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { GuestCoverage } from '../../../contract/model/storage/backupCoverage.ts';
import { hasOldSnapshot, isPastRemovalDate } from '../../snapshots/removalDate.ts';
import { hasUsableBackup } from '../../states/backupStates.ts';
import type { CheckResult } from './advisory.ts';
import { advisoryMessages as messages } from './advisoryMessages.ts';
import { guestAdvisory } from './guestAdvisory.ts';

/** The checks of snapshots and excluded disks. Each advisory counts the same guests as the search that it links to. */

/** What the checks need of a guest beyond its record. */
export interface GuestDetails extends Pick<GuestCoverage, 'vmid' | 'excludedDisks' | 'profile'> {
  readonly snapshots: readonly Omit<NonNullable<GuestCoverage['snapshots']>[number], 'ageSeconds'>[] | null;
}

/** Finds the disks that backups omit, and the snapshots that are old or past their removal date. */
export function checkGuestDetails(
  guests: readonly Guest[],
  coverage: readonly GuestDetails[],
  nowMs: number,
): CheckResult {
  const byVmid = new Map(coverage.map((details) => [details.vmid, details]));
  const where = (matches: (details: Partial<GuestDetails>, guest: Guest) => boolean): Guest[] =>
    guests.filter((guest) => matches(byVmid.get(guest.vmid) ?? {}, guest));
  const expired = new Map<string, Guest[]>();
  for (const guest of guests)
    for (const snapshot of byVmid.get(guest.vmid)?.snapshots ?? []) {
      if (!isPastRemovalDate(snapshot, nowMs)) continue;
      const list = expired.get(snapshot.name) ?? [];
      list.push(guest);
      expired.set(snapshot.name, list);
    }
  const withExcludedDisks = where(
    ({ excludedDisks }, guest) =>
      Boolean(excludedDisks?.length) && !guest.template && hasUsableBackup(guest) === true,
  );
  const hostPathVmids = withExcludedDisks.flatMap(({ vmid }) =>
    byVmid.get(vmid)?.excludedDisks?.every(isHostDirectory) ? vmid : [],
  );
  const withOldSnapshots = where(
    ({ snapshots }) =>
      snapshots?.some(({ takenAtMs }) => hasOldSnapshot({ oldestSnapshotMs: takenAtMs }, nowMs)) === true,
  );
  const unreadSnapshots = where(
    ({ snapshots }) => snapshots?.every(({ takenAtMs }) => takenAtMs !== null) !== true,
  );
  const unread: Readonly<Record<string, readonly Guest[]>> = {
    excludedDisks: where(
      ({ excludedDisks }, guest) =>
        excludedDisks == null || (excludedDisks.length > 0 && hasUsableBackup(guest) === null),
    ),
    expiredSnapshots: unreadSnapshots,
    oldSnapshots: unreadSnapshots,
  };
  return {
    items: [
      ...guestAdvisory(withExcludedDisks, {
        kind: 'excludedDisks',
        ...(hostPathVmids.length > 0 && { hostPathVmids }),
      }),
      ...[...expired].flatMap(([name, owners]) =>
        guestAdvisory(owners, {
          kind: 'expiredSnapshots',
          id: `expiredSnapshots:${name}`,
          query: `snapshot:${name}`,
          message: messages.expiredSnapshots.message({
            count: formatCount(owners.length),
            name: plainText(name, 60),
          }),
        }),
      ),
      ...guestAdvisory(withOldSnapshots, { kind: 'oldSnapshots', query: 'is:old-snapshot' }),
    ],
    notChecked:
      unreadSnapshots.length === 0 ? [] : [messages.guestsNotChecked({ count: unreadSnapshots.length })],
    mayPersist({ kind, vmids }) {
      const before = new Set(vmids);
      return unread[kind]?.some(({ vmid }) => before.has(vmid)) === true;
    },
  };
}

/** Whether a disk is a bind mount, a raw LXC mount or a virtiofs share. Unlike those, a VM's physical disk can be backed up. */
function isHostDirectory({ key, volume }: { readonly key: string; readonly volume: string }): boolean {
  return key.startsWith('virtiofs') || (volume.startsWith('/') && (key === volume || /^mp\d+$/.test(key)));
}
