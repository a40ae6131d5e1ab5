import type { Clock } from '../../../base/clock.ts';
import { groupBy } from '../../../base/groupBy.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/logger.ts';
import { Poller } from '../../../base/poller.ts';
import { untilTick } from '../../../base/sharedTick.ts';
import type { AuditJournal } from '../../store/audit/auditJournal.ts';
import { StoreReader, untilChanged } from '../../store/changes/storeReader.ts';
import type { AuditRow } from '../../store/database/schema.ts';
import type { IntentStore } from '../../store/repositories/intentStore.ts';
import { maxLeaseMs } from '../../store/repositories/leaseExpiry.ts';
import { orphanedAfterMs, orphanedEntryResult } from '../execution/runs/orphanedAuditEntries.ts';
import type { ApprovalService } from './approvals/approvalService.ts';
import type { ApproverCheck } from './approvals/approverCheck.ts';
import type { RequestExecutor } from './approvals/requestExecutor.ts';
import { type RecoverRunOptions, recoverRun } from './documents/apply/recoverRun.ts';

/** Schedules the background cleanup of approval requests, runs and audit log entries. */

export interface CleanupSchedulerOptions {
  readonly store: IntentStore;
  readonly journal: AuditJournal;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly requests: ApprovalService;
  readonly approvers: ApproverCheck;
  readonly executor: RequestExecutor;
  readonly recovery: RecoverRunOptions;
  readonly syncClock: () => Promise<void>;
  /** Delay between rounds while anything is unfinished. */
  readonly intervalMs: number;
}

const tables = ['audit', 'deletion_requests', 'intent_runs'] as const;

/**
 * Runs background cleanup: expires approval requests, removes leftover tags, and takes over the runs, requests and journal
 * entries of dead processes. Work is claimed first, so several processes can do this at once. A round only starts work and
 * does not wait for Proxmox tasks.
 */
export class CleanupScheduler implements Disposable {
  readonly #options: CleanupSchedulerOptions;
  /** Work in progress, keyed by its subject. */
  readonly #inProgress = new Map<string, Promise<void>>();
  readonly #reader: StoreReader;
  /** Keeps the store's clock synchronized between rounds, because it stops while this machine is suspended. */
  readonly #clockPoller: Poller;
  /** Whether the last round has found work, or could not look for it. */
  #hasWork = false;

  constructor(options: CleanupSchedulerOptions) {
    this.#options = options;
    const { store, clock, intervalMs, syncClock } = options;
    const read = async (): Promise<number> => {
      await this.runOnce();
      return this.#hasWork || (await this.#hasUnfinishedRecords()) ? 0 : untilChanged;
    };
    // What has just been written needs no cleanup yet.
    const delayMs = intervalMs / 2;
    this.#reader = new StoreReader({ changes: store.changes, tables, clock, intervalMs, delayMs, read });
    this.#clockPoller = new Poller(clock, async () => {
      await syncClock().catch(() => undefined);
      return untilTick(clock, intervalMs);
    });
  }

  start(): void {
    void this.#reader.refresh();
    this.#clockPoller.start(this.#options.intervalMs);
  }

  /** Starts all work that is due. Never rejects. */
  async runOnce(): Promise<void> {
    const { store, journal, clock, requests, executor, recovery, syncClock, logger } = this.#options;
    this.#hasWork = false;
    try {
      await syncClock();
    } catch (error) {
      this.#hasWork = true;
      // Without a reliable clock, no lease may be treated as expired.
      return logger.error('could not read the time from the store', { error });
    }
    await this.#processAll(
      'expired approval requests',
      () => store.approvalRequests.expired(clock.now()),
      ({ id }) => `request ${id}`,
      (record) => requests.expiry.expire(record),
    );
    await this.#processAll(
      'lapsed approvals',
      () => store.approvalRequests.listOpen(),
      ({ id }) => `approval ${id}`,
      async (record) => void (await requests.expiry.withdrawIfLapsed(record)),
    );
    await this.#options.approvers
      .withdrawAllVoid()
      .catch((error: unknown) => logger.error('could not check the approvers of open requests', { error }));
    await this.#processAll(
      'requests for test copies',
      async () => [...groupBy(await store.approvalRequests.listOpenTestCopies(), ({ cluster }) => cluster)],
      ([cluster]) => `test copies ${cluster}`,
      ([cluster, records]) => requests.expiry.closeForDeletedCopies(cluster, records),
    );
    await this.#processAll(
      'tags of closed requests',
      () => store.approvalRequests.listTagged(),
      ({ id }) => `tag ${id}`,
      (record) => requests.pendingTags.retry(record),
    );
    await this.#processAll(
      'abandoned approval requests',
      () => store.approvalRequests.abandoned(clock.now()),
      ({ id }) => `request ${id}`,
      (record) => executor.recover(record),
    );
    await this.#processAll(
      'interrupted executions',
      () => store.approvalRequests.listUnsent(),
      ({ id }) => `request ${id}`,
      (record) => executor.resumeExecution(record),
    );
    await this.#processAll(
      'abandoned runs',
      () => store.runs.listAbandoned(clock.now()),
      (uuid) => `run ${uuid}`,
      (uuid) => recoverRun(uuid, recovery),
    );
    await this.#processAll(
      'incomplete audit log entries',
      () => journal.listOpenBefore(clock.now() - orphanedAfterMs),
      ({ entry_id: id }) => `entry ${id}`,
      (entry) => this.#completeOrphanedEntry(entry),
    );
  }

  async #completeOrphanedEntry(entry: AuditRow): Promise<void> {
    const { store, journal } = this.#options;
    const result = await orphanedEntryResult(entry, store);
    if (result !== null)
      await journal.complete(entry.entry_id, { ...result, outcome: { message: result.message } });
  }

  /** Resolves when all work in progress has finished. */
  async waitUntilSettled(): Promise<void> {
    await Promise.all(this.#inProgress.values());
  }

  dispose(): void {
    this.#reader.dispose();
    this.#clockPoller.dispose();
  }

  /** Returns whether a run or a journal entry is open, and would be abandoned if its process died. */
  async #hasUnfinishedRecords(): Promise<boolean> {
    const { store, journal, clock } = this.#options;
    const runs = await store.runs.listAbandoned(clock.now() + maxLeaseMs);
    return runs.length > 0 || (await journal.listOpenBefore(Number.MAX_SAFE_INTEGER)).length > 0;
  }

  /** Starts work for each item found. An item that fails is retried in the next round and does not block the others. */
  async #processAll<T>(
    description: string,
    find: () => Promise<T[]>,
    keyOf: (item: T) => string,
    handle: (item: T) => Promise<void>,
  ): Promise<void> {
    const { logger } = this.#options;
    try {
      for (const item of await find()) {
        const name = keyOf(item);
        this.#hasWork = true;
        if (this.#reader.isDisposed) return;
        if (this.#inProgress.has(name)) continue;
        const work = handle(item)
          .catch((error: unknown) =>
            logger.error(`could not process one of the ${description}`, { which: name, error }),
          )
          .finally(() => this.#inProgress.delete(name));
        this.#inProgress.set(name, work);
      }
    } catch (error) {
      this.#hasWork = true;
      logger.error(`could not look up the ${description}`, { error });
    }
  }
}
