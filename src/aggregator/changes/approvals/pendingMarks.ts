import type { Clock } from '../../../base/clock.ts';
import type { Logger } from '../../../base/logger.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { mayHaveHappened } from '../../../pve/mayHaveHappened.ts';
import type { AuditJournal, AuditResult } from '../../audit/auditJournal.ts';
import type { DeletionRecord, DeletionStore } from '../../store/deletionRepository.ts';
import type { IntentCluster } from '../intentCluster.ts';
import { IntentRefusal } from '../intentRefusal.ts';
import { type ReadIntentSettings, requireWrites } from '../intentSettings.ts';
import { actionOf } from './actions/guardedActions.ts';
import type { LiveGuests } from './liveGuests.ts';
import { setPendingTag } from './pendingTag.ts';
import { replacement } from './replacement.ts';

export interface PendingMarksOptions {
  readonly store: DeletionStore;
  readonly journal: AuditJournal;
  readonly settings: ReadIntentSettings;
  readonly clusterOf: (key: string) => IntentCluster | null;
  readonly guests: LiveGuests;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Who is on record for a mark. */
interface Marker {
  readonly actor: string;
  readonly keyId: string | null;
}

/** Pause between attempts to take a mark off, milliseconds. */
const retryMs = 5 * 60_000;

/** The marks by which Proxmox itself shows that a deletion of a guest is asked for. */
export class PendingMarks {
  readonly #options: PendingMarksOptions;
  /** When a mark that is still owed was last tried, by request, on the monotonic clock. */
  readonly #triedMs = new Map<number, number>();

  constructor(options: PendingMarksOptions) {
    this.#options = options;
  }

  /** Puts the pending mark on the guest of a request that was just filed; it stands without the mark, and says so. */
  put(record: DeletionRecord, cluster: IntentCluster, actor: Marker): Promise<DeletionRecord> {
    if (!actionOf(record).isMarked || record.tagged === 1) return Promise.resolve(record);
    return this.#set(record, cluster, true, actor);
  }

  /**
   * Takes the mark off again where writing is on. What cannot be done now stays owed: the record does not say that the
   * mark is off, and {@link retry} finds it.
   */
  async takeOff(record: DeletionRecord): Promise<DeletionRecord> {
    const { store, clock, guests } = this.#options;
    const cluster = this.#options.clusterOf(record.cluster);
    if (cluster === null || record.tagged === 0) return record;
    this.#triedMs.set(record.id, clock.monotonicMs());
    try {
      requireWrites(await this.#options.settings(), cluster);
      const live = await guests.read(cluster, record);
      const isOthers =
        live === null ||
        replacement(record, live) !== null ||
        (await store.findOpen(record.cluster, record.vmid)) !== null;
      // A guest that is gone, or another request's, has no mark of this request.
      const after = isOthers
        ? ((await store.change(record, { tagged: 0 })) ?? record)
        : await this.#set({ ...record, node: live.node }, cluster, false, { actor: 'proxbox', keyId: null });
      if (after.tagged === 0) this.#triedMs.delete(record.id);
      return after;
    } catch (error) {
      if (!(error instanceof IntentRefusal)) throw error;
      return record;
    }
  }

  /** Tries again what {@link takeOff} could not do, at most every few minutes. */
  async retry(record: DeletionRecord): Promise<void> {
    const triedMs = this.#triedMs.get(record.id);
    if (triedMs === undefined || this.#options.clock.monotonicMs() - triedMs >= retryMs)
      await this.takeOff(record);
  }

  async #set(
    record: DeletionRecord,
    cluster: IntentCluster,
    isOn: boolean,
    { actor, keyId }: Marker,
  ): Promise<DeletionRecord> {
    const { store, clock, journal, logger } = this.#options;
    const entries: string[] = [];
    let tagged: DeletionRecord['tagged'] = isOn ? 1 : 0;
    let result: AuditResult = 'succeeded';
    try {
      await setPendingTag(cluster.api, record.node, record.kind, record.vmid, isOn, async () => {
        entries.push(
          await journal.begin({
            actor,
            keyId,
            action: isOn ? 'deletion_request_mark' : 'deletion_request_unmark',
            cluster: record.cluster,
            target: `${record.kind}/${record.vmid}`,
            details: { deletion_request_id: record.id, node: record.node },
          }),
        );
      });
    } catch (error) {
      const isUndone = entries.length === 0 || (error instanceof HttpFailure && !mayHaveHappened(error));
      logger.warn('the mark of a deletion request could not be set', {
        cluster: record.cluster,
        vmid: record.vmid,
        isOn,
        cause: error instanceof Error ? error.message : String(error),
      });
      tagged = isOn && isUndone ? 0 : null;
      result = isUndone ? 'failed' : 'outcome_unknown';
    }
    for (const entry of entries)
      await journal.complete(entry, { result }).catch((error: unknown) =>
        logger.error('the mark of a deletion request could not be journaled', {
          request: record.id,
          error,
        }),
      );
    return (await store.change(record, { tagged, updated_at_ms: clock.now() })) ?? record;
  }
}
