import { type Clock, delay } from '../../../../base/clock.ts';
import { KeyedQueue } from '../../../../base/keyedQueue.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { orNull } from '../../../../http/orNull.ts';
import { nodeOfUpid } from '../../../../pve/upid.ts';
import { isTaskNotRecorded, mayHaveStartedTask, mayHaveTakenEffect } from '../../../../pve/writeOutcome.ts';
import { RunInterruptedError } from '../runErrors.ts';
import { findTaskCandidates, type SentCall } from './findTask.ts';
import { followTask } from './followTask.ts';
import { listRecentTasks, type TaskQuery } from './listTasks.ts';
import {
  type CallResult,
  type Dispatch,
  maxStartDelayMs,
  type TaskContext,
  type TaskJob,
} from './taskJob.ts';
import { taskRunnerMessages } from './taskRunnerMessages.ts';

/** Sends write calls to Proxmox and verifies their results. */

export interface TaskRunnerOptions {
  readonly clock: Clock;
  readonly pollMs: number;
  /** The default of {@link TaskJob.timeoutMs}. */
  readonly timeoutMs: number;
  /** Whether a step or request has recorded the task as its own. */
  readonly isClaimed: (upid: string) => Promise<boolean>;
}

type Job = TaskJob<object>;
type UnconfirmedDispatch = Extract<Dispatch, { state: 'lost' | 'interrupted' }>;

/** The result of one search: the task that was attributed to the call, or the reason why finding none is inconclusive. */
interface TaskSearchResult {
  readonly upid: string | null;
  readonly uncertainty: string | null;
}

const pollsAfterLostReply = 4;

/** Slows down polling after a restart, when no user is waiting and the search may take minutes. */
const slowPollFactor = 5;

/**
 * The only way a change reaches Proxmox: sends a call once, finds its task if the reply is lost, follows the task, and has the job
 * verify the effect. It never repeats a call.
 */
export class TaskRunner {
  readonly #options: TaskRunnerOptions;
  /**
   * Calls and task searches are serialized per guest, so that a search cannot claim another step's task before that
   * step has recorded it. Calls without a task are serialized per cluster, because Proxmox takes one cluster-wide lock
   * for HA's configuration.
   */
  readonly #queue = new KeyedQueue();

  constructor(options: TaskRunnerOptions) {
    this.#options = options;
  }

  /** Sends a call and returns its verified result. */
  async run<Result extends object>(
    job: TaskJob<Result>,
    call: () => Promise<unknown>,
    context: TaskContext,
  ): Promise<Result> {
    return this.finish(job, await this.dispatch(job, call, context), context);
  }

  /** Sends a call, and returns as soon as Proxmox has accepted or refused it, or the reply is lost. */
  async dispatch(job: Job, call: () => Promise<unknown>, context: TaskContext): Promise<Dispatch> {
    const { task } = job;
    const reply = await this.#runExclusively(task, context, () => this.#call(task, call, context));
    if ('state' in reply) return reply;
    const { failure, sent } = reply;
    const lost: Dispatch = { state: 'lost', reason: failure.message, sent };
    if (mayHaveTakenEffect(failure)) return lost;
    if (task === null || !mayHaveStartedTask(failure)) return { state: 'refused', failure };
    // Proxmox starts the worker before it records the task, so the call can fail although its task is running.
    let found = await this.#tryAdopt(job, task, sent, context);
    if (found?.upid == null) {
      await delay(this.#options.clock, this.#options.pollMs);
      found = await this.#tryAdopt(job, task, sent, context);
    }
    if (found?.upid != null) return { state: 'accepted', upid: found.upid, isAdopted: true };
    const isUnconfirmed = found?.uncertainty !== null;
    return isUnconfirmed && isTaskNotRecorded(failure) ? lost : { state: 'refused', failure, isUnconfirmed };
  }

  /**
   * Follows a dispatched call and returns its verified result. After a restart, `dispatch` is rebuilt from the store.
   * The only write that it may send is a request to stop the task.
   */
  async finish<Result extends object>(
    job: TaskJob<Result>,
    dispatch: Dispatch,
    context: TaskContext,
  ): Promise<Result> {
    let current = dispatch;
    for (;;) {
      const next = 'sent' in current ? await this.#search(job, current, context) : current;
      if ('sent' in current) await context.onSearch?.(null);
      if (next.state === 'accepted') current = next;
      const result = await this.#verify(job, await this.#resultOf(job, next, context), context);
      if (result !== 'retry') return result;
      await this.pause(context);
    }
  }

  async #call(
    task: TaskQuery | null,
    call: () => Promise<unknown>,
    context: TaskContext,
  ): Promise<Dispatch | { readonly failure: HttpFailure; readonly sent: SentCall }> {
    const existingTasks = task === null ? null : await orNull(listRecentTasks(context.cluster.api, task));
    const sent: SentCall = {
      sentMs: this.#options.clock.now(),
      earlierTasks: existingTasks?.map(({ upid }) => upid) ?? null,
    };
    await context.onSending?.(sent);
    let reply: unknown;
    try {
      reply = await call();
    } catch (error) {
      if (error instanceof HttpFailure) return { failure: error, sent };
      throw error;
    }
    if (task === null) return { state: 'accepted', upid: null, isAdopted: false };
    if (nodeOfUpid(reply) === null) return { state: 'lost', reason: taskRunnerMessages.noTaskId(), sent };
    await context.onTask(String(reply), null);
    return { state: 'accepted', upid: String(reply), isAdopted: false };
  }

  /** Looks for the task of an unconfirmed call until it is found, its effect is visible, or the time is up. */
  async #search(
    job: Job,
    { state, reason, sent }: UnconfirmedDispatch,
    context: TaskContext,
  ): Promise<Extract<Dispatch, { state: 'accepted' }> | CallResult> {
    const { clock, pollMs } = this.#options;
    const isInterrupted = state === 'interrupted';
    const taskSearchTimeoutMs =
      job.taskSearchTimeoutMs ?? (isInterrupted ? maxStartDelayMs : pollsAfterLostReply * pollMs);
    const startedMs = clock.monotonicMs();
    // The clock may have been set back since the call.
    const ageMs = isInterrupted ? Math.max(0, clock.now() - sent.sentMs) : 0;
    let lastResponseMs = startedMs;
    for (let poll = 0; ; poll += 1) {
      const elapsedMs = ageMs + clock.monotonicMs() - startedMs;
      try {
        const found = job.task === null ? null : await this.#adopt(job, job.task, sent, context);
        if (found?.upid != null) return { state: 'accepted', upid: found.upid, isAdopted: true };
        if ((await job.isEffectVisible?.()) === true) return { state: 'unknown', message: reason };
        lastResponseMs = clock.monotonicMs();
        // One poll is not enough, because the task may have started while the first response was in transit.
        if (elapsedMs >= taskSearchTimeoutMs && (poll > 0 || taskSearchTimeoutMs === 0)) {
          if (found === null) return { state: 'unknown', message: reason };
          if (found.uncertainty !== null)
            return {
              state: 'unknown',
              message: taskRunnerMessages.reasonWithDetail({ reason, uncertainty: found.uncertainty }),
            };
          return isInterrupted || taskSearchTimeoutMs >= maxStartDelayMs
            ? { state: 'no_task', message: reason }
            : {
                state: 'unknown',
                message: taskRunnerMessages.noTaskYet({ reason }),
                isTaskMissing: true,
              };
        }
      } catch (error) {
        if (!(error instanceof HttpFailure)) throw error;
        const timeoutMs = Math.max(taskSearchTimeoutMs, this.#timeoutOf(job));
        if (clock.monotonicMs() - lastResponseMs >= timeoutMs)
          return {
            state: 'unknown',
            message: taskRunnerMessages.tasksUnreadable({ reason, error: error.message }),
          };
      }
      if (poll === 0 && elapsedMs < taskSearchTimeoutMs)
        await context.onSearch?.(clock.now() + taskSearchTimeoutMs - elapsedMs);
      await this.pause(context, isInterrupted ? slowPollFactor : 1);
    }
  }

  #adopt(job: Job, task: TaskQuery, sent: SentCall, context: TaskContext): Promise<TaskSearchResult> {
    return this.#runExclusively(task, context, async () => {
      const search = { ...this.#options, cluster: context.cluster };
      const { upids, uncertainty } = await findTaskCandidates(task, sent, search);
      const [first, ...others] = upids;
      if (first === undefined) return { upid: null, uncertainty };
      const upid =
        job.identify === undefined ? (others.length === 0 ? first : null) : await job.identify(upids);
      if (upid === null) return { upid, uncertainty: taskRunnerMessages.taskAmbiguous() };
      await context.onTask(upid, null);
      return { upid, uncertainty: null };
    });
  }

  #tryAdopt(
    job: Job,
    task: TaskQuery,
    sent: SentCall,
    context: TaskContext,
  ): Promise<TaskSearchResult | null> {
    return orNull(this.#adopt(job, task, sent, context));
  }

  async #resultOf(
    job: Job,
    current: Exclude<Dispatch, UnconfirmedDispatch> | CallResult,
    context: TaskContext,
  ): Promise<CallResult> {
    if (current.state === 'refused') return { ...current, message: current.failure.message };
    if (current.state !== 'accepted') return current;
    const { upid, isAdopted } = current;
    if (upid === null) return { state: 'ok', warnings: 0 };
    let isCancelled = false;
    const result = await followTask(context.cluster.api, upid, {
      ...this.#options,
      timeoutMs: this.#timeoutOf(job),
      onPoll: async (progress) => {
        await context.onTask(upid, progress);
        await this.#heartbeat(context);
        if (isCancelled || job.stopTask === undefined || (await context.isCancelled?.()) !== true) return;
        isCancelled = true;
        // The task's exit status shows whether it was stopped in time.
        await orNull(job.stopTask(upid));
      },
    });
    return { ...result, isAdopted, isCancelled };
  }

  async #verify<Result extends object>(
    job: TaskJob<Result>,
    call: CallResult,
    context: TaskContext,
  ): Promise<Result | 'retry'> {
    const { clock } = this.#options;
    let sinceMs = clock.monotonicMs();
    for (;;) {
      const elapsedMs = clock.monotonicMs() - sinceMs;
      const hasTimedOut = elapsedMs >= this.#timeoutOf(job);
      const result = await job.verify(call, { elapsedMs, hasTimedOut }).catch((error: unknown) => {
        if (!(error instanceof HttpFailure)) throw error;
        return hasTimedOut ? job.unverifiedResult(call, error.message) : 'pending';
      });
      if (result === 'progressing') sinceMs = clock.monotonicMs();
      else if (result !== 'pending') return result;
      await this.pause(context, job.pollFactor);
    }
  }

  #timeoutOf(job: Job): number {
    return job.timeoutMs ?? this.#options.timeoutMs;
  }

  #runExclusively<T>(task: TaskQuery | null, { cluster }: TaskContext, work: () => Promise<T>): Promise<T> {
    return this.#queue.run(`${cluster.key}/${task?.vmid ?? ''}`, work);
  }

  async #heartbeat(context: TaskContext): Promise<void> {
    if (context.isStopped()) throw new RunInterruptedError(`a change in ${context.cluster.key}`);
    await context.onPoll?.();
  }

  /** Waits for some poll intervals. Rejects with `RunInterruptedError` if this process is shutting down. */
  async pause(context: TaskContext, polls = 1): Promise<void> {
    await this.#heartbeat(context);
    await delay(this.#options.clock, polls * this.#options.pollMs);
  }
}
