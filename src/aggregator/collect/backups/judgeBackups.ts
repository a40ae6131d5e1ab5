import { groupBy } from '../../../base/groupBy.ts';
import type { GuestDisk } from '../../../base/guestDisk.ts';
import { parseDisk } from '../../../base/guestDisk.ts';
import { compareNatural } from '../../../base/text.ts';
import type { BackupVerdict, Unproven } from '../../../contract/model/storage/backupAvailability.ts';
import type { BackupDisk } from '../../../contract/model/storage/backupCopy.ts';
import { isSavedDisk } from '../../../domain/backups/backupDisks.ts';
import { parsePbsUpid } from '../../../pbs/pbsUpid.ts';
import type { GuestIdentity } from '../../../pve/guestIdentity.ts';
import { findRestoredArchive } from '../../../pve/restoreLog.ts';
import type { PveVolume } from '../../../pve/storageRecords.ts';
import type { TestedBackup } from '../../store/repositories/restoreTestRepository.ts';
import { shortKey } from '../storage/storageSites.ts';
import { type IdChange, type PastGuest, type Relation, relateGuests } from '../vmids/relateGuests.ts';
import { canBeConfirmed } from '../vmids/userProofs.ts';
import { periodAt, type VmidTimeline } from '../vmids/vmidTimeline.ts';
import type { BackupListing, ListedBackup } from './backupListing.ts';
import { backupKindOf } from './backupListing.ts';
import type { StraySeries } from './ownership.ts';
import { findSeries } from './seriesIndex.ts';
import type { NewVolumes } from './storedEvidence.ts';
import { backupNameOf, checksOf, lastCheckOf, mayShareDamage, parseSnapshotName } from './testedBackups.ts';

/**
 * The one verdict on a backup, which alarms, pages, approvals and restores share.
 *
 * Approvals give it live evidence, and `backupInspector.ts` cached evidence.
 */

/** The guest that backups are compared with. */
export interface BackupSubject {
  readonly identity: GuestIdentity;
  /** How its MAC addresses or its UUID have changed. */
  readonly idChanges: readonly IdChange[];
  readonly disks: readonly Pick<GuestDisk, 'key' | 'role' | 'isBackedUp' | 'volume' | 'sizeBytes'>[];
}

/** What the configuration in a backup shows. `unsupported`: the server, or a proxy, does not offer it. */
export type SavedContent =
  | { readonly identity: GuestIdentity; readonly disks: readonly BackupDisk[] }
  | 'damaged'
  | 'unreadable'
  | 'unsupported';

/** What is known beyond the list. */
export interface BackupEvidence {
  readonly kind?: 'qemu' | 'lxc' | undefined;
  readonly subject?: BackupSubject | undefined;
  /** That of the guest's VMID. Without it, the backups are compared with no guest. */
  readonly timeline?: VmidTimeline | undefined;
  /** Whether the task list of the guest's node could not be read. */
  readonly hasUnreadTasks?: boolean | undefined;
  /** By volume ID. */
  readonly saved?: ReadonlyMap<string, SavedContent>;
  /** Whose the older backups with this VMID are, where a survey has read that. */
  readonly series?: readonly StraySeries[];
  /** The results of test restores of backups with this VMID, on any storage. */
  readonly tests?: readonly TestedBackup[] | undefined;
  readonly newVolumes?: NewVolumes | undefined;
  /** Whether a backup counts until it has been inspected, as when a task log shows that this guest was backed up. */
  readonly isPresumedOwn?: boolean;
}

/** A backup with its verdict. */
export interface JudgedBackup {
  readonly volume: ListedBackup;
  readonly storage: string;
  readonly verdict: BackupVerdict;
  /** Set if its verdict is `unknown` because nothing proves that it is of this guest. */
  readonly unproven?: Unproven;
  /** The disks that it contains; `null` if they are not known. */
  readonly disks: readonly BackupDisk[] | null;
  /** The guest's volumes that were created after it, whatever their names. */
  readonly newerVolumes: readonly string[];
  /** The guest's current disks that it lacks; `null` if it has not been inspected. */
  readonly missingDisks: readonly string[] | null;
}

/** A backup server reports the logical size, so a smaller backup can hold only a configuration. */
const minDiskBytes = 16 * 1024;

/** The most that an EFI disk and a TPM state add to a backup. */
const maxFirmwareBytes = 16 * 1024 ** 2;

/** Judges the backups with one VMID on one storage, and returns them newest first. */
export function judgeBackups(listing: BackupListing, evidence: BackupEvidence): JudgedBackup[] {
  /** When damage was last found in a backup of each guest type. They share chunks on a backup server. */
  const damageFoundAt = new Map<string | null, number>();
  const recordDamage = (volume: PveVolume, unknownTime: number): void => {
    if (volume.verification?.state !== 'failed') return;
    const kind = backupKindOf(volume);
    damageFoundAt.set(
      kind,
      Math.max(damageFoundAt.get(kind) ?? 0, verificationTimeOf(volume) ?? unknownTime),
    );
  };
  // A periodic verification reaches the oldest backup first, so damage there also puts the newer ones in doubt.
  for (const volume of listing.volumes) recordDamage(volume, 0);
  /** Only the newest backups are inspected. Older ones are assumed to have the same owner and disks. */
  const presumed = evidence.isPresumedOwn ? 'usable' : 'unknown';
  let inherited: BackupVerdict = presumed;
  /** The size of the last backup without data. A much larger one is from before the disks were excluded. */
  let emptyBytes = Number.POSITIVE_INFINITY;
  let hasInspectedNewer = false;
  const keyProblems = new Map(
    [...groupBy(listing.volumes, ({ encrypted }) => encrypted)].map(([key, volumes]) => [
      key,
      findKeyProblem(
        key,
        listing.key,
        volumes.flatMap(({ volid }) => evidence.saved?.get(volid) ?? []),
      ),
    ]),
  );
  const checks = checksOf(listing, evidence.tests ?? []);
  return listing.volumes.toSorted(byNewest).map((volume) => {
    const kind = backupKindOf(volume);
    const saved = evidence.saved?.get(volume.volid);
    const relation = relateBackup(volume, evidence);
    const content = judgeContent(volume, evidence, relation, hasInspectedNewer);
    const check = checks.length === 0 ? undefined : lastCheckOf(backupNameOf(volume.volid), checks);
    const problem =
      findDamage(volume, saved, damageFoundAt.get(kind), check) ??
      findSharedDamage(volume, checks, evidence) ??
      keyProblems.get(volume.encrypted);
    recordDamage(volume, Number.POSITIVE_INFINITY);
    if (saved !== undefined) inherited = content ?? inherited;
    // If every inspected backup is damaged, a successful task is no evidence for the older ones.
    if (saved === 'damaged' && !hasInspectedNewer && inherited === 'usable') inherited = 'unknown';
    hasInspectedNewer ||= typeof saved === 'object' && content !== null;
    if (content === 'noData') emptyBytes = volume.size ?? emptyBytes;
    const predatesExclusion = inherited === 'noData' && (volume.size ?? 0) > emptyBytes + maxFirmwareBytes;
    const disks = disksIn(volume, saved);
    const newerVolumes = findNewerVolumes(volume, evidence);
    // An unread backup from before a break is assumed to be of the same guest as the next one.
    const isOfOther = relation === 'unproven' ? inherited === 'otherGuest' : content === 'otherGuest';
    const verdict =
      isOfOther || isOfTwin(volume, evidence)
        ? 'otherGuest'
        : (problem ?? content ?? (predatesExclusion ? presumed : inherited));
    return {
      volume,
      storage: listing.storage,
      verdict,
      ...(relation === 'unproven' &&
        verdict === 'unknown' &&
        evidence.timeline && { unproven: { canConfirm: canBeConfirmed(evidence.timeline) } }),
      disks,
      newerVolumes,
      missingDisks: findMissingDisks(evidence.subject, disks, newerVolumes),
    };
  });
}

/** Judges the backups of one guest on several storages, and returns them newest first. */
export function judgeListings(listings: readonly BackupListing[], evidence: BackupEvidence): JudgedBackup[] {
  return listings
    .flatMap((listing) => judgeBackups(listing, evidence))
    .sort((a, b) => byNewest(a.volume, b.volume));
}

/** Proxmox substitutes 1 if the backup server reports no size, which it does until the backup is complete. */
export function isUnfinished({ size }: PveVolume): boolean {
  return size === 1;
}

/** Returns when a backup was last verified, in epoch seconds. */
export function verificationTimeOf({ verification }: PveVolume): number | null {
  return parsePbsUpid(verification?.upid)?.startSeconds ?? null;
}

function disksIn({ diskKeys }: ListedBackup, saved: SavedContent | undefined): JudgedBackup['disks'] {
  if (typeof saved === 'object') return saved.disks;
  return diskKeys?.map((key) => ({ key, volume: null, sizeBytes: null })) ?? null;
}

function findNewerVolumes({ ctime }: PveVolume, { newVolumes, timeline }: BackupEvidence): string[] {
  if (newVolumes === undefined || ctime === null) return [];
  // A later restore has filled the volumes from a backup.
  const sinceSeconds = Math.max(ctime, timeline === undefined ? 0 : periodAt(timeline).fromSeconds);
  return Object.entries(newVolumes).flatMap(([volume, atMs]) =>
    Math.floor(atMs / 1000) > sinceSeconds ? volume : [],
  );
}

function findMissingDisks(
  subject: BackupSubject | undefined,
  saved: JudgedBackup['disks'],
  newerVolumes: readonly string[],
): string[] | null {
  if (subject === undefined || saved === null) return null;
  const isSaved = (disk: BackupSubject['disks'][number]): boolean =>
    // The size of an EFI disk depends on its storage.
    disk.role === 'efi' ? saved.some(({ key }) => key === disk.key) : isSavedDisk(disk, subject.disks, saved);
  return subject.disks.flatMap((disk) =>
    isSaved(disk) && !newerVolumes.includes(disk.volume) ? [] : disk.key,
  );
}

function byNewest(a: PveVolume, b: PveVolume): number {
  // A name ends with the time of its backup.
  return (b.ctime ?? 0) - (a.ctime ?? 0) || compareNatural(b.volid, a.volid);
}

function findDamage(
  volume: PveVolume,
  saved: SavedContent | undefined,
  damageFoundAt: number | undefined,
  check: TestedBackup | undefined,
): BackupVerdict | null {
  const state = volume.verification?.state;
  if (isUnfinished(volume)) return 'unfinished';
  if (state === 'failed' || volume.size === 0 || saved === 'damaged') return 'damaged';
  if (check !== undefined && check.result !== 'intact') return check.result;
  if (state !== undefined && state !== 'ok') return 'unknown';
  const intactAt =
    check === undefined ? (verificationTimeOf(volume) ?? volume.ctime ?? 0) : check.atMs / 1000;
  return damageFoundAt !== undefined && intactAt < damageFoundAt ? 'doubtful' : null;
}

function findSharedDamage(
  { volid }: PveVolume,
  checks: readonly TestedBackup[],
  evidence: BackupEvidence,
): BackupVerdict | null {
  const isShared = checks.some(
    (check) =>
      check.result === 'damaged' &&
      mayShareDamage(backupNameOf(volid), check, checks) &&
      relateToGuest({ atSeconds: parseSnapshotName(check.name)?.ctime ?? null, identity: null }, evidence) !==
        'other',
  );
  return isShared ? 'doubtful' : null;
}

/** @param attempts the results of reading the backups that have this key. */
function findKeyProblem(
  key: string | null,
  storageKey: BackupListing['key'],
  attempts: readonly SavedContent[],
): BackupVerdict | null {
  if (key === null) return null;
  if (storageKey && storageKey !== '1' && key !== '1')
    return shortKey(key) === shortKey(storageKey) ? null : 'needsKey';
  // Proxmox uses a key file that was copied into place even if the storage's configuration does not mention it.
  if (attempts.some((attempt) => typeof attempt === 'object')) return null;
  if (storageKey) return attempts.includes('unreadable') ? 'unknown' : null;
  return storageKey === null && attempts.length > 0 ? 'needsKey' : 'unknown';
}

/** Returns whose backup it is. Its identity comes from its inspection, or else from a survey. */
function relateBackup(volume: PveVolume, evidence: BackupEvidence): Relation {
  const { kind, saved, series, timeline, isPresumedOwn } = evidence;
  if (kind === undefined || timeline === undefined) return 'unknown';
  if ((backupKindOf(volume) ?? kind) !== kind) return 'other';
  const content = saved?.get(volume.volid);
  const surveyed = series?.length ? findSeries(series, volume) : undefined;
  // A list has backups under a former VMID only if a survey has traced them to this guest.
  const isRenumbered = (volume.vmid ?? timeline.vmid) !== timeline.vmid;
  const presumed = isPresumedOwn === undefined ? undefined : isPresumedOwn ? 'presumed' : 'unlogged';
  return relateToGuest(
    {
      atSeconds: volume.ctime,
      identity: typeof content === 'object' ? content.identity : (surveyed?.identity ?? null),
      origin: isRenumbered ? 'presumed' : presumed,
      backupName: periodAt(timeline).start?.source && findRestoredArchive(volume.volid)?.name,
      ...(isRenumbered && { timeline: null }),
    },
    evidence,
  );
}

/** Compares a guest that had the VMID with the one that has it now. Without a time, only the identity decides. */
export function relateToGuest(
  past: Partial<Omit<PastGuest, 'atSeconds'>> &
    Pick<PastGuest, 'identity'> & { readonly atSeconds: number | null },
  { timeline, subject, hasUnreadTasks }: BackupEvidence,
): Relation {
  if (timeline === undefined) return 'unknown';
  return relateGuests(
    { timeline, ...past, atSeconds: past.atSeconds ?? Number.MAX_SAFE_INTEGER },
    { timeline, identity: subject?.identity ?? null, idChanges: subject?.idChanges, hasUnreadTasks },
  );
}

/** Judges whether a backup is the guest's, and has any data. Returns `null` if there is no evidence. */
function judgeContent(
  volume: PveVolume,
  { kind, subject, saved: savedById }: BackupEvidence,
  relation: Relation,
  hasInspectedNewer: boolean,
): BackupVerdict | null {
  if (kind === undefined) return null;
  if (relation === 'other') return 'otherGuest';
  if (relation === 'unproven') return 'unknown';
  const isConfigOnly = volume.format === 'pbs-vm' && (volume.size ?? minDiskBytes) < minDiskBytes;
  if (subject === undefined) return isConfigOnly ? 'unknown' : null;
  const saved = savedById?.get(volume.volid);
  const dataDisks = subject.disks.filter(({ role }) => role === 'data');
  // Today's settings are only a guess about the newest backup, until it has been inspected.
  const hasData =
    typeof saved === 'object'
      ? saved.disks.some(({ key }) => parseDisk(key, '').role === 'data')
      : !isConfigOnly && (hasInspectedNewer || dataDisks.some(({ isBackedUp }) => isBackedUp));
  if (dataDisks.length > 0 && !hasData) return 'noData';
  if (saved === 'unsupported') return 'usable';
  return relation === 'same' && typeof saved === 'object' ? 'usable' : null;
}

/** A later restore may have read the twin's backup, which the next survey finds out. */
function isOfTwin(volume: PveVolume, { series, timeline }: BackupEvidence): boolean {
  if (!series?.length || findSeries(series, volume)?.isOfTwin !== true) return false;
  return timeline === undefined || periodAt(timeline).fromSeconds <= (volume.ctime ?? 0);
}
