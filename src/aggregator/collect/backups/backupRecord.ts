import { deepEqual } from '../../../base/deepEqual.ts';
import { internJson } from '../../../base/interner.ts';
import type { ProfileDisk } from '../../../contract/model/guests/guestProfile.ts';
import type { BackupAvailability } from '../../../contract/model/storage/backupAvailability.ts';
import type { BackupCopy } from '../../../contract/model/storage/backupCopy.ts';
import type { GuestBackupStorage, GuestCoverage } from '../../../contract/model/storage/backupCoverage.ts';
import { backedUpBytes, findUnsavedDisks } from '../../../domain/backups/backupDisks.ts';
import { backupHealthOf, withSyncedCopies } from '../../../domain/backups/backupHealth.ts';
import { recentBackupPlaces, type SharedHardware } from '../../../domain/backups/sharedHardware.ts';
import type { CopyLocation } from '../../../domain/hardware/storageMap.ts';
import {
  evaluateBackups,
  findUnusableJobStorage,
  hasCorruptBackup,
} from '../../../domain/states/backupStates.ts';
import { backupMessages } from './backupMessages.ts';
import {
  type BackupTimeline,
  judgeSyncedPlace,
  type SyncedList,
  toTimeline,
  withFailures,
  withoutAliases,
  withStoppedJobs,
} from './backupPlaces.ts';
import type { StorageInputs } from './guestStorages.ts';
import { guestStorages } from './guestStorages.ts';
import type { JobCoverage } from './jobCoverage.ts';
import type { BackupEvidence } from './judgeBackups.ts';

/** The one evaluation of a guest's backups. It is a pure function of the guest's inputs. */

/** Everything that a guest's record depends on. */
export interface GuestInputs {
  readonly node: string | null;
  readonly isTemplate: boolean;
  /** Whether the guest is less than a day old. */
  readonly isNew: boolean;
  /** `undefined` until the configuration has been read. */
  readonly disks: readonly ProfileDisk[] | undefined;
  readonly schedule: JobCoverage;
  readonly failures: readonly (readonly [storage: string, failure: BackupCopy['lastFailure']])[];
  readonly storages: readonly StorageInputs[];
  readonly synced: readonly SyncedList[];
  /** Why the credential may not see every storage; `null` if it does. */
  readonly hiddenStoragesReason: string | null;
  readonly evidence: BackupEvidence;
  readonly awaitsInspection: boolean;
  /** Whether the backups had a problem before a restart, and have not been checked again. */
  readonly hasEarlierFinding: boolean;
  /** `null` until the hardware has been read. */
  readonly sharedHardware: SharedHardware | null;
}

/** The state of a guest's backups, according to its jobs and the content of the storages. */
export interface BackupRecord extends JobCoverage, Pick<GuestCoverage, 'storages'> {
  readonly backup: BackupAvailability;
  readonly copies: readonly BackupCopy[];
  readonly timeline: BackupTimeline;
  /** The storages that were listed before the guest's latest backup. */
  readonly outdated: readonly string[];
  readonly awaitsInspection: boolean;
}

/** Whether two inputs give the same record. The two that are not plain data are replaced when they change. */
export function areInputsEqual(a: GuestInputs, b: GuestInputs): boolean {
  return a.sharedHardware === b.sharedHardware && a.evidence.saved === b.evidence.saved && deepEqual(a, b);
}

/** Evaluates the jobs and the stored backups of one guest. */
export function evaluateGuest(inputs: GuestInputs): BackupRecord {
  const { schedule, evidence, node, disks = [], isTemplate, hiddenStoragesReason: reason } = inputs;
  const { jobs, lastSuccessMs } = schedule;
  const { storages, outdated, places: onStorages } = guestStorages(inputs.storages, evidence);
  const synced = inputs.synced.map((list) => judgeSyncedPlace(list, evidence));
  const direct = onStorages.filter(
    ({ copy }) => !synced.some((other) => other.copy.storage === copy.storage && other.backups.length > 0),
  );
  const sharesHardware = (copy: BackupCopy): boolean =>
    inputs.sharedHardware?.findStorage(node, disks, [copy]) != null;
  const places = withFailures(
    withStoppedJobs([...withoutAliases(direct), ...synced], jobs, sharesHardware),
    new Map(inputs.failures),
  );
  const copies = places.map(({ copy }) => copy);
  const backup = {
    ...withSyncedCopies(
      evaluateBackups(
        { jobs, storages: storages.map((storage) => withOwnNodeList(storage, copies, node)), lastSuccessMs },
        reason === null ? null : { state: 'notVisible', reason },
      ),
      synced.map(({ copy }) => copy),
    ),
    ...(inputs.isNew && schedule.state === 'noJob' && { isNew: true }),
    ...findRisks(inputs, { copies, jobs }, recentBackupPlaces({ copies, jobs, storages })),
  };
  if (backup.state === 'usable' && inputs.hasEarlierFinding) {
    backup.state = 'unknown';
    backup.reason = backupMessages.notCheckedAgain();
  }
  const state = stateWithContent({ state: schedule.state, jobs, storages, backup });
  const health = backupHealthOf({ backup, state, reason: schedule.reason, copies, isTemplate });
  // A new backup may end a problem, so it must not wait for the next regular list.
  const hasProblem =
    backup.unsavedDisks !== undefined || storages.some(({ verdict = 'usable' }) => verdict !== 'usable');
  const behind = inputs.storages.flatMap(({ storage, isListBehind }) =>
    hasProblem && isListBehind ? storage : [],
  );
  return {
    state,
    reason: schedule.reason,
    exceededAgeHours: schedule.exceededAgeHours,
    lastSuccessMs,
    jobs,
    storages,
    outdated: [...new Set([...outdated, ...behind])],
    copies,
    backup: internJson({ ...backup, health }),
    timeline: toTimeline(places),
    awaitsInspection: inputs.awaitsInspection,
  };
}

/** A local storage counts as checked if the guest's node lists its latest backup, even while another node is offline. */
function withOwnNodeList(
  found: GuestBackupStorage,
  copies: readonly BackupCopy[],
  node: string | null,
): GuestBackupStorage {
  const own = copies.find(
    (copy) => copy.storage === found.storage && copy.node !== null && copy.node === node,
  );
  const hasLatest =
    own?.staleReason === null && own.verdict === 'usable' && own.newestMs === found.lastSuccessMs;
  return hasLatest && found.content === 'unknown' ? { ...found, content: 'listed', reason: null } : found;
}

function findRisks(
  { node, disks = [], sharedHardware }: GuestInputs,
  { copies, jobs }: { readonly copies: readonly BackupCopy[]; readonly jobs: Readonly<BackupRecord['jobs']> },
  recent: readonly CopyLocation[],
): Omit<BackupAvailability, 'state' | 'reason' | 'health'> {
  const suspected = sharedHardware?.findStorage(node, disks, recent, 'unknown') ?? null;
  const sharedStorage = suspected && (sharedHardware?.findStorage(node, disks, recent) ?? null);
  const stopped = copies.filter(({ isJobOff, behindSinceMs }) => isJobOff && behindSinceMs !== null);
  const stoppedJob = jobs.find(
    ({ storage }) => storage !== null && stopped.some((copy) => copy.storage === storage),
  )?.id;
  const unsavedDisks = findUnsavedDisks(disks, copies).map(({ key }) => key);
  const needsEstimate = disks.length > 1 && jobs.every(({ state }) => state === 'disabled');
  const diskBytes = needsEstimate ? backedUpBytes(disks) : null;
  return {
    ...(diskBytes !== null && { diskBytes }),
    ...(sharedStorage !== null && { sharedStorage }),
    ...(sharedStorage === null && suspected !== null && { possiblySharedStorage: suspected }),
    ...(stopped.length > 0 && { hasStoppedCopy: true }),
    ...(stoppedJob !== undefined && { stoppedJob }),
    ...(unsavedDisks.length > 0 && { unsavedDisks }),
  };
}

/** A job that works is still of no use if its backups are not. */
function stateWithContent(
  coverage: Pick<BackupRecord, 'state' | 'jobs' | 'storages' | 'backup'>,
): BackupRecord['state'] {
  if (!['ok', 'running', 'notRun'].includes(coverage.state)) return coverage.state;
  if (hasCorruptBackup(coverage)) return 'corrupt';
  return findUnusableJobStorage(coverage) === undefined ? coverage.state : 'unusable';
}
