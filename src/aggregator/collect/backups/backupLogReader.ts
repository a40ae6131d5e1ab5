import type { Clock } from '../../../base/clock.ts';
import { forEachBounded } from '../../../base/forEachBounded.ts';
import type { FailedBackup } from '../../../contract/model/storage/failedBackup.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { readBackupLog } from '../../../pve/backupLog.ts';
import type { FailedThaws } from '../tasks/failedThaws.ts';
import { problemRuns, unresolvedFailures, unresolvedThaws } from './backupFailures.ts';
import { type BackupRun, hasSucceeded } from './backupHistory.ts';
import type { BackupIndex } from './backupIndex.ts';
import { unexpectedFailure } from './readFailure.ts';
import { maxSearchedRuns, possibleRuns, selectsGuest, startedOnSchedule } from './scheduledJob.ts';

/** Reads the logs of the backup tasks that determine the state of a backup job. */

/**
 * The delays before a log is requested again. After these retries, only the log of a node's newest task is retried,
 * once an hour.
 */
const retryDelaysMs = [30_000, 120_000];
const newestRetryMs = 3_600_000;

/** How often the log of a running task is read while it may have frozen a guest. A freeze normally takes seconds. */
const runningLogIntervalMs = 5 * 60_000;

/** How long an unresponsive node is skipped. */
const nodePauseMs = 60_000;
const maxConcurrency = 3;

/** Reads the logs that decide the state of the backup jobs. Logs are long, so it reads as few as possible. */
export class BackupLogReader {
  readonly #get: (path: string) => Promise<unknown>;
  readonly #clock: Clock;
  readonly #thaws: FailedThaws;
  readonly #failures = new WeakMap<BackupRun, { readonly count: number; readonly atMs: number }>();
  readonly #pausedUntilMs = new Map<string, number>();
  /** When the log of each node's running task is due again. */
  readonly #runningLogDueMs = new Map<string, number>();
  #lastFailureMs = Number.NEGATIVE_INFINITY;
  #repeatedFailure: { readonly run: BackupRun; readonly error: string | null } | null = null;

  constructor(get: (path: string) => Promise<unknown>, clock: Clock, thaws: FailedThaws) {
    this.#get = get;
    this.#thaws = thaws;
    this.#clock = clock;
  }

  /** The error of the last log that could not be read twice, unless it has been read since. */
  get failure(): string | null {
    return this.#repeatedFailure?.run.log === null ? this.#repeatedFailure.error : null;
  }

  /** Whether a log request failed recently, so that a retry may be pending. */
  get isRetrying(): boolean {
    return this.#clock.monotonicMs() - this.#lastFailureMs < 2 * Math.max(...retryDelaysMs);
  }

  /** Whether the log of a running task may have to be read again. */
  get isRunningLogDue(): boolean {
    return [...this.#runningLogDueMs.values()].some((dueMs) => this.#clock.monotonicMs() >= dueMs);
  }

  /**
   * Reads logs until no further one is needed or available. Never rejects.
   *
   * @param currentIndex returns an index of the latest data.
   * @param nodes the nodes that can be reached.
   */
  async readNeeded(currentIndex: () => BackupIndex | null, nodes: readonly string[]): Promise<void> {
    for (const node of this.#runningLogDueMs.keys())
      if (!nodes.includes(node)) this.#runningLogDueMs.delete(node);
    for (let index = currentIndex(); index !== null; index = currentIndex()) {
      const { history } = index.sources;
      const runs = this.#nextRuns(index, nodes);
      if (runs.length === 0) return;
      await forEachBounded(runs, maxConcurrency, async (run) => {
        const log = await readBackupLog(this.#get, run).catch((error: unknown) => {
          if (this.#failures.has(run)) this.#repeatedFailure = { run, error: unexpectedFailure(error) };
          if (isNodeFailure(error))
            this.#pausedUntilMs.set(run.node, this.#clock.monotonicMs() + nodePauseMs);
          return null;
        });
        if (log !== null) {
          await this.#thaws.recordLog(run, log);
          return history.setLog(run, log);
        }
        this.#lastFailureMs = this.#clock.monotonicMs();
        this.#failures.set(run, {
          count: (this.#failures.get(run)?.count ?? 0) + 1,
          atMs: this.#lastFailureMs,
        });
      });
    }
  }

  /** Returns a node's oldest running task if its log is due again, and schedules the next read. */
  #takeDueRunningTask({ sources }: BackupIndex, node: string, nowMs: number): BackupRun | undefined {
    const run = sources.history.runsOn(node).findLast(({ endMs }) => endMs === null);
    const dueMs = this.#runningLogDueMs.get(node);
    if (run === undefined) this.#runningLogDueMs.delete(node);
    if (run === undefined || nowMs < (dueMs ?? nowMs)) return undefined;
    this.#runningLogDueMs.set(node, nowMs + runningLogIntervalMs);
    const mayBeFrozen =
      run.log?.frozenVmid !== undefined ||
      sources.guests.some((guest) => guest.node === node && guest.lock != null);
    return dueMs !== undefined && mayBeFrozen ? run : undefined;
  }

  /** Returns the next task of each node whose log is needed. */
  #nextRuns(index: BackupIndex, nodes: readonly string[]): BackupRun[] {
    const nowMs = this.#clock.monotonicMs();
    const failures = [...unresolvedFailures(index), ...unresolvedThaws(index, this.#thaws)];
    return nodes.flatMap((node) => {
      if (nowMs < (this.#pausedUntilMs.get(node) ?? nowMs)) return [];
      const runs = index.sources.history.runsOn(node);
      const due = this.#takeDueRunningTask(index, node, nowMs);
      if (due !== undefined) return [due];
      const isAvailable = (run: BackupRun): boolean => {
        const failure = this.#failures.get(run);
        if (run.log !== null || failure === undefined) return run.log === null;
        const delayMs =
          retryDelaysMs[failure.count - 1] ?? (run === runs[0] ? newestRetryMs : Number.POSITIVE_INFINITY);
        return nowMs - failure.atMs >= delayMs;
      };
      for (const run of neededRuns(index, node, failures)) if (isAvailable(run)) return [run];
      return runs.find((run) => this.#thaws.needsLog(run) && isAvailable(run)) ?? [];
    });
  }
}

/** Returns the tasks of a node whose logs matter, most informative first. */
function* neededRuns(
  index: BackupIndex,
  node: string,
  failures: readonly Pick<FailedBackup, 'endMs'>[],
): Generator<BackupRun> {
  const { history, guests, timeZoneOf } = index.sources;
  const runs = history.runsOn(node);
  const jobs = index.enabledJobs.map((job) => ({
    job,
    hasGuests: guests.some((guest) => guest.node === node && selectsGuest(job, guest)),
    success: runs.find((run) => hasSucceeded(run) && index.jobsOf(run).includes(job)),
  }));
  const sinceMs = Math.min(
    ...failures.map(({ endMs }) => endMs),
    ...jobs.flatMap(({ hasGuests, success }) => (hasGuests ? [success?.startMs ?? 0] : [])),
  );
  const searched = runs.slice(0, maxSearchedRuns);
  yield* runs.filter(({ endMs }) => endMs === null);
  yield* problemRuns(runs);
  yield* searched.filter(({ startMs, endMs }) => (endMs ?? startMs) >= sinceMs);
  for (const { job, hasGuests } of jobs.filter(({ success }) => success === undefined)) {
    if (hasGuests) yield* possibleRuns(job, runs, timeZoneOf(node));
    // The node may have backed up the job's guests before they were migrated.
    else yield* searched.filter((run) => startedOnSchedule(job, run, timeZoneOf(node))).slice(0, 3);
  }
}

/** An HTTP error response only means that this log is missing. */
function isNodeFailure(error: unknown): boolean {
  return (
    error instanceof HttpFailure && !['httpError', 'unsupported', 'unexpectedShape'].includes(error.code)
  );
}
