import { dayMs } from '../../../base/units.ts';
import { type BackupCopy, backupCopySchema } from '../../../contract/model/storage/backupCopy.ts';
import type { GuestBackupJob } from '../../../contract/model/storage/backupCoverage.ts';
import { isOwnBackup } from '../../../domain/states/backupStates.ts';
import { shortKey } from '../storage/storageSites.ts';
import type { BackupListing } from './backupListing.ts';
import { type BackupEvidence, type JudgedBackup, judgeBackups, verificationTimeOf } from './judgeBackups.ts';
import type { SyncedListing } from './serverBackups.ts';
import { backupNameOf } from './testedBackups.ts';

/** Summarizes the judged backups of a guest by place and by day. */

/** A guest's backups in one place. */
export interface JudgedPlace {
  readonly copy: BackupCopy;
  readonly backups: readonly JudgedBackup[];
}

/** Where a list of backups is, and how current it is. */
export type PlaceLocation = Partial<
  Pick<BackupCopy, 'node' | 'server' | 'datastore' | 'namespace' | 'behindSinceMs' | 'isJobOff'>
> &
  Pick<BackupCopy, 'storage' | 'staleReason'>;

const dayCount = 30;
/** How far a copy may lag behind the guest's newest backup while its job is off. */
const maxLagMs = 14 * dayMs;

/** Judges the backups in one place. */
export function judgePlace(
  location: PlaceLocation,
  listing: BackupListing,
  evidence: BackupEvidence,
): JudgedPlace {
  const { storage, staleReason, node = null, server = null, datastore = null, namespace = null } = location;
  const backups = judgeBackups(listing, evidence);
  const usable = backups.filter(({ verdict }) => verdict === 'usable');
  const newest = backups.find(isOwnBackup);
  const source =
    usable[0] ?? backups.find(({ verdict }) => ['doubtful', 'unknown', 'needsKey'].includes(verdict));
  const test = evidence.tests?.findLast(({ storage: tested, name }) =>
    listing.volumes.some(({ volid }) => volid === `${tested}:${name}`),
  );
  const key = source?.volume.encrypted ?? null;
  const verifiedAt = newest === undefined ? null : verificationTimeOf(newest.volume);
  return {
    backups,
    copy: {
      storage,
      node,
      server,
      datastore,
      namespace,
      verdict: (newest ?? backups[0])?.verdict ?? null,
      ...(newest?.unproven && { unproven: newest.unproven }),
      newestMs: timeOf(newest),
      usableMs: timeOf(usable[0]),
      backup: source === undefined ? null : backupNameOf(source.volume.volid),
      sizeBytes: source?.volume.size ?? null,
      disks: source?.disks?.slice() ?? null,
      ...(source?.newerVolumes.length ? { newerVolumes: [...source.newerVolumes] } : {}),
      lastFailure: null,
      lastTest: test === undefined ? null : { backup: test.name, atMs: test.atMs, result: test.result },
      oldestUsableMs: timeOf(usable.at(-1)),
      usableCount: usable.length,
      verification: newest === undefined ? null : verificationOf(newest),
      verifiedAtMs: verifiedAt === null ? null : verifiedAt * 1000,
      key: key === null ? null : shortKey(key),
      isJobOff: location.isJobOff ?? false,
      behindSinceMs: location.behindSinceMs ?? null,
      staleReason,
    },
  };
}

/** A guest's synced copies, without the time of their listing, which changes with every poll. */
export interface SyncedList extends Omit<SyncedListing, 'listedAtMs'> {
  readonly wasListed: boolean;
  readonly isPresumedOwn: boolean;
}

/** Keeps what the verdict on synced copies depends on. */
export function toSyncedList({ listedAtMs, ...synced }: SyncedListing, isPresumedOwn: boolean): SyncedList {
  return { ...synced, wasListed: listedAtMs > 0, isPresumedOwn };
}

/** Judges synced copies. What was read from an original applies to its copy, except for damage. */
export function judgeSyncedPlace(synced: SyncedList, evidence: BackupEvidence): JudgedPlace {
  if (synced.isUnconfirmed) return judgePlace(synced, synced.listing, { kind: evidence.kind });
  const saved = new Map([...(evidence.saved ?? [])].filter(([, content]) => content !== 'damaged'));
  // The list names the storage of the originals, but only a test through the copy's own storage has read the copy.
  const tests = evidence.tests
    ?.filter(({ storage }) => storage === synced.storage)
    .map((test) => ({ ...test, storage: synced.listing.storage }));
  const place = judgePlace(synced, synced.listing, {
    ...evidence,
    saved,
    tests,
    isPresumedOwn: synced.isPresumedOwn,
  });
  return synced.wasListed ? place : { ...place, copy: { ...place.copy, verdict: 'unknown' } };
}

/** Adds a guest's unresolved failures to their places. A storage that has no backup of it yet gets a record too. */
export function withFailures(
  places: readonly JudgedPlace[],
  failures: ReadonlyMap<string, BackupCopy['lastFailure']>,
): JudgedPlace[] {
  const empty = [...failures.keys()]
    .filter((storage) => !places.some(({ copy }) => copy.storage === storage))
    .map((storage) => ({
      backups: [],
      copy: backupCopySchema.parse({ storage, verdict: 'unfinished', usableCount: 0 }),
    }));
  return [...places, ...empty].map(({ copy, backups }) => ({
    backups,
    copy: { ...copy, lastFailure: failures.get(copy.storage ?? '') ?? null },
  }));
}

/** Marks the copies that have fallen behind because their job is off. A copy that would be lost with its guest is not missed. */
export function withStoppedJobs(
  places: readonly JudgedPlace[],
  jobs: readonly GuestBackupJob[],
  sharesHardware: (copy: BackupCopy) => boolean,
): JudgedPlace[] {
  const newestMs = Math.max(...places.flatMap(({ copy }) => copy.usableMs ?? []));
  return places.map((place) => {
    const { copy, backups } = place;
    const own = jobs.filter(({ storage }) => storage !== null && storage === copy.storage);
    const isJobOff = (copy.isJobOff || own.length > 0) && own.every(({ state }) => state === 'disabled');
    if (!isJobOff) return place;
    const isBehind = copy.newestMs !== null && newestMs - copy.newestMs > maxLagMs && !sharesHardware(copy);
    return {
      backups,
      copy: { ...copy, isJobOff, behindSinceMs: isBehind ? copy.newestMs : copy.behindSinceMs },
    };
  });
}

/** Two storages can lead to the same datastore, which holds only one copy. */
export function withoutAliases(places: readonly JudgedPlace[]): JudgedPlace[] {
  const keys = places.map(({ copy: { server, datastore, namespace, newestMs, verdict } }) =>
    server === null ? null : [server, datastore, namespace, newestMs, verdict].join(),
  );
  return places.filter(
    (_place, index) => keys[index] === null || keys.indexOf(keys[index] ?? null) === index,
  );
}

function timeOf(backup: JudgedBackup | undefined): number | null {
  return backup?.volume.ctime == null ? null : backup.volume.ctime * 1000;
}

function verificationOf({ volume }: JudgedBackup): BackupCopy['verification'] {
  const { verification, hasInheritedVerification, format } = volume;
  if (hasInheritedVerification === true) return 'inherited';
  if (verification === null) return format?.startsWith('pbs-') ? 'notVerified' : null;
  return verification.state === 'ok' || verification.state === 'failed' ? verification.state : 'unknown';
}

/** The time of each of a guest's backups, and one character for its verdict. Judged backups are too large to keep. */
export interface BackupTimeline {
  readonly timesMs: readonly number[];
  readonly marks: string;
}

/** Keeps what {@link describeDays} needs. */
export function toTimeline(places: readonly JudgedPlace[]): BackupTimeline {
  const own = places.flatMap(({ backups }) => backups.filter(isOwnBackup));
  return { timesMs: own.map((backup) => timeOf(backup) ?? 0), marks: own.map(markOf).join('') };
}

function markOf(backup: JudgedBackup): string {
  if (backup.verdict === 'usable') return verificationOf(backup) === 'ok' ? 'v' : 'u';
  return backup.verdict === 'unknown' ? '?' : 'x';
}

/** Returns `days` of a guest's coverage. @param isComplete whether a day without a listed backup has none. */
export function describeDays(
  { timesMs, marks }: BackupTimeline,
  isComplete: boolean,
  nowMs: number,
  utcOffsetMinutes: number,
): string {
  const dayOf = (timeMs: number): number => Math.floor((timeMs + utcOffsetMinutes * 60_000) / dayMs);
  const days = Array.from({ length: dayCount }, () => '-');
  const ranks = '-x?uv';
  for (const [position, timeMs] of timesMs.entries()) {
    // A node's clock can be ahead.
    const index = dayCount - 1 - Math.max(0, dayOf(nowMs) - dayOf(timeMs));
    const mark = marks.charAt(position);
    if (index >= 0 && ranks.indexOf(mark) > ranks.indexOf(days[index] ?? '-')) days[index] = mark;
  }
  return isComplete ? days.join('') : days.join('').replaceAll('-', '?');
}
