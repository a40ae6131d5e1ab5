import { dayMs } from '../../../../../base/units.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import type { GuestIdentity } from '../../../../../pve/guestIdentity.ts';
import { canSeeBackups } from '../../../../../pve/permissions.ts';
import { backupReadTimeoutMs, parseBackupName } from '../../../../collect/backups/backupListing.ts';
import type { RegisteredGuest } from '../../../../collect/backups/guestRegistry.ts';
import type { Ownership } from '../../../../collect/backups/ownership.ts';
import { findSeries } from '../../../../collect/backups/seriesIndex.ts';
import { isDeletedGuest } from '../../../../collect/vmids/relateGuests.ts';
import { deletionAfter, isNewSince, periodAt } from '../../../../collect/vmids/vmidTimeline.ts';
import type { Archive, BackupOwners } from '../../../facts/backupOwners/backupOwners.ts';
import type { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import type { TaskHistory } from '../../../facts/cluster/taskHistory.ts';
import type { JobGuest } from './jobRetention.ts';

/** A backup under the VMID of a guest. */
export interface ListedArchive extends Archive {
  readonly isProtected: boolean;
}

/** A backup of another guest that may still be needed. */
export interface EndangeredBackup extends ListedArchive {
  readonly name: string | null;
  /** Equal for the backups of one guest, as long as it keeps its name and its IDs. */
  readonly guestKey: string;
  /** Whether its guest is known to be lost. That is never said of another cluster's guest. */
  readonly isLost: boolean;
  /** Whether it may be of the guest that has its VMID, although nothing proves that. */
  readonly isUnproven: boolean;
}

/** The backups of several guests under one VMID on one storage, each newest first. */
export interface SharedBackups {
  readonly others: readonly EndangeredBackup[];
  readonly own: readonly ListedArchive[];
  /** Whether another host has recently backed up a guest with this VMID there, so that it can prune the own backups. */
  readonly hasOtherWriter: boolean;
  /** Whether an unprotected backup could not be assigned to a guest. */
  readonly hasDoubt: boolean;
}

/** A host that has written nothing for longer than a monthly job pauses is taken as gone. */
const writerTimeoutSeconds = (35 * dayMs) / 1000;

/** Proxmox prunes only backups whose names end with their time. */
const standardEnding = /\d\d(?:Z|_\d\d\.[a-z.\d]+)$/;

interface Search {
  readonly probe: ClusterProbe;
  readonly owners: BackupOwners;
  readonly known: Pick<Ownership, 'series'>;
  /** Later backups are known to be the guest's own. */
  readonly untilSeconds?: number;
  /** Whether to add the backups that raise no alarm, but for which a job edit is refused. */
  readonly includesClaimed?: boolean;
}

/**
 * Returns the backups that a retention would count together, although they are of different guests. Unlike the guard of
 * a job edit, it needs evidence of another guest, because an alarm rests on it. Rejects with `HttpFailure`.
 */
export async function listEndangered(
  { probe, owners, known, includesClaimed = false, untilSeconds = Number.POSITIVE_INFINITY }: Search,
  guest: Omit<JobGuest, 'pool'>,
  location: { readonly node: string; readonly storage: string },
): Promise<SharedBackups> {
  const { vmid, kind } = guest;
  const tasks = await owners.readTasks();
  const timeline = tasks.timelines.of(vmid);
  const backups: EndangeredBackup[] = [];
  const own: ListedArchive[] = [];
  let newestForeignSeconds = Number.NEGATIVE_INFINITY;
  let hasDoubt = false;
  for (const { volid, ctime, isPrunable, isProtected } of await listBackupsOfVmid(probe, {
    ...location,
    vmid,
  })) {
    if (!isPrunable && !isProtected) continue;
    hasDoubt ||= ctime === null && !isProtected;
    if (ctime === null || parseBackupName(volid)?.kind !== kind) continue;
    const knownIdentity = findSeries(known.series, { volid, ctime })?.identity;
    const backup = { volid, vmid, kind, ctime, isProtected, knownIdentity, listedOn: location.node };
    const relation = ctime > untilSeconds ? 'same' : await owners.relate(backup, guest);
    if (relation === 'same') own.push(backup);
    if (relation === 'same' || (relation === 'other' && (await owners.isOfDeletedTwin(backup)))) continue;
    if (relation === 'other') newestForeignSeconds = Math.max(newestForeignSeconds, ctime);
    const [identity, [owner]] = await Promise.all([owners.identityIn(backup), owners.trace(backup)]);
    const isLost = owner?.state === 'lost' && owner.isOwn;
    if (relation === 'unknown' && !isLost && !isNewSince(periodAt(timeline), ctime)) {
      hasDoubt ||= !isProtected;
      continue;
    }
    const isNeeded =
      owner === undefined ? !(await wasDeleted(tasks, backup, identity)) : needsOldBackups(owner, vmid);
    if (isNeeded || (includesClaimed && (await owners.findClaim(backup, [])) !== null))
      backups.push({
        ...backup,
        isLost,
        guestKey: JSON.stringify([identity?.name, identity?.uuid, identity?.macs]),
        // An unreadable backup can be of a guest that came without a task.
        isUnproven:
          relation === 'unproven' || (relation === 'unknown' && periodAt(timeline).line.start === 'appeared'),
        name: identity?.name ?? (isLost ? owner.name : null),
      });
  }
  own.sort(byNewest);
  const { fromSeconds, line } = periodAt(timeline);
  // Only another host can have made a backup of another guest while this one had the VMID.
  const heldSinceSeconds = Number.isFinite(fromSeconds)
    ? fromSeconds
    : Math.min(line.sinceSeconds, own.at(-1)?.ctime ?? Number.POSITIVE_INFINITY);
  const hasOtherWriter =
    newestForeignSeconds > Math.max(heldSinceSeconds, (own[0]?.ctime ?? 0) - writerTimeoutSeconds);
  return { others: backups.sort(byNewest), own, hasOtherWriter, hasDoubt };
}

function byNewest(a: Archive, b: Archive): number {
  return b.ctime - a.ctime;
}

/** Returns the backups that a retention can remove. */
export function unprotected<Backup extends ListedArchive>(backups: readonly Backup[]): Backup[] {
  return backups.filter(({ isProtected }) => !isProtected);
}

/** Returns the lost guests whose backups a retention counts with those of a guest, if they have any on its storage. */
export async function lostPredecessors(
  owners: BackupOwners,
  { vmid, kind }: Pick<JobGuest, 'vmid' | 'kind'>,
): Promise<RegisteredGuest[]> {
  return (await owners.registry())
    .lostWith(vmid, 0)
    .filter((lost) => lost.kind === kind && !lost.isDismissed && !lost.isReplaced);
}

/** A deletion here says nothing about the guest of another host, whose backup the logs lack. */
async function wasDeleted(
  tasks: TaskHistory,
  backup: Archive,
  identity: GuestIdentity | null,
): Promise<boolean> {
  const { vmid, kind, ctime: atSeconds } = backup;
  const timeline = tasks.timelines.of(vmid);
  const deletion = deletionAfter(timeline, kind, atSeconds);
  if (deletion === undefined) return false;
  const isUnlogged = tasks.reachesBackTo(atSeconds) && (await tasks.hasCreatedBackup(backup)) === false;
  return !isUnlogged || identity === null || isDeletedGuest({ timeline, identity, atSeconds }, deletion, []);
}

/** A guest that has moved needs the backups of its former VMID until it has one under its new VMID. */
function needsOldBackups(
  { state, vmid, isDismissed, hasOwnBackup }: RegisteredGuest,
  formerVmid: number,
): boolean {
  return state === 'lost' ? !isDismissed : vmid === formerVmid || !hasOwnBackup;
}

/**
 * Returns the backups of a VMID on a storage. A token that may only watch gets an empty list of backups, but before
 * Proxmox VE 9.3 it gets the preview of a retention. Rejects with `HttpFailure`.
 */
export async function listBackupsOfVmid(
  probe: ClusterProbe,
  query: { node: string; storage: string; vmid: number },
): Promise<{ volid: string; ctime: number | null; isPrunable: boolean; isProtected: boolean }[]> {
  const { api } = probe;
  const permissions = await probe.privileges();
  if (permissions !== null && canSeeBackups(permissions, query.storage, query.vmid)) {
    const volumes = await pveApi.storageContent.readAll(
      api,
      { ...query, content: 'backup' },
      backupReadTimeoutMs,
    );
    return volumes.map(({ volid, ctime, protected: isProtected }) => ({
      volid,
      ctime,
      isProtected: isProtected === true,
      isPrunable: isProtected !== true && standardEnding.test(volid),
    }));
  }
  const marks = await pveApi.prunePreview.readAll(
    api,
    { ...query, 'prune-backups': 'keep-last=1' },
    backupReadTimeoutMs,
  );
  return marks.map(({ volid, ctime, mark }) => ({
    volid,
    ctime,
    isProtected: mark === 'protected',
    isPrunable: mark === 'keep' || mark === 'remove',
  }));
}
