import type { Clock } from '../../../base/clock.ts';
import type { AuditJournal } from '../../store/audit/auditJournal.ts';
import type {
  ApprovalRequestRecord,
  ApprovalRequestStore,
} from '../../store/repositories/approvalRequestRepository.ts';
import { ChangeRejectedError } from '../changeRejectedError.ts';
import type { IntentCluster } from '../clusterAccess.ts';
import { readClusterTime } from '../clusterTime.ts';
import type { IntentSettings } from '../intentSettings.ts';
import { actionOf } from './actions/guardedActions.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import { systemEntry } from './historyEntries.ts';
import type { PendingTagManager } from './pendingTagManager.ts';

/** Rejects approval requests that were not decided or executed in time. */

export interface RequestExpiryOptions {
  readonly store: ApprovalRequestStore;
  readonly journal: AuditJournal;
  readonly clusterOf: (key: string) => IntentCluster | null;
  readonly pendingTags: PendingTagManager;
  readonly clock: Clock;
}

const dayMs = 24 * 3600_000;

/** Tolerated difference between the clocks of the aggregator and a cluster. */
const clockToleranceMs = 5 * 60_000;

/** Returns when a request expires if its expiry period starts now, in epoch milliseconds. */
export function expiryTimeMs(nowMs: number, { requestTtlDays }: IntentSettings): number {
  return nowMs + requestTtlDays * dayMs;
}

/** Checks requests against the clocks of the aggregator and the cluster, and rejects the expired ones. */
export class RequestExpiry {
  readonly #options: RequestExpiryOptions;

  constructor(options: RequestExpiryOptions) {
    this.#options = options;
  }

  /**
   * Rejects an expired request with the reason `TTL`. The cluster must confirm the time, so that an aggregator that
   * starts with a wrong clock does not reject valid requests.
   */
  async expire(record: ApprovalRequestRecord): Promise<void> {
    if ((await this.#isExpired(record)) === true) await this.#rejectExpired(record);
  }

  /** Rejects an expired request and throws a 409 that starts with `expiredText`. Does nothing for a valid request. */
  async requireNotExpired(record: ApprovalRequestRecord, expiredText: string): Promise<void> {
    if (this.#options.clock.now() < record.expires_at_ms) return;
    const isExpired = await this.#isExpired(record);
    if (isExpired === false) return;
    if (isExpired === true) await this.#rejectExpired(record);
    throw new ChangeRejectedError(
      409,
      'expired',
      [
        expiredText,
        ...(isExpired === true ? [approvalRequestMessages.rejectedOnExpiry()] : []),
        actionOf(record).notPerformedText,
        approvalRequestMessages.createNewRequest(),
      ].join(' '),
    );
  }

  /**
   * Returns whether a request has also expired by the cluster's clock; `null` when the cluster does not report its
   * time.
   */
  async #isExpired(record: ApprovalRequestRecord): Promise<boolean | null> {
    const cluster = this.#options.clusterOf(record.cluster);
    if (cluster === null) return true;
    const timeMs = await readClusterTime(cluster.api);
    return timeMs === null ? null : timeMs >= record.expires_at_ms - clockToleranceMs;
  }

  async #rejectExpired(record: ApprovalRequestRecord): Promise<void> {
    const { store, clock, journal } = this.#options;
    const entry = await journal.begin({
      actor: 'proxbox',
      keyId: null,
      action: 'deletion_request_reject',
      cluster: record.cluster,
      target: `${record.kind}/${record.vmid}`,
      details: { deletion_request_id: record.id, reason: 'TTL' },
    });
    const nowMs = clock.now();
    const rejected = await store.change(
      record,
      { state: 'rejected', reject_reason: 'TTL', updated_at_ms: nowMs },
      systemEntry('TTL', entry),
    );
    await journal.complete(entry, { result: rejected === null ? 'skipped' : 'succeeded' });
    if (rejected !== null) await this.#options.pendingTags.remove(rejected);
  }
}
