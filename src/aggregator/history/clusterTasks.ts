import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { listedWithinMs } from '../../contract/model/unaskedStop.ts';
import type { ListResult } from '../collector.ts';
import type { HistoryStore } from './historyStore.ts';
import { toSeenTasks } from './taskEvents.ts';

export interface ClusterTasksOptions {
  /** The cluster's key. */
  readonly key: string;
  readonly store: Pick<HistoryStore, 'saveTasks'>;
  readonly readTasks: () => Promise<ListResult>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** How often tasks are read shortly after a change, and at other times. */
const soonMs = 5_000;
const everyMs = 30_000;

/** Adds a cluster's tasks to its timeline. It runs in the background, so a slow task list does not delay other events. */
export class ClusterTasks {
  readonly #options: ClusterTasksOptions;
  #lastMs = Number.NEGATIVE_INFINITY;
  #movedMs = Number.NEGATIVE_INFINITY;
  #isReading = false;
  /** The UPIDs of finished tasks that are already stored. */
  #ended = new Set<string>();

  constructor(options: ClusterTasksOptions) {
    this.#options = options;
  }

  /** @param hasChanged whether the cluster's state changed, which a task may explain. */
  readIfDue(hasMoved: boolean): void {
    const nowMs = this.#options.clock.monotonicMs();
    if (hasMoved) this.#movedMs = nowMs;
    if (this.#isReading || nowMs - this.#lastMs < (this.#isExplained(nowMs) ? everyMs : soonMs)) return;
    this.#lastMs = nowMs;
    this.#isReading = true;
    const { key, logger } = this.#options;
    this.#read()
      .catch((error: unknown) => logger.debug('could not add tasks to the timeline', { cluster: key, error }))
      .finally(() => {
        this.#isReading = false;
      });
  }

  /** Whether tasks were read after the last change, and again after Proxmox had time to list all related tasks. */
  #isExplained(nowMs: number): boolean {
    const listedMs = this.#movedMs + listedWithinMs;
    return this.#lastMs >= (nowMs < listedMs ? this.#movedMs : listedMs);
  }

  async #read(): Promise<void> {
    const { store, key, readTasks } = this.#options;
    const result = await readTasks();
    // Without the privilege to see tasks, the timeline simply has none.
    if (result.state !== 'read') return;
    const tasks = toSeenTasks(result.rows);
    const fresh = tasks.filter(({ upid }) => !this.#ended.has(upid));
    if (fresh.length > 0) await store.saveTasks(key, fresh);
    this.#ended = new Set(tasks.filter(({ endMs }) => endMs !== null).map(({ upid }) => upid));
  }
}
