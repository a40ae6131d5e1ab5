import { isTestCopy, needsBackup } from '../../../contract/model/guests/testCopy.ts';
import type { BackupJob, BackupStatus } from '../../../contract/model/storage/backupStatus.ts';
import { normalizeRetention } from '../../../contract/operate/retention.ts';
import { countHealths } from '../../../domain/backups/backupHealth.ts';
import {
  findUnusableJobStorage,
  hasCorruptBackup,
  hasUsableBackup,
} from '../../../domain/states/backupStates.ts';
import type { ClusterBackups } from './backupRecords.ts';
import type { GuestJobState } from './guestJobState.ts';
import { worstState } from './jobCoverage.ts';
import { jobDefinition } from './jobDefinition.ts';
import { type JobMembership, recentlyLostVmids } from './jobMembership.ts';
import type { ScheduledJob } from './scheduledJob.ts';

/** Sums up the backup records of a cluster's guests. */

/** The cluster record lists at most this many guests that are in no job, because it is sent with every update. */
const maxUncoveredVmids = 100;

/** Maps each storage that must be checked for missing backups to whether its cached content list is outdated. */
export function storagesToList({ inputs, guests }: ClusterBackups): Map<string, boolean> {
  const storages = new Map<string, boolean>();
  for (const record of new Set(guests.map((entry) => entry.record))) {
    const scheduled = record.jobs.flatMap(({ storage, presence, state }) =>
      storage === null || presence === 'hidden' || (presence === null && state !== 'notRun') ? [] : storage,
    );
    // Other storages matter only for a guest that has no reliable backup from a job.
    const isSearching =
      record.jobs.every(
        ({ presence }) => presence === null || presence === 'hidden' || presence === 'missing',
      ) ||
      record.storages.some(({ verdict = 'usable' }) => verdict !== 'usable') ||
      (record.backup.unsavedDisks ?? record.backup.sharedStorage ?? record.backup.possiblySharedStorage) !==
        undefined;
    const others = record.storages.flatMap(({ storage, content }) =>
      isSearching && content !== 'notVisible' ? storage : [],
    );
    const empty = isSearching
      ? inputs.reader.content.storages.filter(
          (name) => !record.storages.some(({ storage }) => storage === name),
        )
      : [];
    const stopped = record.storages.flatMap(({ storage, content }) =>
      content !== 'notVisible' &&
      record.jobs.some((job) => job.storage === storage && job.state === 'disabled')
        ? storage
        : [],
    );
    for (const storage of [...scheduled, ...stopped, ...others, ...empty])
      storages.set(storage, record.outdated.includes(storage) || storages.get(storage) === true);
  }
  return storages;
}

/** Whether a guest's result is unknown and awaits the first list of a storage or its own first inspection. */
export function awaitsFirstReads(backups: ClusterBackups): boolean {
  const { content, inspector } = backups.inputs.reader;
  const open = backups.guests.filter(
    ({ guest, record }) => record.backup.health === 'unknown' && needsBackup(guest),
  );
  return (
    open.some(({ guest }) => inspector.awaitsFirstInspection(guest)) ||
    [...storagesToList({ ...backups, guests: open }).keys()].some((name) => content.awaitsFirstList(name))
  );
}

/** Returns the error of a read that keeps failing, if it may hide a problem of a guest. */
export function findReadFailure({ inputs, guests }: ClusterBackups): string | null {
  const { jobs, content, inspector, logs, onlineNodes } = inputs.reader;
  if (jobs?.isFailing) return jobs.error;
  const listFailure = content.failure;
  if ((listFailure ?? logs.failure) === null && inspector.failures.size === 0) return null;
  for (const { guest, record } of guests) {
    if (!needsBackup(guest)) continue;
    const isUsable = hasUsableBackup(record);
    if (isUsable === null && listFailure !== null) return listFailure;
    if (isUsable === false || !onlineNodes.includes(guest.node ?? '')) continue;
    const failure = inspector.failures.get(guest.vmid) ?? (record.state === 'unknown' ? logs.failure : null);
    if (failure !== null) return failure;
  }
  return null;
}

/** Returns whether an enabled job includes each guest that needs backups, by VMID; `null` if that is unknown. */
export function jobMembers(
  { guests }: ClusterBackups,
  unlistedVmids: Iterable<number>,
): Map<number, boolean | null> {
  const hasJob = new Map<number, boolean | null>();
  for (const vmid of unlistedVmids) hasJob.set(vmid, null);
  for (const { guest, record } of guests) {
    const isCovered = record.jobs.some(({ state }) => state !== 'disabled');
    if (needsBackup(guest)) hasJob.set(guest.vmid, isCovered || (record.state === 'noJob' ? false : null));
  }
  return hasJob;
}

/** Summarizes the cluster for its record. */
export function summarizeCluster(backups: ClusterBackups, membership: JobMembership): BackupStatus {
  const { inputs, guests } = backups;
  const { index, nodes, nodeState, jobsProblem, isPoolVisible } = inputs.jobs.inputs;
  const { evaluators, selectionProblem, stalledBackups } = inputs.jobs;
  const { content } = inputs.reader;
  const servers = content.servers?.servers ?? [];
  const jobs = [...evaluators].map(([job, { lastRunMs }]) =>
    summarizeJob(
      job,
      lastRunMs,
      inputs.reader.settings.retentionOf(job, job.node ?? nodes[0] ?? null),
      guests.flatMap(({ guest, record }) =>
        record.jobs.flatMap((state) =>
          state.id === job.id
            ? [{ ...state, vmid: guest.vmid, hasNoJob: record.state === 'noJob', isCopy: isTestCopy(guest) }]
            : [],
        ),
      ),
      job.selection.pool !== null && !isPoolVisible(job.selection.pool) ? selectionProblem : null,
    ),
  );
  const covered = guests.filter(({ record }) => record.jobs.some(({ state }) => state !== 'disabled'));
  const uncovered = guests.filter(({ guest, record }) => record.state === 'noJob' && needsBackup(guest));
  const results = guests.flatMap(({ guest, record }) =>
    needsBackup(guest) ? [hasUsableBackup(record)] : [],
  );
  const tooOld = covered.filter(({ record }) => record.exceededAgeHours !== null);
  const formerMembers = new Set(membership.lost.map(({ vmid }) => vmid));
  const lostJobVmids = recentlyLostVmids(membership, index.sources.nowMs);
  const { exposed = [], pruned = [] } = inputs.reader.stored.ownership ?? {};
  const readFailure = findReadFailure(backups);
  const problems = [
    jobsProblem,
    selectionProblem,
    // Include the nodes of covered guests, because `nodes` omits those that are offline.
    ...[...new Set([...nodes, ...covered.flatMap(({ guest }) => guest.node ?? [])])].map(
      (node) => nodeState(node).problem,
    ),
    ...jobs.map(({ reason }) => reason),
  ];
  return {
    jobs: index.sources.jobs === null ? null : jobs,
    stalled: [...stalledBackups],
    tooOldVmids: tooOld.map(({ guest }) => guest.vmid),
    ...(tooOld.length > 0 && {
      tooOldHours: Math.min(...tooOld.map(({ record }) => record.exceededAgeHours ?? 0)),
    }),
    corruptVmids: guests.flatMap(({ guest, record }) => (hasCorruptBackup(record) ? guest.vmid : [])),
    unusableVmids: guests.flatMap(({ guest, record }) =>
      findUnusableJobStorage(record) === undefined ? [] : guest.vmid,
    ),
    withoutBackupCount: results.filter((isUsable) => isUsable === false).length,
    ...(readFailure !== null && { readFailure }),
    ...(awaitsFirstReads(backups) && { isPending: true }),
    uncheckedCount: results.filter((isUsable) => isUsable === null).length,
    healthCounts: countHealths(
      guests.flatMap(({ guest, record }) => (needsBackup(guest) ? (record.backup.health ?? 'unknown') : [])),
    ),
    ...(servers.length > 0 && { servers: [...servers] }),
    oldestSuccessMs: earliest(covered.map(({ record }) => record.lastSuccessMs)),
    uncoveredCount: selectionProblem === null ? uncovered.length : null,
    uncoveredVmids: uncovered
      .map(({ guest }) => guest.vmid)
      // Former members are kept, because this list shows that the end of their alarms is no recovery.
      .sort((a, b) => Number(formerMembers.has(b)) - Number(formerMembers.has(a)) || a - b)
      .slice(0, maxUncoveredVmids)
      .sort((a, b) => a - b),
    ...(lostJobVmids.length > 0 && { lostJobVmids }),
    ...(exposed.length > 0 && { exposed: exposed.map(({ seen: _, ...row }) => row) }),
    ...(pruned.length > 0 && { pruned }),
    isComplete: inputs.jobs.isComplete,
    unknown: [...new Set(problems.flatMap((problem) => problem ?? []))],
  };
}

function earliest(times: readonly (number | null)[]): number | null {
  return times.reduce((min, time) => (time === null || (min !== null && min <= time) ? min : time), null);
}

/** @param selectionProblem why the job's guests are not known. */
function summarizeJob(
  job: ScheduledJob,
  lastRunMs: number | null,
  retention: string | null,
  guests: readonly (GuestJobState & {
    readonly vmid: number;
    readonly hasNoJob: boolean;
    readonly isCopy: boolean;
  })[],
  selectionProblem: string | null,
): BackupJob {
  const { id, comment, schedule, storage, isEnabled, isTurnedOff, node, selection, mode, dumpdir } = job;
  const missed = guests.filter(({ missedAtMs }) => missedAtMs !== null);
  // A guest that was added after the last run does not change the state of the job.
  const guestsWithResult = guests.flatMap(({ ownState }) =>
    ownState === 'notRun' ? [] : { state: ownState },
  );
  const presences = new Set(guests.map(({ presence }) => presence));
  const testCopyCount = guests.filter(({ isCopy }) => isCopy).length;
  const idleState =
    selectionProblem !== null ? 'unknown' : guests.length > 0 && lastRunMs !== null ? 'ok' : 'notRun';
  return {
    id,
    comment,
    schedule,
    storage,
    ...(retention !== null && { retention: normalizeRetention(retention) }),
    definition: jobDefinition(job),
    ...(node !== null && { node }),
    ...(selection.pool !== null && { pool: selection.pool }),
    ...((mode === 'stop' || mode === 'suspend') && { mode }),
    ...(dumpdir != null && { isRootOnly: true, directory: dumpdir }),
    ...(isTurnedOff === true && {
      uncoveredVmids: guests
        .flatMap(({ vmid, hasNoJob }) => (hasNoJob ? vmid : []))
        .slice(0, maxUncoveredVmids),
    }),
    state: isEnabled ? (worstState(guestsWithResult) ?? idleState) : 'disabled',
    reason: guests.find(({ state }) => state === 'unknown')?.reason ?? selectionProblem,
    guestCount: guests.length,
    ...(testCopyCount > 0 && { testCopyCount }),
    lastRunMs,
    missedVmids: missed.map(({ vmid }) => vmid).sort((a, b) => a - b),
    missedAtMs: earliest(missed.map(({ missedAtMs }) => missedAtMs)),
    ...(missed.length > 0 && missed.every(({ isOverrunning }) => isOverrunning) && { isOverrunning: true }),
    missingVmids: guests
      .flatMap(({ vmid, presence }) => (presence === 'missing' ? vmid : []))
      .sort((a, b) => a - b),
    isStorageChecked:
      !presences.has('unknown') &&
      !presences.has('outdated') &&
      (!presences.has('hidden') || presences.has('present') || presences.has('missing')),
  };
}
