import type { Clock } from '../../../../base/clock.ts';
import { orNull } from '../../../../http/orNull.ts';
import { taskProgress } from '../../../../pve/taskLog.ts';
import { taskPath } from '../../../../pve/upid.ts';
import { mayHaveStartedTask } from '../../../../pve/writeOutcome.ts';
import { type ChangeResult, changeResult } from '../../execution/changeResult.ts';
import type { SentRecord } from '../../execution/runs/sentRecord.ts';
import { listRunningTasks, type TaskQuery } from '../../execution/tasks/listTasks.ts';
import type {
  CallResult,
  PendingVerification,
  TaskContext,
  TaskJob,
  WaitState,
} from '../../execution/tasks/taskJob.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import type { Operation, Progress, SentOperation } from './operation.ts';
import {
  failedResult,
  noOpResult,
  rejectedResult,
  successResult,
  unknownResult,
  unsuccessfulResult,
} from './operationResults.ts';
import { operationStepMessages } from './operationStepMessages.ts';
import { formatProxmoxError } from './proxmoxErrorText.ts';
import { sendDelete } from './sendDelete.ts';
import type { Subject, SubjectRef } from './subject.ts';

/** Adapts an operation to the `TaskJob` interface, so that the task runner can verify its result. */

export interface OperationJobOptions<Target extends Subject, Options> {
  readonly operation: Operation<Target, Options>;
  readonly options: Options;
  /** Where the subject was when the call was sent. */
  readonly subject: SubjectRef;
  readonly record: () => SentRecord;
  readonly clock: Clock;
  readonly context: TaskContext;
  /** Whether the job verifies a call that was interrupted when the aggregator stopped. */
  readonly isRecovery: boolean;
  /** Checks and sends the call again. Absent after a restart. */
  readonly repeat?: () => Promise<void>;
}

/** How long HA may report that it is working while none of its tasks is running. */
const maxQueuedMs = 15 * 60_000;

/** How long to look for the task of an interrupted idempotent call before assuming that it was never sent. */
const idempotentTaskSearchTimeoutMs = 30_000;

/** Proxmox does not wait for the start of a container that a task has stopped. */
const maxRestartMs = 30_000;

/** Errors of a task that failed before it changed anything, because of a concurrent task. */
const lostRacePattern = /^can't lock file|\bis locked \(|^(?:CT|VM) \d+ (?:already|not) running$/;

/**
 * Verifies an operation by the state of its subject. A task's `OK` is not enough, because for an HA guest the task
 * only queues the request.
 */
export class OperationJob<Target extends Subject, Options> implements TaskJob<ChangeResult> {
  readonly task: TaskQuery | null;
  readonly timeoutMs: number | undefined;
  readonly pollFactor: number | undefined;
  readonly taskSearchTimeoutMs: number | undefined;
  readonly stopTask?: (upid: string) => Promise<unknown>;
  readonly #options: OperationJobOptions<Target, Options>;
  #firstCompletedSubject: Target | null = null;
  #lastTaskSeenMs: number | null = null;
  #wasOverruled = false;
  #repeatedAtMs = 0;

  constructor(jobOptions: OperationJobOptions<Target, Options>) {
    this.#options = jobOptions;
    const { operation, subject, context } = jobOptions;
    const { node } = subject;
    const vmid = operation.taskId?.(jobOptions.options) ?? subject.vmid;
    const types = operation.taskTypes;
    this.task = types.length === 0 || node === null || vmid === null ? null : { node, vmid, types };
    this.timeoutMs = operation.timeoutMs;
    this.pollFactor = operation.pollFactor;
    this.taskSearchTimeoutMs =
      jobOptions.isRecovery && operation.isIdempotent === true ? idempotentTaskSearchTimeoutMs : undefined;
    if (operation.isCancellable === true)
      this.stopTask = (upid) => sendDelete(context.cluster, taskPath(upid));
  }

  async identify(upids: readonly string[]): Promise<string | null> {
    const { operation, options, context } = this.#options;
    if (operation.identify === undefined) return upids.length === 1 ? (upids[0] ?? null) : null;
    const current = await this.#read();
    return current === null
      ? null
      : operation.identify(upids, current, options, context.cluster.api, this.#sentOperation(null));
  }

  async isEffectVisible(): Promise<boolean> {
    const { operation, options, context } = this.#options;
    const current = await this.#read();
    if (current === null) return operation.succeedsIfDeleted === true;
    const sent = this.#sentOperation(null);
    return (
      operation.isRecorded?.(current, options, sent) === true ||
      operation.isInDesiredState(current, options, context.cluster.api, sent)
    );
  }

  async verify(call: CallResult, waitState: WaitState): Promise<ChangeResult | PendingVerification> {
    const { operation, options, context } = this.#options;
    const { api } = context.cluster;
    if (call.state === 'refused') {
      const result = rejectedResult(
        `${formatProxmoxError(call.message)} ${changeServiceMessages.stepChangedNothing()}`,
      );
      if (!mayHaveStartedTask(call.failure)) return result;
      // Another user may have done the same a moment earlier. If that cannot be checked, report the rejection.
      return (await this.#resultIfAlreadyDone().catch(() => null)) ?? result;
    }
    if (operation.isVerifiedByTask === true && call.state === 'ok') {
      const error = operation.restartFailure?.(options, this.#sentOperation(call)) ?? null;
      if (error === null || (await orNull(this.#read()))?.status !== 'stopped')
        return successResult(operation.successMessage(options), call);
      return waitState.elapsedMs < maxRestartMs ? 'pending' : changeResult('partial', 'error', error);
    }
    if (call.state === 'failed' && lostRacePattern.test(call.message)) {
      const skipped = await this.#resultIfAlreadyDone();
      if (skipped !== null) return skipped;
    }
    const current = await this.#read();
    if (current === null)
      return operation.succeedsIfDeleted === true
        ? successResult(operation.successMessage(options), call)
        : unknownResult(operationStepMessages.subjectNoLongerFound({ subject: this.#label }));
    const sent = this.#sentOperation(call);
    if (await operation.isInDesiredState(current, options, api, sent)) {
      this.#firstCompletedSubject ??= current;
      const isSettled = operation.isSettled?.(current, this.#firstCompletedSubject, options) ?? true;
      if (!isSettled && !waitState.hasTimedOut) return 'pending';
      if (current.vmid !== null && current.status != null) api.confirmStatus?.(current.vmid, current.status);
      const warning = await orNull(operation.findWarning?.(current, api, sent) ?? Promise.resolve(null));
      if (warning !== null) return changeResult('all', 'warnings', warning, 'timeout_reached');
      return successResult(operation.successMessage(options), call, this.#wasOverruled);
    }
    const recoveryHint = operation.recoveryHint?.(current, options, sent) ?? null;
    const isRecorded = operation.isRecorded?.(current, options, sent) ?? null;
    if (this.#mayStillSucceed(call, isRecorded)) {
      const failure = (await operation.findFailure?.(current, options, api, sent)) ?? null;
      if (failure !== null) {
        if (failure.upid !== null) await context.onTask(failure.upid, null);
        // A VM is reported as running while its start is failing, so read it again.
        const { statusText } = (await this.#read()) ?? current;
        return failedResult(`${statusText} ${failure.message}`, recoveryHint);
      }
      const progress = (await operation.progress?.(current, api)) ?? null;
      if (progress !== null && (await this.#isProgressing(current, progress))) return 'progressing';
      if (!waitState.hasTimedOut) {
        await this.#repeatIfDue(waitState);
        return 'pending';
      }
    }
    if (call.state === 'failed' && !waitState.hasTimedOut && (await this.#isOverruled(current, sent))) {
      this.#wasOverruled = true;
      return 'pending';
    }
    return unsuccessfulResult(current, call, {
      waitedMs: waitState.elapsedMs,
      isRecovery: this.#options.isRecovery,
      isRecorded: this.#isRepeatableEdit ? false : isRecorded,
      hasVisibleEffect: operation.isVerifiedByTask !== true,
      recoveryHint,
      cancelHint: operation.cancelHint ?? null,
    });
  }

  unverifiedResult(call: CallResult, reason: string): ChangeResult {
    const cause = 'message' in call ? [operationStepMessages.cause({ reason: call.message })] : [];
    return unknownResult(
      ...cause,
      operationStepMessages.resultUnreadable({ subject: this.#label, error: reason }),
    );
  }

  async #repeatIfDue({ elapsedMs }: WaitState): Promise<void> {
    const { operation, repeat } = this.#options;
    if (elapsedMs - this.#repeatedAtMs < (operation.repeatAfterMs ?? Number.POSITIVE_INFINITY)) return;
    this.#repeatedAtMs = elapsedMs;
    await repeat?.();
  }

  #mayStillSucceed(call: CallResult, isRecorded: boolean | null): boolean {
    const { operation, isRecovery } = this.#options;
    if (operation.isVerifiedByTask === true) return false;
    if (call.state !== 'unknown') return call.state === 'ok';
    // Recovery has already waited while it searched for the task.
    if (isRecovery && isRecorded === false) return false;
    // Without a task, wait only for idempotent operations. A new snapshot or clone could have been created by another
    // user.
    return call.isTaskMissing !== true || operation.isIdempotent === true;
  }

  async #isOverruled(current: Target, sent: SentOperation): Promise<boolean> {
    const { operation, options, context } = this.#options;
    const { api } = context.cluster;
    if (operation.isOverruled === undefined) return false;
    if (await operation.isOverruled(current, api)) return true;
    // The other task may have ended since the subject was read.
    const latest = await this.#read();
    return latest !== null && operation.isInDesiredState(latest, options, api, sent);
  }

  /** Whether an interrupted call would have taken effect at once, so that it can be sent again if it left no trace. */
  get #isRepeatableEdit(): boolean {
    const { isIdempotent, isRecorded, pollFactor, progress, taskTypes } = this.#options.operation;
    const isImmediate = taskTypes.length === 0 && !(isRecorded || progress || pollFactor);
    return this.#options.isRecovery && isIdempotent === true && isImmediate;
  }

  get #label(): string {
    return (
      this.#options.operation.subjectKind.label(this.#options.subject) ??
      operationStepMessages.unnamedSubject()
    );
  }

  #read(): Promise<Target | null> {
    const { operation, subject, context } = this.#options;
    return operation.subjectKind.read(context.cluster.api, subject);
  }

  #sentOperation(call: CallResult | null): SentOperation {
    const { sentMs, statusBefore, newVmid } = this.#options.record();
    const { clock } = this.#options;
    return {
      get elapsedSeconds() {
        return sentMs === null ? 0 : (clock.now() - sentMs) / 1000;
      },
      statusBefore,
      newVmid,
      isConfirmed: call?.state === 'ok' && call.isAdopted !== true,
    };
  }

  async #resultIfAlreadyDone(): Promise<ChangeResult | null> {
    const { operation, options, context } = this.#options;
    const current = await this.#read();
    const isInDesiredState =
      current !== null && (await operation.isInDesiredState(current, options, context.cluster.api, null));
    return isInDesiredState ? noOpResult(operation, current, options) : null;
  }

  /**
   * Reports the progress of the task that does the work. Returns `false` once no such task has been seen for {@link
   * maxQueuedMs}.
   */
  async #isProgressing({ node, vmid }: Target, { taskTypes: types }: Progress): Promise<boolean> {
    const { clock, context } = this.#options;
    const { api } = context.cluster;
    const [task] =
      node === null || vmid === null || types.length === 0
        ? []
        : await listRunningTasks(api, { node, vmid, types }).catch(() => []);
    if (task !== undefined || this.#lastTaskSeenMs === null) this.#lastTaskSeenMs = clock.monotonicMs();
    // Report HA's task only if the step has none of its own, because proxbox-api clients poll the first UPID.
    if (task !== undefined && this.task === null)
      await context.onTask(task.upid, await taskProgress(api, task.upid));
    return clock.monotonicMs() - this.#lastTaskSeenMs < maxQueuedMs;
  }
}
