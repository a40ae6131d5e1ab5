import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/logger.ts';
import type { AuditJournal } from '../audit/auditJournal.ts';
import type { AuditRow } from '../database/schema.ts';
import type { IntentStore } from '../store/intentStore.ts';
import { type RecoverRunOptions, recoverRun } from './apply/recoverRun.ts';
import type { DeletionExecutor } from './approvals/deletionExecutor.ts';
import type { DeletionService } from './approvals/deletionService.ts';
import { endOfForgotten, forgottenAfterMs } from './forgottenEntries.ts';

export interface CleanupSchedulerOptions {
  readonly store: IntentStore;
  readonly journal: AuditJournal;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly requests: DeletionService;
  readonly executor: DeletionExecutor;
  readonly recovery: RecoverRunOptions;
  readonly renewClock: () => Promise<void>;
  /** Pause between rounds, milliseconds. */
  readonly everyMs: number;
}

/**
 * Runs background cleanup: expires approval requests, removes leftover tags, and takes over the runs, requests and journal
 * entries of dead processes. Work is claimed first, so several processes can do this at once. A round only starts work and
 * does not wait for Proxmox tasks.
 */
export class CleanupScheduler implements Disposable {
  readonly #options: CleanupSchedulerOptions;
  /** Work that was begun and has not ended, by what it is about. */
  readonly #underWay = new Map<string, Promise<void>>();
  #timer: Disposable | null = null;
  #isDisposed = false;

  constructor(options: CleanupSchedulerOptions) {
    this.#options = options;
  }

  start(): void {
    void this.round().finally(() => this.#schedule());
  }

  /** Begins what is due; never rejects. */
  async round(): Promise<void> {
    const { store, journal, clock, requests, executor, recovery, renewClock, logger } = this.#options;
    try {
      await renewClock();
    } catch (error) {
      // Whoever does not know the time calls nobody dead.
      return logger.error('the store did not tell its time', { error });
    }
    await this.#each(
      'expired deletion requests',
      () => store.deletions.expired(clock.now()),
      ({ id }) => `request ${id}`,
      (record) => requests.expire(record),
    );
    await this.#each(
      'marks of requests that are over',
      () => store.deletions.marked(),
      ({ id }) => `mark ${id}`,
      (record) => requests.marks.retry(record),
    );
    await this.#each(
      'abandoned deletions',
      () => store.deletions.abandoned(clock.now()),
      ({ id }) => `request ${id}`,
      (record) => executor.recover(record),
    );
    await this.#each(
      'orders of a stopped server',
      () => store.deletions.ordered(),
      ({ id }) => `request ${id}`,
      (record) => executor.goOn(record),
    );
    await this.#each(
      'abandoned runs',
      () => store.runs.abandoned(clock.now()),
      (uuid) => `run ${uuid}`,
      (uuid) => recoverRun(uuid, recovery),
    );
    await this.#each(
      'journal entries without an end',
      () => journal.forgotten(clock.now() - forgottenAfterMs),
      ({ entry_id: id }) => `entry ${id}`,
      (entry) => this.#endForgotten(entry),
    );
  }

  async #endForgotten(entry: AuditRow): Promise<void> {
    const { store, journal } = this.#options;
    const end = await endOfForgotten(entry, store);
    if (end !== null) await journal.complete(entry.entry_id, { ...end, outcome: { message: end.message } });
  }

  /** Resolves once the work under way has come to its end. */
  async settled(): Promise<void> {
    await Promise.all(this.#underWay.values());
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#timer?.dispose();
  }

  #schedule(): void {
    if (this.#isDisposed) return;
    this.#timer = this.#options.clock.setTimeout(() => this.start(), this.#options.everyMs);
  }

  /** One piece that fails is tried again in the next round and does not hold up the others. */
  async #each<T>(
    what: string,
    find: () => Promise<T[]>,
    nameOf: (found: T) => string,
    handle: (found: T) => Promise<void>,
  ): Promise<void> {
    const { logger } = this.#options;
    try {
      for (const found of await find()) {
        const name = nameOf(found);
        if (this.#isDisposed) return;
        if (this.#underWay.has(name)) continue;
        const work = handle(found)
          .catch((error: unknown) =>
            logger.error(`one of the ${what} could not be dealt with`, { which: name, error }),
          )
          .finally(() => this.#underWay.delete(name));
        this.#underWay.set(name, work);
      }
    } catch (error) {
      logger.error(`the ${what} could not be looked up`, { error });
    }
  }
}
