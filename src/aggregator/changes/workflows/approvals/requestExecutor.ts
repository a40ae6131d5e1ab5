import { randomUUID } from 'node:crypto';
import type { Clock } from '../../../../base/clock.ts';
import type { Logger } from '../../../../base/logger.ts';
import type { RequestConfirmation } from '../../../../contract/intent/approvalRequest.ts';
import type { AuditJournal } from '../../../store/audit/auditJournal.ts';
import type {
  AnyRequestRecord,
  ApprovalRequestStore,
  RequestHistoryEntry,
} from '../../../store/repositories/approvalRequestRepository.ts';
import { isGuestRequest } from '../../../store/repositories/approvalRequestRepository.ts';
import type { LeaseRepository } from '../../../store/repositories/leaseRepository.ts';
import type { TaskRunner } from '../../execution/tasks/taskRunner.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import type { IntentActor, PermissionCheck } from '../../facts/intentActor.ts';
import { type ReadIntentSettings, requireWrites } from '../../facts/intentSettings.ts';
import { notPerformedText, permissionOf } from './actions/guardedActions.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import { canExecute, hasApproval } from './approvalRules.ts';
import type { ApprovalService, JournalActor } from './approvalService.ts';
import { withWindowAdvice } from './approvalWindow.ts';
import type { ApproverCheck } from './approverCheck.ts';
import { sendLeaseMs } from './claimedRequest.ts';
import { confirmationExecution } from './confirmationExecution.ts';
import { decidePermission } from './decidePermission.ts';
import { isTemporary } from './finalCheck.ts';
import { guestExecution } from './guestExecution.ts';
import { actorEntry, systemEntry } from './historyEntries.ts';
import { jobExecution } from './jobExecution.ts';
import { requireTarget } from './requestGuards.ts';
import { resetToApproved } from './resetToApproved.ts';
import type { Send, SubjectExecution } from './subjectExecution.ts';
import { volumeExecution } from './volumeExecution.ts';

/** Executes approved deletions, rollbacks and restores, and recovers them after a crash. */

export interface RequestExecutorOptions {
  readonly store: ApprovalRequestStore;
  readonly journal: AuditJournal;
  readonly settings: ReadIntentSettings;
  readonly requests: ApprovalService;
  readonly approvers: ApproverCheck;
  readonly hasAnyPermission: PermissionCheck;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Identifies this process among those that share the store. */
  readonly owner: string;
  readonly leases: LeaseRepository;
  readonly leaseMs: number;
  readonly taskRunner: TaskRunner;
}

interface Execution extends JournalActor {
  readonly requestedAtMs: number;
  /**
   * Whether the execution may wait for a temporary blocker. An interactive caller gets the error instead and can
   * retry.
   */
  readonly canRetry: boolean;
}

/** How long an execution that a stopped aggregator did not send may still be resumed. */
const resumeWindowMs = 15 * 60_000;

/**
 * Executes each approved request at most once. The sequence is crash-safe: claim the request in the store, write the
 * audit log entry, record the time of sending, and only then call Proxmox. A process that recovers a request
 * therefore knows whether Proxmox may have received the call, and never sends it twice.
 */
export class RequestExecutor {
  readonly #options: RequestExecutorOptions;
  readonly #running = new Map<number, Promise<void>>();
  /** Requests that are claimed and still waiting for Proxmox's response. */
  readonly #sending = new Set<number>();
  #isDisposed = false;

  constructor(options: RequestExecutorOptions) {
    this.#options = options;
  }

  /** Executes a request and returns it once Proxmox has accepted the call, or its precaution has begun. The result is stored in the request later. */
  async execute(id: number, actor: IntentActor, target: RequestConfirmation): Promise<AnyRequestRecord> {
    const { clock, journal, requests } = this.#options;
    const record = await requests.find(id);
    const cluster = requests.clusterOf(record);
    const settings = await this.#options.settings();
    await requests.requireWrites(record, cluster, settings, actor, 'deletion_request_execute');
    const actorCheck = canExecute({ ...record, state: 'approved' }, actor, settings);
    if (!actorCheck.allowed && actorCheck.code === 'permission_missing')
      throw new ChangeRejectedError(
        403,
        actorCheck.code,
        actorCheck.message ?? approvalRequestMessages.notAllowed(),
      );
    requireTarget(record, target);
    const check = withWindowAdvice(canExecute(record, actor, settings), record, cluster.api);
    if (!check.allowed) {
      if (check.code !== 'wrong_state')
        await journal.complete(
          await journal.begin(requests.journalAction(record, actor, 'deletion_request_execute')),
          { result: 'blocked', outcome: { reason: check.code } },
        );
      throw new ChangeRejectedError(
        check.code === 'wrong_state' ? 409 : 403,
        check.code ?? 'wrong_state',
        check.message ?? approvalRequestMessages.notAllowed(),
      );
    }
    await requests.expiry.requireNotExpired(record, approvalRequestMessages.expiredBeforeExecution({ id }));
    await this.#executionOf(record, cluster).check();

    const requestedAtMs = clock.now();
    const execution = { ...actor, requestedAtMs, canRetry: false };
    return this.#claimAndSend(record, cluster, execution, (entry) => actorEntry(actor, entry));
  }

  /** Approves and executes a request for an actor who agreed to that earlier, and returns it once it has ended. */
  async approveAndExecute(
    id: number,
    actor: IntentActor,
    target: RequestConfirmation,
  ): Promise<AnyRequestRecord> {
    const { requests } = this.#options;
    const current = await (actor.approver ?? actor).refresh();
    if (current === null)
      throw new ChangeRejectedError(403, 'key_revoked', approvalRequestMessages.cannotDecide());
    await requests.approve(id, current, target);
    await this.execute(id, current, target);
    await this.waitUntilSettled(id);
    return requests.find(id);
  }

  /**
   * Resumes an execution that a stopped aggregator did not send, once no temporary blocker remains. Any other blocker
   * ends the execution and leaves the request approved, with the reason.
   */
  async resumeExecution(record: AnyRequestRecord): Promise<void> {
    const { store, clock, requests, settings } = this.#options;
    const { id, executed_by: actor, executed_at_ms: requestedAtMs, error: reason } = record;
    if (actor === null || requestedAtMs === null || this.#sending.has(id)) return;
    const nowMs = clock.now();
    if (nowMs - requestedAtMs >= resumeWindowMs) {
      const expiredText = `${reason === null ? '' : `${reason} `}${approvalRequestMessages.executionExpired({ minutes: resumeWindowMs / 60_000 })}`;
      await store.change(
        record,
        { ...resetToApproved, error: expiredText, updated_at_ms: nowMs },
        systemEntry(expiredText),
      );
      return;
    }
    let cluster: IntentCluster;
    try {
      cluster = requests.clusterOf(record);
      const currentSettings = await settings();
      requireWrites(currentSettings, cluster);
      const { allowed, code, message } = hasApproval(record, currentSettings);
      if (!allowed)
        throw new ChangeRejectedError(
          403,
          code ?? 'not_authorized',
          message ?? approvalRequestMessages.notApproved(),
        );
      if (
        !(await this.#options.hasAnyPermission(
          actor,
          [permissionOf(record), decidePermission],
          record.cluster,
        ))
      )
        throw new ChangeRejectedError(
          403,
          'key_revoked',
          [
            approvalRequestMessages.executorKeyRevoked({ actor }),
            notPerformedText(record),
            approvalRequestMessages.otherUserCanExecute(),
          ].join(' '),
        );
      await this.#executionOf(record, cluster).check();
    } catch (error) {
      if (!(error instanceof ChangeRejectedError)) throw error;
      return this.#revertToApproved(record, error, true);
    }
    try {
      const execution = { actor, keyId: null, requestedAtMs, canRetry: true };
      await this.#claimAndSend(record, cluster, execution, (entry) =>
        systemEntry(approvalRequestMessages.resumedAfterRestart(), entry),
      );
    } catch (error) {
      // The reason is stored in the request.
      if (!(error instanceof ChangeRejectedError)) throw error;
    }
    await this.waitUntilSettled(id);
  }

  /** Claims a request, records the execution and sends the call. */
  async #claimAndSend(
    record: AnyRequestRecord,
    cluster: IntentCluster,
    execution: Execution,
    createHistoryEntry: (auditEntry: string) => RequestHistoryEntry,
  ): Promise<AnyRequestRecord> {
    const { store, clock, requests, leaseMs } = this.#options;
    const { id } = record;
    const nowMs = clock.now();
    // The ID is stored first, so that a recovering process can complete the entry after a crash at any point.
    const auditEntry = randomUUID();
    const claimed = await store.change(
      record,
      {
        state: 'executing',
        executed_by: execution.actor,
        executed_at_ms: execution.requestedAtMs,
        updated_at_ms: nowMs,
        executor_run_uuid: randomUUID(),
        // Clears the task of an earlier attempt that Proxmox rejected.
        upid: null,
        audit_entry_id: auditEntry,
        lease_owner: this.#newLeaseOwner(),
        lease_expires_at_ms: nowMs + leaseMs,
        error: null,
      },
      createHistoryEntry(auditEntry),
    );
    if (claimed === null) return requests.throwConflict(id);
    this.#sending.add(id);
    try {
      const send = await this.#prepare(claimed, execution, cluster).catch(async (error: unknown) => {
        if (error instanceof ChangeRejectedError)
          await this.#revertToApproved(claimed, error, execution.canRetry);
        throw error;
      });
      const { record: sent, finished } = await send();
      this.#track(sent, finished);
      return sent;
    } finally {
      this.#sending.delete(id);
    }
  }

  /** Finishes a request whose process died. It never repeats a call that may have been sent. */
  async recover(abandoned: AnyRequestRecord): Promise<void> {
    const { store, clock, requests } = this.#options;
    // This process may still be working on a request whose lease it failed to renew.
    if (this.#sending.has(abandoned.id) || this.#running.has(abandoned.id)) return;
    const nowMs = clock.now();
    const record = await store.change(abandoned, {
      lease_owner: this.#newLeaseOwner(),
      lease_expires_at_ms: nowMs + this.#options.leaseMs,
    });
    if (record === null) return;
    if (record.destroy_sent_at_ms === null) return this.#recoverUnsent(record);
    this.#track(record, this.#executionOf(record, requests.clusterOf(record)).recover());
    await this.waitUntilSettled(record.id);
  }

  /** Resolves when this process has finished a request, or immediately if it is not working on it. */
  async waitUntilSettled(id: number): Promise<void> {
    await this.#running.get(id);
  }

  /** Whether an execution is in progress. */
  get isBusy(): boolean {
    return this.#running.size > 0;
  }

  /** Resolves when the executions that are in progress have ended. */
  async allSettled(): Promise<void> {
    await Promise.all(this.#running.values());
  }

  /** Stops following tasks. They continue in Proxmox and are recovered after the next start. */
  async dispose(): Promise<void> {
    this.#isDisposed = true;
    await Promise.all(this.#running.values());
  }

  /** Resets a request to `approved` after its process died before sending, then calls {@link resumeExecution}. */
  async #recoverUnsent(abandoned: AnyRequestRecord): Promise<void> {
    const { store, clock, journal } = this.#options;
    const note = approvalRequestMessages.stoppedBeforeSending();
    if (abandoned.audit_entry_id !== null)
      await journal.complete(abandoned.audit_entry_id, { result: 'skipped', outcome: { note } });
    const { executed_by, executed_at_ms } = abandoned;
    const approved = await store.change(
      abandoned,
      { ...resetToApproved, executed_by, executed_at_ms, updated_at_ms: clock.now() },
      systemEntry(note),
    );
    if (approved !== null) await this.resumeExecution(approved);
  }

  /** Resets a request to `approved` when its call was not sent, and stores the reason. */
  async #revertToApproved(
    expected: AnyRequestRecord,
    rejection: ChangeRejectedError,
    canRetry: boolean,
  ): Promise<void> {
    const { store, clock, journal, requests } = this.#options;
    // Reload it, because the final check updates the node of a guest that has moved.
    const record = await requests.find(expected.id);
    if (record.state !== expected.state || record.lease_owner !== expected.lease_owner) return;
    const { detail: error, reason } = rejection;
    const willRetry = canRetry && isTemporary(rejection);
    if (willRetry && record.state === 'approved' && record.error === error) return;
    if (record.audit_entry_id !== null && reason !== 'journal_unavailable')
      await journal.complete(record.audit_entry_id, {
        result: 'blocked',
        message: error,
        outcome: { reason },
      });
    const { executed_by, executed_at_ms } = record;
    const execution = willRetry ? { executed_by, executed_at_ms } : {};
    await store.change(
      record,
      { ...resetToApproved, ...execution, error, updated_at_ms: clock.now() },
      systemEntry(error),
    );
  }

  /**
   * Performs the steps between the claim and the call: the audit log entry, the final check, and recording the time
   * of sending.
   */
  async #prepare(claimed: AnyRequestRecord, actor: JournalActor, cluster: IntentCluster): Promise<Send> {
    const { clock, journal, requests } = this.#options;
    const { id, audit_entry_id: auditEntry } = claimed;
    try {
      await journal.begin({
        ...requests.journalAction(claimed, actor, 'deletion_request_execute', {
          authorizer: claimed.authorizer,
          run_uuid: claimed.executor_run_uuid,
        }),
        ...(auditEntry === null ? {} : { entryId: auditEntry }),
      });
    } catch (error) {
      this.#options.logger.error('could not write the audit journal; nothing was changed', {
        request: id,
        error,
      });
      throw new ChangeRejectedError(
        503,
        'journal_unavailable',
        `${approvalRequestMessages.auditLogUnavailable({ id })} ${notPerformedText(claimed)}`,
      );
    }
    // The final check comes after the claim, when no other process can work on this request.
    return this.#executionOf(claimed, cluster).prepare(async (record, patch) => {
      await this.#requireAuthority(record, cluster);
      const nowMs = clock.now();
      const sent = await this.#options.store.change(record, {
        ...patch,
        destroy_sent_at_ms: nowMs,
        lease_expires_at_ms: nowMs + sendLeaseMs,
      });
      return sent === null ? requests.throwConflict(id) : { ...record, ...sent };
    });
  }

  /** Throws a `ChangeRejectedError` if writes were turned off, or the approver has lost access. */
  async #requireAuthority(record: AnyRequestRecord, cluster: IntentCluster): Promise<void> {
    requireWrites(await this.#options.settings(), cluster);
    await this.#options.approvers.requireValid(record);
  }

  #executionOf(record: AnyRequestRecord, cluster: IntentCluster): SubjectExecution {
    const options = {
      ...this.#options,
      isStopped: () => this.#isDisposed,
      requireAuthority: () => this.#requireAuthority(record, cluster),
    };
    if (record.kind === 'job') return jobExecution(record, cluster, options);
    if (record.kind === 'vmid') return confirmationExecution(record, cluster, options);
    return isGuestRequest(record)
      ? guestExecution(record, cluster, options)
      : volumeExecution(record, cluster, options);
  }

  /** Returns a unique lease owner, which distinguishes this attempt from earlier ones in the same process. */
  #newLeaseOwner(): string {
    return `${this.#options.owner}/${randomUUID()}`;
  }

  #track(record: AnyRequestRecord, work: Promise<void>): void {
    const tracked = work
      .catch((error: unknown) =>
        this.#options.logger.error('could not track an approved request; it will be recovered later', {
          request: record.id,
          error,
        }),
      )
      .finally(() => this.#running.delete(record.id));
    this.#running.set(record.id, tracked);
  }
}
