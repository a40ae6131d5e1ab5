import type { Clock } from '../../../../base/clock.ts';
import type { Logger } from '../../../../base/logger.ts';
import { redactText } from '../../../../base/redact.ts';
import type { AuditJournal } from '../../../store/audit/auditJournal.ts';
import type {
  AnyRequestRecord,
  ApprovalRequestPatch,
  ApprovalRequestStore,
} from '../../../store/repositories/approvalRequestRepository.ts';
import { RunInterruptedError } from '../../execution/runErrors.ts';
import type { TaskContext } from '../../execution/tasks/taskJob.ts';
import type { TaskRunner } from '../../execution/tasks/taskRunner.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import type { ActionResult } from './actions/guardedAction.ts';
import type { ApprovalService } from './approvalService.ts';
import { systemEntry } from './historyEntries.ts';
import { resetToApproved } from './resetToApproved.ts';

export interface RequestTaskOptions {
  readonly store: ApprovalRequestStore;
  readonly journal: AuditJournal;
  readonly requests: ApprovalService;
  readonly taskRunner: TaskRunner;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly leaseMs: number;
  readonly isStopped: () => boolean;
  /** Throws a `ChangeRejectedError` if writes were turned off, or the approver has lost access. */
  readonly requireAuthority: () => Promise<void>;
}

/** A request that this process is executing. It renews the request's lease, and stores its progress and result. */
export class ClaimedRequest<Request extends AnyRequestRecord> {
  protected readonly context: TaskContext;
  readonly #options: RequestTaskOptions;
  #record: Request;

  constructor(record: Request, cluster: IntentCluster, options: RequestTaskOptions) {
    this.#options = options;
    this.#record = record;
    this.context = {
      cluster,
      isStopped: options.isStopped,
      onTask: async (upid) => {
        if (this.#record.upid !== upid) await this.change({ upid, ...this.#renewedLease() });
      },
      onPoll: async () => {
        const remainingMs = (this.#record.lease_expires_at_ms ?? 0) - options.clock.now();
        if (remainingMs <= options.leaseMs / 2) await this.change(this.#renewedLease());
      },
    };
  }

  /** The request as this process last stored it. */
  get record(): Request {
    return this.#record;
  }

  /** Waits for the result and stores it. At shutdown it releases the lease, so that the next process continues at once. */
  protected async conclude(work: () => Promise<ActionResult>): Promise<void> {
    let result: ActionResult;
    try {
      result = await work();
    } catch (error) {
      if (!(error instanceof RunInterruptedError)) throw error;
      return this.releaseLease();
    }
    await (result.outcome === 'refused' ? this.revertToApproved(result.message) : this.#storeResult(result));
  }

  protected async releaseLease(): Promise<void> {
    await this.#options.store.change(this.#record, { lease_expires_at_ms: 0 });
  }

  /** Takes over the stored version, if this process still holds the request. */
  protected async reload(): Promise<void> {
    const stored = await this.#options.store.find(this.#record.id);
    if (stored?.lease_owner === this.#record.lease_owner) this.#record = { ...this.#record, ...stored };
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
        outcome: {
          upid: record.upid,
          outcome,
          error,
          note: text,
          ...(record.volumes && {
            deleted: record.volumes.flatMap((row) =>
              row.state === 'deleted' && !row.was_gone ? row.volume : [],
            ),
          }),
        },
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

  /** Updates the request. Throws {@link RequestTakenOverError} if another process has changed it. */
  protected async change(patch: ApprovalRequestPatch): Promise<void> {
    const changed = await this.#options.store.change(this.#record, patch);
    if (changed === null) throw new RequestTakenOverError(this.#record.id);
    this.#record = { ...this.#record, ...changed };
  }
}

/** Thrown when another process holds the request's lease. That process finds the task itself. */
export class RequestTakenOverError extends Error {
  constructor(id: number) {
    super(`request ${id} was taken over by another process`);
    this.name = 'RequestTakenOverError';
  }
}

/** Lease of a request while its call is being sent. It is longer than the timeout of any call. */
export const sendLeaseMs = 120_000;
