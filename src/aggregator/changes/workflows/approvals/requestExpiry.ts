import type { Clock } from '../../../../base/clock.ts';
import { dayMs } from '../../../../base/units.ts';
import { orNull } from '../../../../http/orNull.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { AuditJournal } from '../../../store/audit/auditJournal.ts';
import {
  type AnyRequestRecord,
  type ApprovalRequestStore,
  isGuestRequest,
  journalTarget,
} from '../../../store/repositories/approvalRequestRepository.ts';
import { withdrawApproval } from '../../../store/withdrawApproval.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { isVmidFree } from '../../facts/cluster/vmidAvailability.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { readClusterTime } from '../../facts/clusterTime.ts';
import type { IntentSettings } from '../../facts/intentSettings.ts';
import { notPerformedText } from './actions/guardedActions.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import { approvalDeadlineMs } from './approvalWindow.ts';
import { systemEntry } from './historyEntries.ts';
import type { PendingTagManager } from './pendingTagManager.ts';

/** Rejects approval requests that were not decided or executed in time, or whose test copy is gone. */

export interface RequestExpiryOptions {
  readonly store: ApprovalRequestStore;
  readonly journal: AuditJournal;
  readonly clusterOf: (key: string) => IntentCluster | null;
  readonly pendingTags: PendingTagManager;
  readonly clock: Clock;
}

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
  async expire(record: AnyRequestRecord): Promise<void> {
    if ((await this.#isExpired(record)) === true) await this.#reject(record, 'TTL');
  }

  /** Returns a request to `pending` if its approval has lapsed. Resolves to the request in its current state. */
  async withdrawIfLapsed(record: AnyRequestRecord): Promise<AnyRequestRecord> {
    const { store, journal, clock, clusterOf } = this.#options;
    if (
      record.state !== 'approved' ||
      clock.now() < approvalDeadlineMs(record, clusterOf(record.cluster)?.api)
    )
      return record;
    await withdrawApproval(
      { approvalRequests: store, audit: journal, clock },
      record,
      { actor: 'proxbox', keyId: null },
      approvalRequestMessages.approvalWindow(),
    );
    return (await store.find(record.id)) ?? record;
  }

  /** Rejects those requests of a cluster whose test copies were deleted in Proxmox. */
  async closeForDeletedCopies(clusterKey: string, records: readonly AnyRequestRecord[]): Promise<void> {
    const api = this.#options.clusterOf(clusterKey)?.api;
    const resources = api && (await orNull(pveApi.resources.read(api, { type: 'vm' })));
    if (api === undefined || resources == null) return;
    const listed = new Set(resources.guests.rows.map(({ vmid }) => vmid));
    for (const record of records)
      if (!listed.has(record.vmid) && (await orNull(isVmidFree(api, record.vmid))) === true)
        await this.#reject(record, approvalRequestMessages.copyAlreadyDeleted());
  }

  /** Rejects an expired request and throws a 409 that starts with `expiredText`. Does nothing for a valid request. */
  async requireNotExpired(record: AnyRequestRecord, expiredText: string): Promise<void> {
    if (this.#options.clock.now() < record.expires_at_ms) return;
    const isExpired = await this.#isExpired(record);
    if (isExpired === false) return;
    if (isExpired === true) await this.#reject(record, 'TTL');
    throw new ChangeRejectedError(
      409,
      'expired',
      [
        expiredText,
        ...(isExpired === true ? [approvalRequestMessages.rejectedOnExpiry()] : []),
        notPerformedText(record),
        approvalRequestMessages.createNewRequest(),
      ].join(' '),
    );
  }

  /**
   * Returns whether a request has also expired by the cluster's clock; `null` when the cluster does not report its
   * time.
   */
  async #isExpired(record: AnyRequestRecord): Promise<boolean | null> {
    const cluster = this.#options.clusterOf(record.cluster);
    if (cluster === null) return true;
    const timeMs = await readClusterTime(cluster.api);
    return timeMs === null ? null : timeMs >= record.expires_at_ms - clockToleranceMs;
  }

  async #reject(record: AnyRequestRecord, reason: string): Promise<void> {
    const { store, clock, journal } = this.#options;
    const entry = await journal.begin({
      actor: 'proxbox',
      keyId: null,
      action: 'deletion_request_reject',
      cluster: record.cluster,
      target: journalTarget(record),
      details: { deletion_request_id: record.id, reason },
    });
    const nowMs = clock.now();
    const rejected = await store.change(
      record,
      { state: 'rejected', reject_reason: reason, updated_at_ms: nowMs },
      systemEntry(reason, entry),
    );
    await journal.complete(entry, { result: rejected === null ? 'skipped' : 'succeeded' });
    if (rejected !== null && isGuestRequest(rejected)) await this.#options.pendingTags.remove(rejected);
  }
}
