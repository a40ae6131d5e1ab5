import { internJson } from '../../../base/interner.ts';
import type { ProfileDisk } from '../../../contract/model/guests/guestProfile.ts';
import { needsBackup } from '../../../contract/model/guests/testCopy.ts';
import type { BackupAvailability } from '../../../contract/model/storage/backupAvailability.ts';
import type { BackupCopy } from '../../../contract/model/storage/backupCopy.ts';
import type { GuestCoverage } from '../../../contract/model/storage/backupCoverage.ts';
import {
  type BackupJob,
  type BackupJobState,
  type BackupStatus,
  backupJobStates,
  type StalledBackup,
} from '../../../contract/model/storage/backupStatus.ts';
import { findUnsavedDisks } from '../../../domain/backups/backupDisks.ts';
import { backupHealthOf, countHealths, withSyncedCopies } from '../../../domain/backups/backupHealth.ts';
import { recentBackupPlaces, type SharedHardware } from '../../../domain/backups/sharedHardware.ts';
import type { CopyLocation } from '../../../domain/hardware/storageMap.ts';
import {
  evaluateBackups,
  findUnusableJobStorage,
  hasCorruptBackup,
  hasUsableBackup,
} from '../../../domain/states/backupStates.ts';
import { isSelected } from '../../../pve/backupSelection.ts';
import { mapInSlices } from '../polling/mapInSlices.ts';
import { hasSucceeded } from './backupHistory.ts';
import { type BackupIndex, latest } from './backupIndex.ts';
import { backupMessages } from './backupMessages.ts';
import { type JudgedPlace, withFailures, withoutAliases, withStoppedJobs } from './backupPlaces.ts';
import { type GuestJobState, JobEvaluator, type JobStateInputs } from './guestJobState.ts';
import type { StorageInputs } from './guestStorages.ts';
import { guestStorages } from './guestStorages.ts';
import { type JobMembership, recentlyLostVmids } from './jobMembership.ts';
import { type BackupCandidate, type ScheduledJob, selectsGuest } from './scheduledJob.ts';

/** Evaluates whether each guest is being backed up on schedule. */

const hourMs = 3_600_000;

/** A task counts as stalled after this long, if it has also taken twice as long as any successful task on its node. */
const stalledAfterMs = 12 * hourMs;
const stalledFactor = 2;

/** The limit on a node without a successful task, because first backups are the slowest. */
const firstBackupStalledAfterMs = 24 * hourMs;

/** The cluster record lists at most this many guests that are in no job, because it is sent with every update. */
const maxUncoveredVmids = 100;

export interface CoverageInputs extends Omit<JobStateInputs, 'stalledNodes'>, StorageInputs {
  /** Why the credential may not see every storage; `null` if it does. */
  readonly hiddenStoragesReason: string | null;
  /** The online nodes. */
  readonly nodes: readonly string[];
  readonly maxAgeHoursOf: (guest: BackupCandidate) => number | null;
  /** Why the jobs are unknown or not current. */
  readonly jobsProblem: string | null;
  /** The errors of reads that should work and keep failing. */
  readonly jobsFailure: string | null;
  readonly listFailure: string | null;
  readonly isPoolVisible: (pool: string) => boolean;
  /** The monitored backup servers that keep the cluster's backups. */
  readonly servers: readonly string[];
  readonly syncedPlacesOf: (vmid: number) => JudgedPlace[];
  readonly disksOf: (vmid: number) => readonly ProfileDisk[];
  /** `null` until the hardware has been read. */
  readonly sharedHardware: SharedHardware | null;
  /** Whether a guest's backups had a problem before a restart, and have not been checked again. */
  readonly hasEarlierFinding: (vmid: number) => boolean;
}

/** A guest's coverage according to the jobs and the task history. */
export interface JobCoverage extends Pick<GuestCoverage, 'state' | 'reason' | 'lastSuccessMs'> {
  readonly jobs: readonly GuestJobState[];
}

/** A guest's coverage according to its jobs and the content of the storages. */
export interface StoredCoverage extends JobCoverage, ReturnType<typeof guestStorages> {
  readonly backup: BackupAvailability;
}

interface EvaluatedGuest {
  readonly guest: BackupCandidate;
  readonly coverage: StoredCoverage;
}

/** Evaluates the backup jobs of a cluster for each guest. */
export class BackupCoverage {
  readonly #inputs: CoverageInputs;
  readonly #stalledBackups: readonly StalledBackup[];
  readonly #evaluators: ReadonlyMap<ScheduledJob, JobEvaluator>;
  /** Why job membership is uncertain for guests that no known job selects; `null` if it is certain. */
  readonly #selectionProblem: string | null;
  /** The unresolved failures by VMID and storage. */
  readonly #failures = new Map<number, Map<string, BackupCopy['lastFailure']>>();
  #guests: readonly EvaluatedGuest[] | null = null;

  constructor(inputs: CoverageInputs) {
    this.#inputs = inputs;
    const { index, nodes, jobsProblem, isPoolVisible } = inputs;
    this.#stalledBackups = nodes.flatMap((node) =>
      stalledBackups(index, node, inputs.nodeState(node).knownUntilMs),
    );
    const stalledNodes = new Set(this.#stalledBackups.map(({ node }) => node));
    this.#evaluators = new Map(
      index.sources.jobs?.map((job) => [job, new JobEvaluator({ ...inputs, stalledNodes }, job)]),
    );
    const [pool] = index.enabledJobs.flatMap(({ selection }) =>
      selection.pool === null || isPoolVisible(selection.pool) ? [] : [selection.pool],
    );
    const poolProblem = pool === undefined ? null : backupMessages.poolHidden({ pool });
    this.#selectionProblem = index.sources.jobs === null ? jobsProblem : poolProblem;
    for (const { storage, guests, endMs, isPruneFailure } of inputs.failures) {
      if (storage == null || isPruneFailure) continue;
      for (const { vmid, reason } of guests ?? [])
        this.#failures.set(vmid, new Map(this.#failures.get(vmid)).set(storage, { atMs: endMs, reason }));
    }
  }

  get index(): BackupIndex {
    return this.#inputs.index;
  }

  /** Evaluates the jobs and the stored backups of one guest. */
  guest(guest: BackupCandidate): StoredCoverage {
    const { hiddenStoragesReason: reason, index } = this.#inputs;
    const coverage = this.#jobCoverage(guest);
    const stored = guestStorages(this.#inputs, guest.vmid, coverage.jobs);
    const ownRuns = index.ownBackups(guest.vmid);
    const synced = this.#inputs.syncedPlacesOf(guest.vmid);
    const direct = stored.places.filter(
      ({ copy }) => !synced.some((other) => other.copy.storage === copy.storage && other.backups.length > 0),
    );
    const sharesHardware = (copy: BackupCopy): boolean =>
      this.#inputs.sharedHardware?.findStorage(guest.node, this.#inputs.disksOf(guest.vmid), [copy]) != null;
    const places = withFailures(
      withStoppedJobs([...withoutAliases(direct), ...synced], coverage.jobs, sharesHardware),
      this.#failures.get(guest.vmid) ?? new Map(),
    );
    const copies = places.map(({ copy }) => copy);
    const onStorages = evaluateBackups(
      {
        jobs: coverage.jobs,
        storages: stored.storages,
        lastSuccessMs: latest(ownRuns.map(({ run }) => run.startMs)),
      },
      reason === null ? null : { state: 'notVisible', reason },
    );
    const backup = {
      ...withSyncedCopies(
        onStorages,
        synced.map(({ copy }) => copy),
      ),
      ...this.#findRisks(
        guest,
        copies,
        recentBackupPlaces({ copies, jobs: coverage.jobs, storages: stored.storages }),
      ),
    };
    if (backup.state === 'usable' && this.#inputs.hasEarlierFinding(guest.vmid)) {
      backup.state = 'unknown';
      backup.reason = backupMessages.notCheckedAgain();
    }
    const result = { ...coverage, ...stored, places, backup };
    const state = stateWithContent(result);
    const health = backupHealthOf({ ...result, state, copies, isTemplate: guest.template });
    return { ...result, state, backup: internJson({ ...backup, health }) };
  }

  #findRisks(
    { vmid, node }: BackupCandidate,
    copies: readonly BackupCopy[],
    recent: readonly CopyLocation[],
  ): Omit<BackupAvailability, 'state' | 'reason' | 'health'> {
    const { disksOf, sharedHardware } = this.#inputs;
    const disks = disksOf(vmid);
    const suspected = sharedHardware?.findStorage(node, disks, recent, 'unknown') ?? null;
    const sharedStorage = suspected && (sharedHardware?.findStorage(node, disks, recent) ?? null);
    const hasStoppedCopy = copies.some(({ isJobOff, behindSinceMs }) => isJobOff && behindSinceMs !== null);
    const unsavedDisks = findUnsavedDisks(disks, copies).map(({ key }) => key);
    return {
      ...(sharedStorage !== null && { sharedStorage }),
      ...(sharedStorage === null && suspected !== null && { possiblySharedStorage: suspected }),
      ...(hasStoppedCopy && { hasStoppedCopy }),
      ...(unsavedDisks.length > 0 && { unsavedDisks }),
    };
  }

  /** Returns whether each guest has a usable backup, by VMID. Equal results share one object. */
  availability(): Map<number, BackupAvailability> {
    return new Map(this.#allGuests().map(({ guest, coverage }) => [guest.vmid, coverage.backup]));
  }

  #jobCoverage(guest: BackupCandidate): JobCoverage {
    const { index, jobsProblem } = this.#inputs;
    const jobs = [...this.#evaluators].flatMap(([job, evaluator]) =>
      selectsGuest(job, guest) ? [evaluator.stateFor(guest)] : [],
    );
    const lastSuccessMs = index.lastBackupMs(guest.vmid, null);
    const commonFields = { jobs, lastSuccessMs };
    const state = worstState(jobs);
    if (state === null || state === 'disabled')
      return {
        ...commonFields,
        state: this.#selectionProblem === null ? 'noJob' : 'unknown',
        reason: this.#selectionProblem,
      };
    const reason = jobs.find((job) => job.state === state)?.reason ?? null;
    if (state === 'failed' || state === 'stalled' || state === 'missed' || state === 'missing')
      return { ...commonFields, state, reason };
    if (this.#isTooOld(guest, lastSuccessMs)) return { ...commonFields, state: 'tooOld', reason: null };
    return jobsProblem === null
      ? { ...commonFields, state, reason }
      : { ...commonFields, state: 'unknown', reason: jobsProblem };
  }

  /** Maps each storage that must be checked for missing backups to whether its cached content list is outdated. */
  storagesToList(): Map<string, boolean> {
    const storages = new Map<string, boolean>();
    for (const { coverage } of this.#allGuests()) {
      const scheduled = coverage.jobs.flatMap(({ storage, presence }) =>
        storage === null || presence === null || presence === 'hidden' ? [] : storage,
      );
      // Other storages matter only for a guest that has no reliable backup from a job.
      const isSearching =
        coverage.jobs.every(
          ({ presence }) => presence === null || presence === 'hidden' || presence === 'missing',
        ) ||
        coverage.storages.some(({ verdict = 'usable' }) => verdict !== 'usable') ||
        (coverage.backup.sharedStorage ?? coverage.backup.possiblySharedStorage) !== undefined;
      const others = coverage.storages.flatMap(({ storage, content }) =>
        isSearching && content !== 'notVisible' ? storage : [],
      );
      const empty = isSearching
        ? this.#inputs.backupStorages.filter(
            (name) => !coverage.storages.some(({ storage }) => storage === name),
          )
        : [];
      const stopped = coverage.storages.flatMap(({ storage, content }) =>
        content !== 'notVisible' &&
        coverage.jobs.some((job) => job.storage === storage && job.state === 'disabled')
          ? storage
          : [],
      );
      for (const storage of [...scheduled, ...stopped, ...others, ...empty])
        storages.set(storage, coverage.outdated.includes(storage) || storages.get(storage) === true);
    }
    return storages;
  }

  /** Returns whether an enabled job includes each guest that needs backups, by VMID; `null` if that is unknown. */
  membership(unlistedVmids: Iterable<number>): Map<number, boolean | null> {
    const hasJob = new Map<number, boolean | null>();
    for (const vmid of unlistedVmids) hasJob.set(vmid, null);
    for (const { guest, coverage } of this.#allGuests()) {
      const isCovered = coverage.jobs.some(({ state }) => state !== 'disabled');
      if (needsBackup(guest))
        hasJob.set(guest.vmid, isCovered || (coverage.state === 'noJob' ? false : null));
    }
    return hasJob;
  }

  /** Summarizes the cluster for its record. */
  status(membership: JobMembership): BackupStatus {
    const { index, nodes, nodeState, jobsProblem, servers } = this.#inputs;
    const guests = this.#allGuests();
    const jobs = [...this.#evaluators].map(([job, { lastRunMs }]) =>
      summarizeJob(
        job,
        lastRunMs,
        guests.flatMap(({ guest, coverage }) =>
          coverage.jobs.flatMap((state) => (state.id === job.id ? [{ ...state, vmid: guest.vmid }] : [])),
        ),
        job.selection.pool !== null && !this.#inputs.isPoolVisible(job.selection.pool)
          ? this.#selectionProblem
          : null,
      ),
    );
    const covered = guests.filter(({ coverage }) => coverage.jobs.some(({ state }) => state !== 'disabled'));
    const uncovered = guests.filter(
      ({ guest, coverage }) => coverage.state === 'noJob' && needsBackup(guest),
    );
    const results = guests.flatMap(({ guest, coverage }) =>
      needsBackup(guest) ? [hasUsableBackup(coverage)] : [],
    );
    const tooOld = covered.filter(({ guest, coverage }) => this.#isTooOld(guest, coverage.lastSuccessMs));
    const formerMembers = new Set(membership.lost.map(({ vmid }) => vmid));
    const lostJobVmids = recentlyLostVmids(membership, index.sources.nowMs);
    const readFailure =
      this.#inputs.jobsFailure ?? (results.includes(null) ? this.#inputs.listFailure : null);
    const problems = [
      jobsProblem,
      this.#selectionProblem,
      // Include the nodes of covered guests, because `nodes` omits those that are offline.
      ...[...new Set([...nodes, ...covered.flatMap(({ guest }) => guest.node ?? [])])].map(
        (node) => nodeState(node).problem,
      ),
      ...jobs.map(({ reason }) => reason),
    ];
    return {
      jobs: index.sources.jobs === null ? null : jobs,
      stalled: [...this.#stalledBackups],
      tooOldVmids: tooOld.map(({ guest }) => guest.vmid),
      ...(tooOld.length > 0 && {
        tooOldHours: Math.min(...tooOld.map(({ guest }) => this.#inputs.maxAgeHoursOf(guest) ?? 0)),
      }),
      corruptVmids: guests.flatMap(({ guest, coverage }) => (hasCorruptBackup(coverage) ? guest.vmid : [])),
      unusableVmids: guests.flatMap(({ guest, coverage }) =>
        findUnusableJobStorage(coverage) === undefined ? [] : guest.vmid,
      ),
      withoutBackupCount: results.filter((isUsable) => isUsable === false).length,
      ...(readFailure !== null && { readFailure }),
      uncheckedCount: results.filter((isUsable) => isUsable === null).length,
      healthCounts: countHealths(
        guests.flatMap(({ guest, coverage }) =>
          needsBackup(guest) ? (coverage.backup.health ?? 'unknown') : [],
        ),
      ),
      ...(servers.length > 0 && { servers: [...servers] }),
      oldestSuccessMs: earliest(covered.map(({ coverage }) => coverage.lastSuccessMs)),
      uncoveredCount: this.#selectionProblem === null ? uncovered.length : null,
      uncoveredVmids: uncovered
        .map(({ guest }) => guest.vmid)
        // Former members are kept, because this list shows that the end of their alarms is no recovery.
        .sort((a, b) => Number(formerMembers.has(b)) - Number(formerMembers.has(a)) || a - b)
        .slice(0, maxUncoveredVmids)
        .sort((a, b) => a - b),
      ...(lostJobVmids.length > 0 && { lostJobVmids }),
      isComplete: index.sources.jobs !== null && nodes.every((node) => nodeState(node).knownUntilMs !== null),
      unknown: [...new Set(problems.flatMap((problem) => problem ?? []))],
    };
  }

  /**
   * Evaluates all guests without blocking the process. The summaries then use these results.
   *
   * @param onGuest receives each result with its judged backups, which are not kept.
   */
  async evaluateAll(onGuest?: (vmid: number, coverage: StoredCoverage) => void): Promise<this> {
    this.#guests = await mapInSlices(this.index.sources.guests, (guest) => this.#evaluate(guest, onGuest));
    return this;
  }

  #evaluate(
    guest: BackupCandidate,
    onGuest?: (vmid: number, coverage: StoredCoverage) => void,
  ): EvaluatedGuest {
    const coverage = this.guest(guest);
    onGuest?.(guest.vmid, coverage);
    // The judged backups of all guests would use too much memory.
    return { guest, coverage: { ...coverage, places: [] } };
  }

  #allGuests(): readonly EvaluatedGuest[] {
    this.#guests ??= this.index.sources.guests.map((guest) => this.#evaluate(guest));
    return this.#guests;
  }

  /** Returns whether a guest's last backup is too old. False while an unread task log could contain a newer backup. */
  #isTooOld(guest: BackupCandidate, lastSuccessMs: number | null): boolean {
    const { maxAgeHoursOf, nodeState } = this.#inputs;
    const { node } = guest;
    const maxAgeHours = maxAgeHoursOf(guest);
    if (maxAgeHours === null || lastSuccessMs === null || node === null) return false;
    const oldestAllowedMs = (nodeState(node).knownUntilMs ?? 0) - maxAgeHours * hourMs;
    return (
      lastSuccessMs < oldestAllowedMs &&
      !this.index.sources.history
        .runsOn(node)
        .some(({ log, startMs }) => log === null && startMs >= oldestAllowedMs)
    );
  }
}

/** A job that works is still of no use if its backups are not. */
function stateWithContent(coverage: StoredCoverage): StoredCoverage['state'] {
  if (!['ok', 'running', 'notRun'].includes(coverage.state)) return coverage.state;
  if (hasCorruptBackup(coverage)) return 'corrupt';
  return findUnusableJobStorage(coverage) === undefined ? coverage.state : 'unusable';
}

function earliest(times: readonly (number | null)[]): number | null {
  return times.reduce((min, time) => (time === null || (min !== null && min <= time) ? min : time), null);
}

function worstState(states: readonly { readonly state: BackupJobState }[]): BackupJobState | null {
  return backupJobStates.find((candidate) => states.some(({ state }) => state === candidate)) ?? null;
}

/** @param selectionProblem why the job's guests are not known. */
function summarizeJob(
  { id, comment, schedule, storage, isEnabled }: ScheduledJob,
  lastRunMs: number | null,
  guests: readonly (GuestJobState & { readonly vmid: number })[],
  selectionProblem: string | null,
): BackupJob {
  const missed = guests.filter(({ missedAtMs }) => missedAtMs !== null);
  // A guest that was added after the last run does not change the state of the job.
  const guestsWithResult = guests.filter(({ state }) => state !== 'notRun');
  const presences = new Set(guests.map(({ presence }) => presence));
  const idleState =
    selectionProblem !== null ? 'unknown' : guests.length > 0 && lastRunMs !== null ? 'ok' : 'notRun';
  return {
    id,
    comment,
    schedule,
    storage,
    state: isEnabled ? (worstState(guestsWithResult) ?? idleState) : 'disabled',
    reason: guests.find(({ state }) => state === 'unknown')?.reason ?? selectionProblem,
    guestCount: guests.length,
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

/** Returns a node's oldest running task if it is stalled. Newer tasks are only waiting for its lock. */
function stalledBackups(index: BackupIndex, node: string, knownUntilMs: number | null): StalledBackup[] {
  const { history, guests, nowMs } = index.sources;
  const runs = history.runsOn(node);
  const run = runs.findLast(({ endMs }) => endMs === null);
  if (run === undefined) return [];
  const durations = runs.filter(hasSucceeded).map(({ startMs, endMs }) => (endMs ?? startMs) - startMs);
  const limitMs =
    durations.length === 0
      ? firstBackupStalledAfterMs
      : Math.max(stalledAfterMs, stalledFactor * Math.max(...durations));
  const frozenVmid = run.isFrozen === true ? run.log?.frozenVmid : undefined;
  if (frozenVmid === undefined && (knownUntilMs ?? nowMs) - run.startMs <= limitMs) return [];
  const selection = run.log?.command?.selection ?? null;
  const affected = guests.filter(
    (guest) =>
      guest.node === node &&
      (guest.vmid === run.vmid ||
        (selection !== null && isSelected(selection, guest)) ||
        index.isScheduled(guest.vmid, null)),
  );
  return [
    {
      upid: run.upid,
      node,
      startMs: run.startMs,
      vmids: affected.map(({ vmid }) => vmid).sort((a, b) => a - b),
      ...(frozenVmid !== undefined && { frozenVmid }),
    },
  ];
}
