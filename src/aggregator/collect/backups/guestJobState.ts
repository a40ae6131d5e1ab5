import type { DisabledStorage } from '../../../contract/model/healthChecks.ts';
import type { GuestBackupJob } from '../../../contract/model/storage/backupCoverage.ts';
import type { FailedBackup } from '../../../contract/model/storage/failedBackup.ts';
import { backupStateMessages } from '../../../domain/states/backupStateMessages.ts';
import type { BackupPresence } from './backupContent.ts';
import type { BackupRun } from './backupHistory.ts';
import { type BackupIndex, latest } from './backupIndex.ts';
import { backupMessages } from './backupMessages.ts';
import type { JobObservation } from './jobChanges.ts';
import {
  type BackupCandidate,
  firstRun,
  mayBeSameStorage,
  nextRun,
  possibleRuns,
  type ScheduledJob,
} from './scheduledJob.ts';

/** Evaluates the state of one backup job for each of its guests. */

/** How current the backup task history of one node is. */
export interface NodeTaskState {
  /** The time on the node's clock up to which its tasks are known. `null` if they have never been read. */
  readonly knownUntilMs: number | null;
  /** Why its tasks are not current. */
  readonly problem: string | null;
  readonly isOffline?: boolean;
  /** Why its time zone is not known. */
  readonly timeZoneProblem: string | null;
}

export interface JobStateInputs {
  readonly index: BackupIndex;
  readonly failures: readonly FailedBackup[];
  readonly stalledNodes: ReadonlySet<string>;
  readonly disabledStorages: readonly DisabledStorage[];
  readonly observations: readonly JobObservation[];
  readonly nodeState: (node: string) => NodeTaskState;
  /** Returns whether the storage has a backup of the guest. `runs` are the tasks that should have created one. */
  readonly presenceOf: (storage: string, vmid: number, runs: readonly BackupRun[]) => BackupPresence;
}

/** A job's state for one guest, and when its missed run was due. */
export interface GuestJobState extends GuestBackupJob {
  /** The result of the job's own runs. `state` also counts other backups to its storage, which protect the guest too. */
  readonly ownState: GuestBackupJob['state'];
  readonly missedAtMs: number | null;
  /** Whether the run was missed because Proxmox defers a job while its previous run is active. */
  readonly isOverrunning?: boolean;
  /** `null` if no backup is expected on the job's storage, as for a guest that is newer than the last run. */
  readonly presence: BackupPresence | null;
}

const deferredStartMs = 2 * 60_000;

type Verdict = Pick<GuestJobState, 'state'> &
  Partial<Pick<GuestJobState, 'reason' | 'missedAtMs' | 'isOverrunning'>>;

/** Evaluates one job for its guests. */
export class JobEvaluator {
  /** When the job last started on any node. */
  readonly lastRunMs: number | null;
  readonly #inputs: JobStateInputs;
  readonly #job: ScheduledJob;
  readonly #lastRuns = new Map<string, BackupRun>();
  /** The errors of the unresolved failures on the job's storage, by VMID. */
  readonly #errors = new Map<number, string>();
  /** The errors of failed tasks whose guests are unknown, by node. */
  readonly #nodeErrors = new Map<string, string>();
  /** The VMIDs and nodes of those failures whose task was, or may have been, a run of this job. */
  readonly #ownFailures = new Set<number | string>();
  /** Caches the schedule check by node and last run, because schedules are slow to evaluate. */
  readonly #verdicts = new Map<string, Verdict>();

  constructor(inputs: JobStateInputs, job: ScheduledJob) {
    this.#inputs = inputs;
    this.#job = job;
    const { index, failures } = inputs;
    for (const node of index.sources.history.nodes) {
      const run = index.sources.history
        .runsOn(node)
        .find((candidate) => index.jobsOf(candidate).includes(job));
      if (run !== undefined) this.#lastRuns.set(node, run);
    }
    this.lastRunMs = latest([...this.#lastRuns.values()].map(({ startMs }) => startMs));
    for (const { upid, hasFailed, storage, guests, node, status } of failures) {
      if (!hasFailed || !mayBeSameStorage(storage ?? null, job.storage)) continue;
      if (guests === null) this.#nodeErrors.set(node, status ?? '');
      for (const { vmid, reason } of guests ?? []) this.#errors.set(vmid, reason);
      const run = index.sources.history.runsOn(node).find((candidate) => candidate.upid === upid);
      if (run?.log != null && !index.jobsOf(run).includes(job)) continue;
      for (const subject of guests?.map(({ vmid }) => vmid) ?? [node]) this.#ownFailures.add(subject);
    }
  }

  stateFor(guest: BackupCandidate): GuestJobState {
    const { index } = this.#inputs;
    const { id, schedule, storage } = this.#job;
    const node = guest.node ?? '';
    const saved = index.ownBackups(guest.vmid).filter(({ run }) => index.jobsOf(run).includes(this.#job));
    const lastSuccessMs = latest(saved.map(({ run }) => run.startMs));
    const lastRunMs = latest([this.#lastRuns.get(node)?.startMs, lastSuccessMs]);
    const verdict = this.#verdict(guest.vmid, node, lastRunMs);
    const presence = this.#presence(guest.vmid);
    const isMissing = presence === 'missing' && ['ok', 'running', 'unknown'].includes(verdict.state);
    const result: Verdict = isMissing ? { state: 'missing' } : verdict;
    return {
      id,
      schedule,
      storage,
      lastRunMs,
      lastSuccessMs,
      presence,
      reason: null,
      missedAtMs: null,
      ...result,
      ownState: this.#ownState(guest.vmid, node, result, lastSuccessMs),
    };
  }

  #ownState(
    vmid: number,
    node: string,
    { state, missedAtMs }: Verdict,
    lastSuccessMs: number | null,
  ): Verdict['state'] {
    if (state !== 'ok' && state !== 'failed') return state;
    const run = this.#lastRuns.get(node);
    if (this.#ownFailures.has(vmid) || this.#ownFailures.has(node)) return 'failed';
    if (missedAtMs != null) return 'missed';
    if (run?.endMs === null) return 'running';
    const hasFailed = run?.log?.failed.has(vmid) === true && run.startMs > (lastSuccessMs ?? 0);
    if (hasFailed && !this.#inputs.index.isNewerThan(vmid, run)) return 'failed';
    return lastSuccessMs === null ? 'notRun' : 'ok';
  }

  #presence(vmid: number): BackupPresence | null {
    const { index, presenceOf } = this.#inputs;
    const { isEnabled, storage } = this.#job;
    if (!isEnabled || storage === null) return null;
    const saved = index.ownBackups(vmid).filter((backup) => mayBeSameStorage(backup.storage, storage));
    return saved.some((backup) => backup.storage === storage)
      ? presenceOf(
          storage,
          vmid,
          saved.map(({ run }) => run),
        )
      : null;
  }

  #verdict(vmid: number, node: string, lastRunMs: number | null): Verdict {
    const { index, stalledNodes } = this.#inputs;
    const job = this.#job;
    if (!job.isEnabled) return { state: 'disabled' };
    const savedMs = index.lastBackupMs(vmid, job.storage);
    const error = this.#errors.get(vmid) ?? this.#nodeErrors.get(node);
    // Unless it selects all guests, a job starts no task on a node that has none of them. If it has run elsewhere
    // since, the guest was added or moved to this node later.
    const isNewOnNode =
      savedMs === null && error === undefined && !job.selection.all && lastRunMs !== this.lastRunMs;
    const lastMs = latest([isNewOnNode ? this.lastRunMs : lastRunMs, savedMs]);
    const key = `${node} ${lastMs}`;
    const timing = this.#verdicts.get(key) ?? this.#timing(node, lastMs);
    this.#verdicts.set(key, timing);
    if (stalledNodes.has(node))
      return error === undefined ? { state: 'stalled' } : { state: 'failed', reason: error };
    if (error !== undefined) return { ...timing, state: 'failed', reason: error };
    if (timing.state !== 'ok' && !this.#isCurrentWhileOffline(node, savedMs)) return timing;
    if (this.#lastRuns.get(node)?.endMs === null) return { state: 'running' };
    const disabled = this.#inputs.disabledStorages.find(({ jobIds }) => jobIds.includes(job.id));
    if (disabled !== undefined)
      return { state: 'unknown', reason: backupMessages.storageDisabled({ storage: disabled.name }) };
    return { state: savedMs === null ? 'notRun' : 'ok' };
  }

  /** Whether no run has been due since the last backup of a guest on an offline node, whose tasks cannot matter then. */
  #isCurrentWhileOffline(node: string, savedMs: number | null): boolean {
    const { index, nodeState } = this.#inputs;
    const { event } = this.#job;
    if (!nodeState(node).isOffline || savedMs === null || event === null) return false;
    const timeZone = event.isUtc ? 'UTC' : index.sources.timeZoneOf(node);
    if (timeZone === null || index.sources.history.runsOn(node).some(({ endMs }) => endMs === null))
      return false;
    return index.sources.nowMs < (nextRun(event, timeZone, savedMs)?.dueMs ?? 0);
  }

  /** Returns whether the job has started on a node as scheduled since `lastMs`. */
  #timing(node: string, lastMs: number | null): Verdict {
    const { index, observations, nodeState } = this.#inputs;
    const { id, event, schedule } = this.#job;
    const { knownUntilMs, problem, timeZoneProblem } = nodeState(node);
    if (knownUntilMs === null) return { state: 'unknown', reason: problem };
    if (event === null)
      return {
        state: 'unknown',
        reason: backupMessages.scheduleUnknown({ job: id, schedule: schedule ?? '' }),
      };
    const timeZone = event.isUtc ? 'UTC' : index.sources.timeZoneOf(node);
    if (timeZone === null) return { state: 'unknown', reason: timeZoneProblem };
    const observed = observations.find((observation) => observation.id === id);
    const observedMs = observed?.sinceMs ?? knownUntilMs;
    const missedAfter = (runMs: number | null): number | null => {
      const next =
        runMs === null || (observed?.isChange === true && observedMs > runMs)
          ? firstRun(event, timeZone, observedMs)
          : nextRun(event, timeZone, runMs);
      return next !== null && knownUntilMs > next.missedAfterMs ? next.dueMs : null;
    };
    if (lastMs === null || missedAfter(lastMs) !== null) {
      // A task whose log could not be read may have been a run of this job.
      const runWithoutLog = possibleRuns(this.#job, index.sources.history.runsOn(node), timeZone).find(
        ({ log, startMs }) => log === null && startMs > (lastMs ?? 0),
      );
      const lastRun = this.#lastRuns.get(node);
      const missedAtMs = missedAfter(runWithoutLog?.startMs ?? lastMs);
      if (missedAtMs !== null && lastRun?.endMs === null)
        return { state: 'missed', missedAtMs, isOverrunning: true, reason: backupStateMessages.overrun() };
      // The deferred run starts when the scheduler next checks its jobs.
      if (missedAtMs !== null && knownUntilMs - (lastRun?.endMs ?? 0) < deferredStartMs)
        return { state: 'missed', missedAtMs, isOverrunning: true };
      if (missedAtMs !== null) return { state: 'missed', missedAtMs };
      if (runWithoutLog !== undefined)
        return { state: 'unknown', reason: backupMessages.logUnreadable({ node }) };
    }
    return problem === null ? { state: 'ok' } : { state: 'unknown', reason: problem };
  }
}
