import { hourMs } from '../../../base/units.ts';
import type { GuestCoverage } from '../../../contract/model/storage/backupCoverage.ts';
import {
  type BackupJobState,
  backupJobStates,
  type StalledBackup,
} from '../../../contract/model/storage/backupStatus.ts';
import { isSelected } from '../../../pve/backupSelection.ts';
import { hasSucceeded } from './backupHistory.ts';
import type { BackupIndex } from './backupIndex.ts';
import { backupMessages } from './backupMessages.ts';
import { type GuestJobState, JobEvaluator, type JobStateInputs } from './guestJobState.ts';
import { type BackupCandidate, type ScheduledJob, selectsGuest } from './scheduledJob.ts';

/** Evaluates whether each guest is being backed up on schedule. */

/** A task counts as stalled after this long, if it has also taken twice as long as any successful task on its node. */
const stalledAfterMs = 12 * hourMs;
const stalledFactor = 2;

/** The limit on a node without a successful task, because first backups are the slowest. */
const firstBackupStalledAfterMs = 24 * hourMs;

export interface JobInputs extends Omit<JobStateInputs, 'stalledNodes'> {
  /** The online nodes. */
  readonly nodes: readonly string[];
  readonly maxAgeHoursOf: (guest: BackupCandidate) => number | null;
  /** Why the jobs are unknown or not current. */
  readonly jobsProblem: string | null;
  readonly isPoolVisible: (pool: string) => boolean;
}

/** A guest's coverage according to the jobs and the task history. */
export interface JobCoverage extends Pick<GuestCoverage, 'state' | 'reason' | 'lastSuccessMs'> {
  readonly jobs: readonly GuestJobState[];
  /** The limit that the last backup exceeds, even if `state` names a worse problem. */
  readonly exceededAgeHours: number | null;
}

/** Evaluates the backup jobs of a cluster for each guest. */
export class ClusterJobs {
  readonly inputs: JobInputs;
  readonly stalledBackups: readonly StalledBackup[];
  readonly evaluators: ReadonlyMap<ScheduledJob, JobEvaluator>;
  /** Why job membership is uncertain for guests that no known job selects; `null` if it is certain. */
  readonly selectionProblem: string | null;

  constructor(inputs: JobInputs) {
    this.inputs = inputs;
    const { index, nodes, jobsProblem, isPoolVisible } = inputs;
    this.stalledBackups = nodes.flatMap((node) =>
      stalledBackups(index, node, inputs.nodeState(node).knownUntilMs),
    );
    const stalledNodes = new Set(this.stalledBackups.map(({ node }) => node));
    this.evaluators = new Map(
      index.sources.jobs?.map((job) => [job, new JobEvaluator({ ...inputs, stalledNodes }, job)]),
    );
    const [pool] = index.enabledJobs.flatMap(({ selection }) =>
      selection.pool === null || isPoolVisible(selection.pool) ? [] : [selection.pool],
    );
    const poolProblem = pool === undefined ? null : backupMessages.poolHidden({ pool });
    this.selectionProblem = index.sources.jobs === null ? jobsProblem : poolProblem;
  }

  /** Whether the jobs and the tasks of all online nodes have been read. */
  get isComplete(): boolean {
    const { index, nodes, nodeState } = this.inputs;
    return index.sources.jobs !== null && nodes.every((node) => nodeState(node).knownUntilMs !== null);
  }

  coverageOf(guest: BackupCandidate): JobCoverage {
    const { index, jobsProblem } = this.inputs;
    const jobs = [...this.evaluators].flatMap(([job, evaluator]) =>
      selectsGuest(job, guest) ? [evaluator.stateFor(guest)] : [],
    );
    const lastSuccessMs = index.lastBackupMs(guest.vmid, null);
    const exceededAgeHours = this.#isTooOld(guest, lastSuccessMs) ? this.inputs.maxAgeHoursOf(guest) : null;
    const commonFields = { jobs, lastSuccessMs, exceededAgeHours };
    const state = worstState(jobs);
    // Proxmox neither lists nor restores the backups in a directory that is no storage.
    const hasOnlyDirectories = index.enabledJobs.every(
      (job) => job.dumpdir != null || !selectsGuest(job, guest),
    );
    if (
      state === null ||
      state === 'disabled' ||
      (hasOnlyDirectories && ['ok', 'running', 'notRun'].includes(state))
    )
      return {
        ...commonFields,
        state: this.selectionProblem === null ? 'noJob' : 'unknown',
        reason: this.selectionProblem,
      };
    const reason = jobs.find((job) => job.state === state)?.reason ?? null;
    if (state === 'failed' || state === 'stalled' || state === 'missed' || state === 'missing')
      return { ...commonFields, state, reason };
    if (exceededAgeHours !== null) return { ...commonFields, state: 'tooOld', reason: null };
    const problem = jobsProblem ?? this.#offlineAgeProblem(guest, lastSuccessMs);
    return problem === null
      ? { ...commonFields, state, reason }
      : { ...commonFields, state: 'unknown', reason: problem };
  }

  /** Returns why a backup that looks too old cannot be judged: the guest's offline node may have made a newer one. */
  #offlineAgeProblem(guest: BackupCandidate, lastSuccessMs: number | null): string | null {
    const { index, maxAgeHoursOf, nodeState } = this.inputs;
    const { isOffline, problem } = nodeState(guest.node ?? '');
    const maxAgeHours = isOffline ? maxAgeHoursOf(guest) : null;
    return maxAgeHours !== null && index.sources.nowMs - (lastSuccessMs ?? 0) > maxAgeHours * hourMs
      ? problem
      : null;
  }

  /** Returns whether a guest's last backup is too old. False while an unread task log could contain a newer backup. */
  #isTooOld(guest: BackupCandidate, lastSuccessMs: number | null): boolean {
    const { maxAgeHoursOf, nodeState } = this.inputs;
    const { node } = guest;
    const maxAgeHours = maxAgeHoursOf(guest);
    if (maxAgeHours === null || lastSuccessMs === null || node === null) return false;
    const oldestAllowedMs = (nodeState(node).knownUntilMs ?? 0) - maxAgeHours * hourMs;
    return (
      lastSuccessMs < oldestAllowedMs &&
      !this.inputs.index.sources.history
        .runsOn(node)
        .some(({ log, startMs }) => log === null && startMs >= oldestAllowedMs)
    );
  }
}

/** Returns the worst of these states, or `null` if there are none. */
export function worstState(states: readonly { readonly state: BackupJobState }[]): BackupJobState | null {
  return backupJobStates.find((candidate) => states.some(({ state }) => state === candidate)) ?? null;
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
