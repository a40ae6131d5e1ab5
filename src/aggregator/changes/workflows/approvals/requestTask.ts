import { mayHaveStartedTask } from '../../../../pve/writeOutcome.ts';
import type { ApprovalRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import {
  type CallResult,
  type Dispatch,
  maxStartDelayMs,
  type PendingVerification,
  type TaskJob,
  type WaitState,
} from '../../execution/tasks/taskJob.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { isVmidFree } from '../../facts/cluster/vmidAvailability.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { waitsForScheduler } from '../replication/followSync.ts';
import { approvedActionMessages } from './actions/approvedActionMessages.ts';
import { type ActionResult, type FailureEvidence, unknownResult } from './actions/guardedAction.ts';
import { actionOf } from './actions/guardedActions.ts';
import { ClaimedRequest, type RequestTaskOptions, sendLeaseMs } from './claimedRequest.ts';
import type { LiveGuest } from './guestSnapshot.ts';
import { withReplicaResult } from './replicaResult.ts';

/** Follows the Proxmox task of an approved request. */

/**
 * How long a node may be unreachable while the rest of its cluster responds. This is well above the time for fencing
 * and a reboot. If the whole cluster is unreachable, there is no limit.
 */
const nodeTimeoutMs = 15 * 60_000;

/** Runs the Proxmox task of one approved request for a guest, and verifies its result. */
export class RequestTask extends ClaimedRequest<ApprovalRequestRecord> {
  readonly #options: RequestTaskOptions;
  readonly #cluster: IntentCluster;
  readonly #job: TaskJob<ActionResult>;
  #hasSent = false;

  constructor(record: ApprovalRequestRecord, cluster: IntentCluster, options: RequestTaskOptions) {
    super(record, cluster, options);
    this.#options = options;
    this.#cluster = cluster;
    const { node, vmid, kind } = record;
    const { taskTypes } = actionOf(record);
    this.#job = {
      task: taskTypes && { node, vmid, types: taskTypes[kind] },
      timeoutMs: nodeTimeoutMs,
      taskSearchTimeoutMs: taskTypes === null ? 0 : maxStartDelayMs,
      pollFactor: taskTypes === null ? waitsForScheduler.pollFactor : 1,
      isEffectVisible: () => isVmidFree(cluster.api, vmid),
      verify: (call, waitState) => this.#verify(call, waitState),
      unverifiedResult: (_call, reason) =>
        taskTypes === null ? unknownResult(record, actionOf(record), reason) : 'retry',
    };
  }

  /** Sends the call. It counts as rejected only if neither the task list nor the guest shows a trace of the action. */
  async dispatch(call: () => Promise<unknown>): Promise<Dispatch> {
    this.#hasSent = true;
    const dispatch = await this.#options.taskRunner.dispatch(this.#job, call, this.context);
    if (dispatch.state !== 'refused' || !mayHaveStartedTask(dispatch.failure)) return dispatch;
    const live = await this.#readGuest();
    const hasNoActionLock =
      live !== 'unreadable' && live !== null && live.lock !== actionOf(this.record).lock;
    return hasNoActionLock && dispatch.isUnconfirmed !== true
      ? dispatch
      : this.unconfirmed(dispatch.failure.message);
  }

  /**
   * Returns the state of a call that may have reached Proxmox. The call's age is ignored, because another process
   * with a different clock may have recorded it.
   */
  unconfirmed(reason: string): Dispatch {
    const sentMs = this.record.destroy_sent_at_ms ?? this.#options.clock.now();
    return { state: 'lost', reason, sent: { sentMs, earlierTasks: null } };
  }

  /** Waits for the result and stores it. */
  finish(dispatch: Dispatch): Promise<void> {
    return this.conclude(async () => {
      const { taskRunner, clock } = this.#options;
      const result = withReplicaResult(
        this.record,
        await taskRunner.finish(this.#job, dispatch, this.context),
      );
      if (result.outcome !== 'done' && result.outcome !== 'done_with_warnings') return result;
      const context = { cluster: this.#cluster, clock, run: this.#runFurther.bind(this) };
      return (await actionOf(this.record).followUp?.(this.record, result, context)) ?? result;
    });
  }

  async #runFurther<Result extends object>(
    job: TaskJob<Result>,
    call: () => Promise<unknown>,
  ): Promise<Result> {
    const { taskRunner, clock, requireAuthority } = this.#options;
    if (!this.#hasSent && !(await actionOf(this.record).canResume?.(this.record, this.#cluster, clock.now())))
      throw new ChangeRejectedError(409, 'interrupted', approvedActionMessages.interrupted());
    await requireAuthority();
    await this.change({ lease_expires_at_ms: clock.now() + sendLeaseMs });
    // The request keeps the task of its first call.
    return taskRunner.run(job, call, { ...this.context, onTask: () => Promise.resolve() });
  }

  async #verify(
    call: CallResult,
    { elapsedMs, hasTimedOut }: WaitState,
  ): Promise<ActionResult | PendingVerification> {
    const record = this.record;
    const action = actionOf(record);
    if (call.state === 'ok' || action.taskTypes === null) {
      const { clock } = this.#options;
      const taskSuccess = {
        get elapsedSeconds() {
          return (clock.now() - (record.destroy_sent_at_ms ?? clock.now())) / 1000;
        },
        warnings: call.state === 'ok' ? call.warnings : 0,
        sinceFinishedSeconds: elapsedMs / 1000,
      };
      return (await action.successResult(record, taskSuccess, this.#cluster)) ?? 'pending';
    }
    const { message } = call;
    if (call.state !== 'unknown') {
      // A destroy can fail after everything was removed, so the result is derived from the guest's state.
      const live = await this.#readGuest();
      const kind: FailureEvidence['kind'] =
        call.state === 'failed' ? 'task_failed' : call.state === 'abandoned' ? 'task_lost' : 'no_task';
      if (live !== 'unreadable') return action.failureResult(record, live, { kind, message }, this.#cluster);
      if (!hasTimedOut) return 'pending';
    }
    // The node did not respond, but the other nodes can still report whether the guest exists.
    const isDeleted = await isVmidFree(this.#cluster.api, record.vmid).catch(() => null);
    if (isDeleted === null) return 'retry';
    return isDeleted
      ? action.failureResult(record, null, { kind: 'no_task', message }, this.#cluster)
      : unknownResult(record, action, message, approvedActionMessages.guestStillListed());
  }

  /** Reads the guest; `null` if it no longer exists. */
  async #readGuest(): Promise<LiveGuest | null | 'unreadable'> {
    try {
      return await this.#options.requests.guests.read(this.#cluster, this.record);
    } catch (error) {
      if (error instanceof ChangeRejectedError) return 'unreadable';
      throw error;
    }
  }
}
