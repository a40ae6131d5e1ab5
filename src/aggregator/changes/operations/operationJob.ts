import type { Clock } from '../../../base/clock.ts';
import { mayHaveStartedTask } from '../../../pve/mayHaveHappened.ts';
import { changeServiceMessages } from '../changeServiceMessages.ts';
import type { ChangeEnd } from '../judgeOutcome.ts';
import { listRunningTasks, type TaskQuery } from '../tasks/listTasks.ts';
import type { CallResult, TaskContext, TaskJob, Undecided, Waiting } from '../tasks/taskJob.ts';
import { taskProgress } from '../tasks/taskLog.ts';
import { taskPath } from '../tasks/upid.ts';
import { alreadySo, gaveUp, notReached, reached, rejectedResult, unknown } from './operationEnd.ts';
import { operationStepMessages } from './operationStepMessages.ts';
import { proxmoxSays } from './proxmoxSays.ts';
import { sendRemoval } from './sendRemoval.ts';
import type { SentRecord } from './sentRecord.ts';
import type { Subject, SubjectName } from './subject.ts';
import type { Progress, SentOperation, Operation } from './verb.ts';

/** The task job that verifies an operation. */

export interface OperationJobOptions<Of extends Subject, Options> {
  readonly operation: Operation<Of, Options>;
  readonly options: Options;
  /** Where the subject was when the call was sent. */
  readonly subject: SubjectName;
  readonly record: () => SentRecord;
  readonly clock: Clock;
  readonly context: TaskContext;
  /** Whether the aggregator stopped around the time of the call. */
  readonly isRecovery: boolean;
}

/** How long HA may report that it is working while none of its tasks is running. */
const maxQueuedMs = 15 * 60_000;

/** How long after an interrupted idempotent call its task may still appear before the step counts as not sent. */
const idempotentSearchMs = 30_000;

/** Errors of a task that ended before it changed anything, because another task got there first. */
const lostRace = /^can't lock file|\bis locked \(|^(?:CT|VM) \d+ (?:already|not) running$/;

/** Verifies an operation by the state of its subject. A task's `OK` is not enough: HA, for one, only queues the request. */
export class OperationJob<Of extends Subject, Options> implements TaskJob<ChangeEnd> {
  readonly task: TaskQuery | null;
  readonly timeoutMs: number | undefined;
  readonly searchMs: number | undefined;
  readonly stopTask?: (upid: string) => Promise<unknown>;
  readonly #of: OperationJobOptions<Of, Options>;
  #firstReached: Of | null = null;
  #lastTaskSeenMs: number | null = null;
  #wasOverruled = false;

  constructor(of: OperationJobOptions<Of, Options>) {
    this.#of = of;
    const { operation, subject, context } = of;
    const { node, vmid } = subject;
    const types = operation.taskTypes;
    this.task = types.length === 0 || node === null || vmid === null ? null : { node, vmid, types };
    this.timeoutMs = operation.timeoutMs;
    this.searchMs = of.isRecovery && operation.isIdempotent === true ? idempotentSearchMs : undefined;
    if (operation.isCancellable === true) this.stopTask = (upid) => sendRemoval(context.cluster, taskPath(upid));
  }

  async identify(upids: readonly string[]): Promise<string | null> {
    const { operation, options, context } = this.#of;
    if (operation.identify === undefined) return upids.length === 1 ? (upids[0] ?? null) : null;
    const now = await this.#read();
    return now === null ? null : operation.identify(upids, now, options, context.cluster.api, this.#sent(null));
  }

  async isEffectVisible(): Promise<boolean> {
    const { operation, options, context } = this.#of;
    const now = await this.#read();
    if (now === null) return operation.succeedsWhenGone === true;
    const sent = this.#sent(null);
    return operation.isNoted?.(now, options, sent) === true || operation.isSo(now, options, context.cluster.api, sent);
  }

  async verify(call: CallResult, waiting: Waiting): Promise<ChangeEnd | Undecided> {
    const { operation, options, context } = this.#of;
    const { api } = context.cluster;
    if (call.state === 'refused') {
      const end = rejectedResult(`${proxmoxSays(call.message)} ${changeServiceMessages.nothingChanged()}`);
      if (!mayHaveStartedTask(call.failure)) return end;
      // Another user may have done the same a moment earlier. If that cannot be checked, report the rejection.
      return (await this.#doneByOthers().catch(() => null)) ?? end;
    }
    if (operation.isVerifiedByTask === true && call.state === 'ok') return reached(operation.done(options), call);
    if (call.state === 'failed' && lostRace.test(call.message)) {
      const skipped = await this.#doneByOthers();
      if (skipped !== null) return skipped;
    }
    const now = await this.#read();
    if (now === null)
      return operation.succeedsWhenGone === true
        ? reached(operation.done(options), call)
        : unknown(operationStepMessages.subjectVanished({ subject: this.#label }));
    const sent = this.#sent(call);
    if (await operation.isSo(now, options, api, sent)) {
      this.#firstReached ??= now;
      const isSettled = operation.isSettled?.(now, this.#firstReached, options) ?? true;
      return isSettled || waiting.isLate ? reached(operation.done(options), call, this.#wasOverruled) : 'pending';
    }
    const wayOut = operation.wayOut?.(now, options, sent) ?? null;
    const isNoted = operation.isNoted?.(now, options, sent) ?? null;
    if (this.#mayStillHappen(call, isNoted)) {
      const givenUp = (await operation.whyGivenUp?.(now, options, api, sent)) ?? null;
      if (givenUp !== null) {
        if (givenUp.upid !== null) await context.onTask(givenUp.upid, null);
        return gaveUp(`${now.statusText} ${givenUp.message}`, wayOut);
      }
      const progress = (await operation.progress?.(now, api)) ?? null;
      if (progress !== null && (await this.#isProgressing(now, progress))) return 'progressing';
      if (!waiting.isLate) return 'pending';
    }
    if (call.state === 'failed' && !waiting.isLate && (await operation.isOverruled?.(now, api)) === true) {
      this.#wasOverruled = true;
      return 'pending';
    }
    return notReached(now, call, {
      waitedMs: waiting.elapsedMs,
      isRecovery: this.#of.isRecovery,
      isNoted,
      isVisible: operation.isVerifiedByTask !== true,
      wayOut,
      afterCancel: operation.afterCancel ?? null,
    });
  }

  unverified(call: CallResult, reason: string): ChangeEnd {
    const cause = 'message' in call ? [operationStepMessages.cause({ reason: call.message })] : [];
    return unknown(...cause, operationStepMessages.resultUnreadable({ subject: this.#label, error: reason }));
  }

  #mayStillHappen(call: CallResult, isNoted: boolean | null): boolean {
    const { operation, isRecovery } = this.#of;
    if (operation.isVerifiedByTask === true) return false;
    if (call.state !== 'unknown') return call.state === 'ok';
    // A recovery has already waited during its search.
    if (isRecovery && isNoted === false) return false;
    // Without a task, only a state that the user asked for is worth waiting for; a new snapshot or clone could be anyone's.
    return call.isTaskMissing !== true || operation.isIdempotent === true;
  }

  get #label(): string {
    return this.#of.operation.on.label(this.#of.subject) ?? operationStepMessages.unnamedSubject();
  }

  #read(): Promise<Of | null> {
    const { operation, subject, context } = this.#of;
    return operation.on.read(context.cluster.api, subject);
  }

  #sent(call: CallResult | null): SentOperation {
    const { sentMs, statusBefore, newVmid } = this.#of.record();
    const { clock } = this.#of;
    return {
      get sinceS() {
        return sentMs === null ? 0 : (clock.now() - sentMs) / 1000;
      },
      statusBefore,
      newVmid,
      isConfirmed: call?.state === 'ok' && call.isAdopted !== true,
    };
  }

  async #doneByOthers(): Promise<ChangeEnd | null> {
    const { operation, options, context } = this.#of;
    const now = await this.#read();
    const isSo = now !== null && (await operation.isSo(now, options, context.cluster.api, null));
    return isSo ? alreadySo(operation, now, options) : null;
  }

  /** Reports the progress of the task that does the work. Without such a task, the wait is bounded. */
  async #isProgressing({ node, vmid }: Of, { taskTypes: types }: Progress): Promise<boolean> {
    const { clock, context } = this.#of;
    const { api } = context.cluster;
    const [task] =
      node === null || vmid === null || types.length === 0
        ? []
        : await listRunningTasks(api, { node, vmid, types }).catch(() => []);
    if (task !== undefined || this.#lastTaskSeenMs === null) this.#lastTaskSeenMs = clock.monotonicMs();
    // A step with a task of its own keeps that id: clients of the published routes follow it.
    if (task !== undefined && this.task === null)
      await context.onTask(task.upid, await taskProgress(api, task.upid));
    return clock.monotonicMs() - this.#lastTaskSeenMs < maxQueuedMs;
  }
}
