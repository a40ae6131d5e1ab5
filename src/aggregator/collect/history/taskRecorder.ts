import type { Clock } from '../../../base/clock.ts';
import type { Logger } from '../../../base/logger.ts';
import { taskListDelayMs } from '../../../contract/model/guests/unexpectedStop.ts';
import type { HistoryStore } from '../../store/records/historyStore.ts';
import { toClusterTasks } from '../../store/records/taskEvents.ts';
import type { ListResult } from '../collector.ts';

/** Adds a cluster's Proxmox tasks to its timeline. */

export interface TaskRecorderOptions {
  /** The cluster's key. */
  readonly key: string;
  readonly store: Pick<HistoryStore, 'saveTasks'>;
  readonly readTasks: () => Promise<ListResult>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** How often tasks are read shortly after a change, and at other times. */
const afterChangeIntervalMs = 5_000;
const idleIntervalMs = 30_000;

/** Adds a cluster's tasks to its timeline. It runs in the background, so a slow task list does not delay other events. */
export class TaskRecorder {
  readonly #options: TaskRecorderOptions;
  #lastReadMs = Number.NEGATIVE_INFINITY;
  #changedMs = Number.NEGATIVE_INFINITY;
  #pendingRead: Promise<void> | null = null;
  /** The UPIDs of finished tasks that are already stored. */
  #finished = new Set<string>();

  constructor(options: TaskRecorderOptions) {
    this.#options = options;
  }

  /** @param hasChanged whether the cluster's state changed, which a task may explain. */
  readIfDue(hasChanged: boolean): void {
    const nowMs = this.#options.clock.monotonicMs();
    if (hasChanged) this.#changedMs = nowMs;
    void this.readIfOlder(this.#isCaughtUp(nowMs) ? idleIntervalMs : afterChangeIntervalMs);
  }

  /** Reads the tasks unless that was done recently, and resolves when they are stored. Never rejects. */
  async readIfOlder(maxAgeMs = afterChangeIntervalMs): Promise<void> {
    const { key, logger, clock } = this.#options;
    if (this.#pendingRead === null && clock.monotonicMs() - this.#lastReadMs >= maxAgeMs) {
      this.#lastReadMs = clock.monotonicMs();
      this.#pendingRead = this.#read()
        .catch((error: unknown) =>
          logger.debug('could not add tasks to the timeline', { cluster: key, error }),
        )
        .finally(() => {
          this.#pendingRead = null;
        });
    }
    await this.#pendingRead;
  }

  /** Whether tasks were read after the last change, and again after Proxmox had time to list all related tasks. */
  #isCaughtUp(nowMs: number): boolean {
    const listedMs = this.#changedMs + taskListDelayMs;
    return this.#lastReadMs >= (nowMs < listedMs ? this.#changedMs : listedMs);
  }

  async #read(): Promise<void> {
    const { store, key, readTasks } = this.#options;
    const result = await readTasks();
    // Without the privilege to see tasks, the timeline simply has none.
    if (result.state !== 'read') return;
    const tasks = toClusterTasks(result.rows);
    const unsaved = tasks.filter(({ upid }) => !this.#finished.has(upid));
    if (unsaved.length > 0) await store.saveTasks(key, unsaved);
    this.#finished = new Set(tasks.filter(({ endMs }) => endMs !== null).map(({ upid }) => upid));
  }
}
