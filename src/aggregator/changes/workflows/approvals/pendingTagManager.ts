import type { Clock } from '../../../../base/clock.ts';
import type { Logger } from '../../../../base/logger.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { mayHaveTakenEffect } from '../../../../pve/writeOutcome.ts';
import type { AuditJournal, AuditResult } from '../../../store/audit/auditJournal.ts';
import type {
  ApprovalRequestRecord,
  ApprovalRequestStore,
} from '../../../store/repositories/approvalRequestRepository.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { type ReadIntentSettings, requireWrites } from '../../facts/intentSettings.ts';
import { actionOf } from './actions/guardedActions.ts';
import { replacementReason } from './guestReplacement.ts';
import type { LiveGuests } from './liveGuests.ts';
import { setPendingTag } from './setPendingTag.ts';

/** Keeps the pending-deletion tag of guests in sync with their requests. */

export interface PendingTagManagerOptions {
  readonly store: ApprovalRequestStore;
  readonly journal: AuditJournal;
  readonly settings: ReadIntentSettings;
  readonly clusterOf: (key: string) => IntentCluster | null;
  readonly guests: LiveGuests;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The actor that the audit log records for a tag change. */
interface TagActor {
  readonly actor: string;
  readonly keyId: string | null;
}

/** Delay between attempts to remove a tag. */
const retryMs = 5 * 60_000;

/** Sets and removes the tag that shows in Proxmox that a guest has a pending deletion request. */
export class PendingTagManager {
  readonly #options: PendingTagManagerOptions;
  /** Monotonic time of the last attempt to remove a tag, by request ID. */
  readonly #lastAttemptMs = new Map<number, number>();

  constructor(options: PendingTagManagerOptions) {
    this.#options = options;
  }

  /** Tags the guest of a new request. If that fails, the request remains valid and records that it is untagged. */
  add(
    record: ApprovalRequestRecord,
    cluster: IntentCluster,
    actor: TagActor,
  ): Promise<ApprovalRequestRecord> {
    if (!actionOf(record).shouldTagGuest || record.tagged === 1) return Promise.resolve(record);
    return this.#setTag(record, cluster, true, actor);
  }

  /**
   * Removes the tag if write access is enabled. If that fails, the record is not marked as untagged, so {@link retry}
   * will find it.
   */
  async remove(record: ApprovalRequestRecord): Promise<ApprovalRequestRecord> {
    const { store, clock, guests } = this.#options;
    const cluster = this.#options.clusterOf(record.cluster);
    if (cluster === null || record.tagged === 0) return record;
    this.#lastAttemptMs.set(record.id, clock.monotonicMs());
    try {
      requireWrites(await this.#options.settings(), cluster);
      const live = await guests.read(cluster, record);
      const hasNothingToRemove =
        live === null ||
        replacementReason(record, live) !== null ||
        (await store.findOpen(record.cluster, record.vmid)) !== null;
      // There is nothing to remove if the guest was deleted or replaced, or the tag belongs to another request.
      const updated = hasNothingToRemove
        ? ((await store.change(record, { tagged: 0 })) ?? record)
        : await this.#setTag({ ...record, node: live.node }, cluster, false, {
            actor: 'proxbox',
            keyId: null,
          });
      if (updated.tagged === 0) this.#lastAttemptMs.delete(record.id);
      return updated;
    } catch (error) {
      if (!(error instanceof ChangeRejectedError)) throw error;
      return record;
    }
  }

  /** Retries a failed {@link remove}, at most once every few minutes. */
  async retry(record: ApprovalRequestRecord): Promise<void> {
    const lastAttemptMs = this.#lastAttemptMs.get(record.id);
    if (lastAttemptMs === undefined || this.#options.clock.monotonicMs() - lastAttemptMs >= retryMs)
      await this.remove(record);
  }

  async #setTag(
    record: ApprovalRequestRecord,
    cluster: IntentCluster,
    shouldBeTagged: boolean,
    { actor, keyId }: TagActor,
  ): Promise<ApprovalRequestRecord> {
    const { store, clock, journal, logger } = this.#options;
    const entries: string[] = [];
    let tagged: ApprovalRequestRecord['tagged'] = shouldBeTagged ? 1 : 0;
    let result: AuditResult = 'succeeded';
    try {
      await setPendingTag(
        cluster.api,
        record.node,
        record.kind,
        record.vmid,
        shouldBeTagged,
        async (change) => {
          entries.push(
            await journal.begin({
              actor,
              keyId,
              action: shouldBeTagged ? 'deletion_request_mark' : 'deletion_request_unmark',
              cluster: record.cluster,
              target: `${record.kind}/${record.vmid}`,
              details: {
                deletion_request_id: record.id,
                node: record.node,
                settings: [change],
                proxmox_users: cluster.users,
              },
            }),
          );
        },
      );
    } catch (error) {
      const isNotApplied =
        entries.length === 0 || (error instanceof HttpFailure && !mayHaveTakenEffect(error));
      logger.warn('could not update the pending-deletion tag', {
        cluster: record.cluster,
        vmid: record.vmid,
        isOn: shouldBeTagged,
        cause: error instanceof Error ? error.message : String(error),
      });
      tagged = shouldBeTagged && isNotApplied ? 0 : null;
      result = isNotApplied ? 'failed' : 'outcome_unknown';
    }
    for (const entry of entries)
      await journal.complete(entry, { result }).catch((error: unknown) =>
        logger.error('could not record a change of the pending-deletion tag in the audit journal', {
          request: record.id,
          error,
        }),
      );
    return (await store.change(record, { tagged, updated_at_ms: clock.now() })) ?? record;
  }
}
