import type { Clock } from '../../../base/clock.ts';
import type { Logger } from '../../../base/logger.ts';
import { redactText } from '../../../base/redact.ts';
import { mayHaveStartedTask } from '../../../pve/writeOutcome.ts';
import type { AuditJournal } from '../../store/audit/auditJournal.ts';
import type {
  ApprovalRequestPatch,
  ApprovalRequestRecord,
  ApprovalRequestStore,
} from '../../store/repositories/approvalRequestRepository.ts';
import { ChangeRejectedError } from '../changeRejectedError.ts';
import type { IntentCluster } from '../clusterAccess.ts';
import { isVmidFree } from '../probe/vmidAvailability.ts';
import { RunInterruptedError } from '../runErrors.ts';
import {
  type CallResult,
  type Dispatch,
  maxStartDelayMs,
  type PendingVerification,
  type TaskContext,
  type TaskJob,
  type WaitState,
} from '../tasks/taskJob.ts';
import type { TaskRunner } from '../tasks/taskRunner.ts';
import { approvedActionMessages } from './actions/approvedActionMessages.ts';
import { type ActionResult, type FailureEvidence, unknownResult } from './actions/guardedAction.ts';
import { actionOf } from './actions/guardedActions.ts';
import type { ApprovalService } from './approvalService.ts';
import type { LiveGuest } from './guestSnapshot.ts';
import { systemEntry } from './historyEntries.ts';
import { withReplicaResult } from './replicaResult.ts';
import { resetToApproved } from './resetToApproved.ts';

/** Follows the Proxmox task of an approved request. */

export interface RequestTaskOptions {
  readonly store: ApprovalRequestStore;
  readonly journal: AuditJournal;
  readonly requests: ApprovalService;
  readonly taskRunner: TaskRunner;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly leaseMs: number;
  readonly isStopped: () => boolean;
}

/**
 * How long a node may be unreachable while the rest of its cluster responds. This is well above the time for fencing
 * and a reboot. If the whole cluster is unreachable, there is no limit.
 */
const nodeTimeoutMs = 15 * 60_000;

/** Runs the Proxmox task of one approved request, renews the request's lease, and stores the result. */
export class RequestTask {
  readonly #options: RequestTaskOptions;
  readonly #cluster: IntentCluster;
  readonly #job: TaskJob<ActionResult>;
  readonly #context: TaskContext;
  #record: ApprovalRequestRecord;

  constructor(record: ApprovalRequestRecord, cluster: IntentCluster, options: RequestTaskOptions) {
    this.#options = options;
    this.#cluster = cluster;
    this.#record = record;
    const { node, vmid, kind } = record;
    this.#job = {
      task: { node, vmid, types: actionOf(record).taskTypes[kind] },
      timeoutMs: nodeTimeoutMs,
      taskSearchTimeoutMs: maxStartDelayMs,
      isEffectVisible: () => isVmidFree(cluster.api, vmid),
      verify: (call, waitState) => this.#verify(call, waitState),
      unverifiedResult: () => 'retry',
    };
    this.#context = {
      cluster,
      isStopped: options.isStopped,
      onTask: async (upid) => {
        if (this.#record.upid !== upid) await this.#change({ upid, ...this.#renewedLease() });
      },
      onPoll: async () => {
        const remainingMs = (this.#record.lease_expires_at_ms ?? 0) - options.clock.now();
        if (remainingMs <= options.leaseMs / 2) await this.#change(this.#renewedLease());
      },
    };
  }

  /** The request as this task last stored it. */
  get record(): ApprovalRequestRecord {
    return this.#record;
  }

  /** Sends the call. It counts as rejected only if neither the task list nor the guest shows a trace of the action. */
  async dispatch(call: () => Promise<unknown>): Promise<Dispatch> {
    const dispatch = await this.#options.taskRunner.dispatch(this.#job, call, this.#context);
    if (dispatch.state !== 'refused' || !mayHaveStartedTask(dispatch.failure)) return dispatch;
    const live = await this.#readGuest();
    const hasNoActionLock =
      live !== 'unreadable' && live !== null && live.lock !== actionOf(this.#record).lock;
    return hasNoActionLock && dispatch.isUnconfirmed !== true
      ? dispatch
      : this.unconfirmed(dispatch.failure.message);
  }

  /**
   * Returns the state of a call that may have reached Proxmox. The call's age is ignored, because another process
   * with a different clock may have recorded it.
   */
  unconfirmed(reason: string): Dispatch {
    const sentMs = this.#record.destroy_sent_at_ms ?? this.#options.clock.now();
    return { state: 'lost', reason, sent: { sentMs, earlierTasks: null } };
  }

  /** Waits for the result and stores it. At shutdown it releases the lease, so that the next process continues at once. */
  async finish(dispatch: Dispatch): Promise<void> {
    let actionResult: ActionResult;
    try {
      actionResult = withReplicaResult(
        this.#record,
        await this.#options.taskRunner.finish(this.#job, dispatch, this.#context),
      );
    } catch (error) {
      if (!(error instanceof RunInterruptedError)) throw error;
      await this.#options.store.change(this.#record, { lease_expires_at_ms: 0 });
      return;
    }
    await (actionResult.outcome === 'refused'
      ? this.revertToApproved(actionResult.message)
      : this.#storeResult(actionResult));
  }

  /** Resets the request to `approved` after a call that changed nothing. A user has to execute it again. */
  async revertToApproved(message: string | null): Promise<void> {
    const { store, clock, journal } = this.#options;
    const record = this.#record;
    if (record.audit_entry_id !== null)
      await journal.complete(record.audit_entry_id, {
        result: 'failed',
        message,
        outcome: { outcome: 'refused', note: message },
      });
    await store.change(
      record,
      { ...resetToApproved, error: message, updated_at_ms: clock.now() },
      systemEntry(message),
    );
  }

  async #verify(
    call: CallResult,
    { elapsedMs, hasTimedOut }: WaitState,
  ): Promise<ActionResult | PendingVerification> {
    const record = this.#record;
    const action = actionOf(record);
    if (call.state === 'ok') {
      const { clock } = this.#options;
      const taskSuccess = {
        get elapsedSeconds() {
          return (clock.now() - (record.destroy_sent_at_ms ?? clock.now())) / 1000;
        },
        warnings: call.warnings,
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
      return await this.#options.requests.guests.read(this.#cluster, this.#record);
    } catch (error) {
      if (error instanceof ChangeRejectedError) return 'unreadable';
      throw error;
    }
  }

  /** Stores the result, in the audit log first. If either write fails, recovery repeats both. */
  async #storeResult({ outcome, message, isWarning }: ActionResult): Promise<void> {
    const { store, clock, journal, logger } = this.#options;
    const record = this.#record;
    const state = outcome === 'done' || outcome === 'done_with_warnings' ? 'succeeded' : 'failed';
    const text = message === null ? null : redactText(message);
    const error = state === 'failed' ? text : null;
    const warning = isWarning || outcome === 'done_with_warnings' ? text : null;
    if (record.audit_entry_id !== null)
      await journal.complete(record.audit_entry_id, {
        result: outcome === 'unknown' ? 'outcome_unknown' : state,
        message: text,
        outcome: { upid: record.upid, outcome, error, note: text },
      });
    const nowMs = clock.now();
    const finished = await store.change(
      record,
      { state, outcome, error, warning, updated_at_ms: nowMs, lease_owner: null, lease_expires_at_ms: null },
      systemEntry(text),
    );
    if (finished === null)
      logger.error('could not store the result of a request, because another process has taken it over', {
        request: record.id,
      });
  }

  #renewedLease(): ApprovalRequestPatch {
    return { lease_expires_at_ms: this.#options.clock.now() + this.#options.leaseMs };
  }

  async #change(patch: ApprovalRequestPatch): Promise<void> {
    const changed = await this.#options.store.change(this.#record, patch);
    if (changed === null) throw new RequestTakenOverError(this.#record.id);
    this.#record = changed;
  }
}

/** Thrown when another process holds the request's lease. That process finds the task itself. */
export class RequestTakenOverError extends Error {
  constructor(id: number) {
    super(`request ${id} was taken over by another process`);
    this.name = 'RequestTakenOverError';
  }
}
