import { randomUUID } from 'node:crypto';
import type { Clock } from '../../../base/clock.ts';
import type { Logger } from '../../../base/logger.ts';
import type { DeletionTarget } from '../../../contract/intent/deletionRequest.ts';
import type { AuditJournal } from '../../audit/auditJournal.ts';
import type { DeletionRecord, DeletionStep, DeletionStore } from '../../store/deletionRepository.ts';
import type { IntentActor, MayAct } from '../intentActor.ts';
import type { IntentCluster } from '../intentCluster.ts';
import { ChangeRejectedError } from '../intentRefusal.ts';
import { type ReadIntentSettings, requireWrites } from '../intentSettings.ts';
import type { Dispatch } from '../tasks/taskJob.ts';
import type { TaskRunner } from '../tasks/taskRunner.ts';
import { taskRunnerMessages } from '../tasks/taskRunnerMessages.ts';
import { actionOf } from './actions/guardedActions.ts';
import { decidePermission, hasApproval, mayExecute } from './allowances.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import type { DeletionService, JournalActor } from './deletionService.ts';
import type { LiveGuest } from './guestSnapshot.ts';
import { checkBeforeExecution, passesByItself } from './lastLook.ts';
import { resetToApproved } from './orderTakenBack.ts';
import { requireTarget } from './requestGuards.ts';
import { RequestTakenOver, RequestTask } from './requestTask.ts';
import { byItself, takenBy } from './stepTaker.ts';

/** Executes approved deletions and rollbacks, and recovers them after a crash. */

export interface DeletionExecutorOptions {
  readonly store: DeletionStore;
  readonly journal: AuditJournal;
  readonly settings: ReadIntentSettings;
  readonly requests: DeletionService;
  readonly mayAct: MayAct;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Identifies this process among those that share the store. */
  readonly owner: string;
  readonly leaseMs: number;
  readonly taskRunner: TaskRunner;
}

/** A request that is about to be sent, and its guest at the final check. */
interface Announced {
  readonly record: DeletionRecord;
  readonly live: LiveGuest;
}

interface Execution extends JournalActor {
  readonly requestedAtMs: number;
  /**
   * Whether the execution may wait for a temporary blocker. An interactive caller gets the error instead and can
   * retry.
   */
  readonly mayWait: boolean;
}

/** Lease of a request while its call is being sent. It is longer than the timeout of any call. */
const sendLeaseMs = 120_000;

/** How long an execution that a stopped aggregator did not send may still be resumed. */
const resumeWindowMs = 15 * 60_000;

/**
 * Executes each approved request at most once. The sequence is crash-safe: claim the request in the store, write the
 * audit log entry, record the time of sending, and only then call Proxmox. A process that recovers a request
 * therefore knows whether Proxmox may have received the call, and never sends it twice.
 */
export class DeletionExecutor {
  readonly #options: DeletionExecutorOptions;
  readonly #running = new Map<number, Promise<void>>();
  /** Requests that are claimed and still waiting for Proxmox's response. */
  readonly #sending = new Set<number>();
  #isDisposed = false;

  constructor(options: DeletionExecutorOptions) {
    this.#options = options;
  }

  /** Executes a request and returns it once Proxmox has accepted the call. The result is stored in the request later. */
  async execute(id: number, actor: IntentActor, target: DeletionTarget): Promise<DeletionRecord> {
    const { clock, journal, requests } = this.#options;
    const record = await requests.find(id);
    const cluster = requests.clusterOf(record);
    const settings = await this.#options.settings();
    await requests.requireWrites(record, cluster, settings, actor, 'deletion_request_execute');
    const person = mayExecute({ ...record, state: 'approved' }, actor, settings);
    if (!person.allowed && person.code === 'permission_missing')
      throw new ChangeRejectedError(403, person.code, person.message ?? approvalRequestMessages.notAllowed());
    requireTarget(record, target);
    const allowance = mayExecute(record, actor, settings);
    if (!allowance.allowed) {
      if (allowance.code !== 'wrong_state')
        await journal.complete(
          await journal.begin(requests.journalAction(record, actor, 'deletion_request_execute')),
          { result: 'blocked', outcome: { reason: allowance.code } },
        );
      throw new ChangeRejectedError(
        allowance.code === 'wrong_state' ? 409 : 403,
        allowance.code ?? 'wrong_state',
        allowance.message ?? approvalRequestMessages.notAllowed(),
      );
    }
    await requests.requireInTime(record, approvalRequestMessages.expiredUnexecuted({ id }));
    await checkBeforeExecution(record, cluster, requests.guests);

    const requestedAtMs = clock.now();
    const execution = { ...actor, requestedAtMs, mayWait: false };
    return this.#carryOut(record, cluster, execution, (entry) => takenBy(actor, entry));
  }

  /**
   * Resumes an execution that a stopped aggregator did not send, once no temporary blocker remains. Any other blocker
   * ends the execution and leaves the request approved, with the reason.
   */
  async goOn(waiting: DeletionRecord): Promise<void> {
    const { store, clock, requests, settings } = this.#options;
    const { id, executed_by: actor, executed_at_ms: requestedAtMs, error: reason } = waiting;
    if (actor === null || requestedAtMs === null || this.#sending.has(id)) return;
    const nowMs = clock.now();
    if (nowMs - requestedAtMs >= resumeWindowMs) {
      const late = `${reason === null ? '' : `${reason} `}${approvalRequestMessages.executionExpired({ minutes: resumeWindowMs / 60_000 })}`;
      await store.change(waiting, { ...resetToApproved, error: late, updated_at_ms: nowMs }, byItself(late));
      return;
    }
    let cluster: IntentCluster;
    try {
      cluster = requests.clusterOf(waiting);
      const rules = await settings();
      requireWrites(rules, cluster);
      const { allowed, code, message } = hasApproval(waiting, rules);
      if (!allowed)
        throw new ChangeRejectedError(
          403,
          code ?? 'not_authorized',
          message ?? approvalRequestMessages.notApproved(),
        );
      const action = actionOf(waiting);
      if (!(await this.#options.mayAct(actor, [action.permission(waiting.kind), decidePermission])))
        throw new ChangeRejectedError(
          403,
          'key_revoked',
          [
            approvalRequestMessages.executorKeyRevoked({ actor }),
            action.notPerformedText,
            approvalRequestMessages.otherUserCanExecute(),
          ].join(' '),
        );
      await checkBeforeExecution(waiting, cluster, requests.guests);
    } catch (error) {
      if (!(error instanceof ChangeRejectedError)) throw error;
      return this.#leaveApproved(waiting, error, true);
    }
    try {
      const execution = { actor, keyId: null, requestedAtMs, mayWait: true };
      await this.#carryOut(waiting, cluster, execution, (entry) =>
        byItself(approvalRequestMessages.resumedAfterRestart(), entry),
      );
    } catch (error) {
      // The reason is stored in the request.
      if (!(error instanceof ChangeRejectedError)) throw error;
    }
    await this.settled(id);
  }

  /** Claims a request, records the execution and sends the call. */
  async #carryOut(
    record: DeletionRecord,
    cluster: IntentCluster,
    execution: Execution,
    step: (auditEntry: string) => DeletionStep,
  ): Promise<DeletionRecord> {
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
        lease_owner: this.#token(),
        lease_expires_at_ms: nowMs + leaseMs,
        error: null,
      },
      step(auditEntry),
    );
    if (claimed === null) return requests.raced(id);
    this.#sending.add(id);
    try {
      const announced = await this.#announce(claimed, execution, cluster).catch(async (error: unknown) => {
        if (error instanceof ChangeRejectedError) await this.#leaveApproved(claimed, error, execution.mayWait);
        throw error;
      });
      return await this.#send(announced, cluster);
    } finally {
      this.#sending.delete(id);
    }
  }

  /** Finishes a request whose process died. It never repeats a call that may have been sent. */
  async recover(abandoned: DeletionRecord): Promise<void> {
    const { store, clock, requests } = this.#options;
    // This process may still be working on a request whose lease it failed to renew.
    if (this.#sending.has(abandoned.id) || this.#running.has(abandoned.id)) return;
    const nowMs = clock.now();
    const record = await store.change(abandoned, {
      lease_owner: this.#token(),
      lease_expires_at_ms: nowMs + this.#options.leaseMs,
    });
    if (record === null) return;
    if (record.destroy_sent_at_ms === null) return this.#takeUp(record);
    const task = this.#taskOf(record, requests.clusterOf(record));
    this.#keep(
      record,
      task.finish(
        record.upid === null
          ? task.unconfirmed(taskRunnerMessages.aggregatorStopped())
          : { state: 'accepted', upid: record.upid, isAdopted: false },
      ),
    );
    await this.settled(record.id);
  }

  /** Resolves when this process has finished a request, or immediately if it is not working on it. */
  async settled(id: number): Promise<void> {
    await this.#running.get(id);
  }

  /** Stops following tasks. They continue in Proxmox and are recovered after the next start. */
  async dispose(): Promise<void> {
    this.#isDisposed = true;
    await Promise.all(this.#running.values());
  }

  /** Returns a request whose process died before sending to `approved`, and resumes it with {@link goOn}. */
  async #takeUp(abandoned: DeletionRecord): Promise<void> {
    const { store, clock, journal } = this.#options;
    const note = approvalRequestMessages.stoppedBeforeSending();
    if (abandoned.audit_entry_id !== null)
      await journal.complete(abandoned.audit_entry_id, { result: 'skipped', outcome: { note } });
    const { executed_by, executed_at_ms } = abandoned;
    const approved = await store.change(
      abandoned,
      { ...resetToApproved, executed_by, executed_at_ms, updated_at_ms: clock.now() },
      byItself(note),
    );
    if (approved !== null) await this.goOn(approved);
  }

  /** Returns a request whose call was not sent to `approved`, and stores the reason. */
  async #leaveApproved(seen: DeletionRecord, rejection: ChangeRejectedError, mayWait: boolean): Promise<void> {
    const { store, clock, journal, requests } = this.#options;
    // Reload it, because the final check updates the node of a guest that has moved.
    const record = await requests.find(seen.id);
    if (record.state !== seen.state || record.lease_owner !== seen.lease_owner) return;
    const { detail: error, reason } = rejection;
    const stands = mayWait && passesByItself(rejection);
    if (stands && record.state === 'approved' && record.error === error) return;
    if (record.audit_entry_id !== null && reason !== 'journal_unavailable')
      await journal.complete(record.audit_entry_id, {
        result: 'blocked',
        message: error,
        outcome: { reason },
      });
    const { executed_by, executed_at_ms } = record;
    const execution = stands ? { executed_by, executed_at_ms } : {};
    await store.change(
      record,
      { ...resetToApproved, ...execution, error, updated_at_ms: clock.now() },
      byItself(error),
    );
  }

  /**
   * Performs the steps between the claim and the call: the audit log entry, the final check, and recording the time
   * of sending.
   */
  async #announce(claimed: DeletionRecord, actor: JournalActor, cluster: IntentCluster): Promise<Announced> {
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
      this.#options.logger.error('could not write the audit log; nothing was changed', {
        request: id,
        error,
      });
      throw new ChangeRejectedError(
        503,
        'journal_unavailable',
        `${approvalRequestMessages.auditLogUnavailable({ id })} ${actionOf(claimed).notPerformedText}`,
      );
    }
    // The final check comes after the claim, when no other process can work on this request.
    const live = await checkBeforeExecution(claimed, cluster, requests.guests);
    requireWrites(await this.#options.settings(), cluster);
    const nowMs = clock.now();
    const sent = await this.#options.store.change(claimed, {
      destroy_sent_at_ms: nowMs,
      was_running: live.status === 'running' ? 1 : 0,
      lease_expires_at_ms: nowMs + sendLeaseMs,
    });
    return { record: sent ?? (await requests.raced(id)), live };
  }

  async #send({ record, live }: Announced, cluster: IntentCluster): Promise<DeletionRecord> {
    const action = actionOf(record);
    const task = this.#taskOf(record, cluster);
    let dispatch: Dispatch;
    try {
      dispatch = await task.dispatch(() => action.send(record, live, cluster));
    } catch (error) {
      if (error instanceof RequestTakenOver) return this.#options.requests.find(record.id);
      throw error;
    }
    if (dispatch.state === 'refused') {
      const reason = dispatch.failure.message;
      await task.leaveApproved(
        `${approvalRequestMessages.rejectedByProxmox({ error: reason })} ${action.notPerformedText}`,
      );
      throw new ChangeRejectedError(
        502,
        'proxmox_error',
        approvalRequestMessages.executionFailed({
          action: action.label,
          vmid: record.vmid,
          cluster: record.cluster,
          error: reason,
        }),
      );
    }
    const sent = task.record;
    this.#keep(sent, task.finish(dispatch));
    return sent;
  }

  #taskOf(record: DeletionRecord, cluster: IntentCluster): RequestTask {
    return new RequestTask(record, cluster, { ...this.#options, isStopped: () => this.#isDisposed });
  }

  /** Returns a unique lease owner, which distinguishes this attempt from earlier ones in the same process. */
  #token(): string {
    return `${this.#options.owner}/${randomUUID()}`;
  }

  #keep(record: DeletionRecord, work: Promise<void>): void {
    const tracked = work
      .catch((error: unknown) =>
        this.#options.logger.error('could not follow an approved request; it will be recovered later', {
          request: record.id,
          error,
        }),
      )
      .finally(() => this.#running.delete(record.id));
    this.#running.set(record.id, tracked);
  }
}
