import type { Clock } from '../../../base/clock.ts';
import { formatNameList } from '../../../base/format.ts';
import type { FailedTask } from '../../../contract/model/failedTasks.ts';
import type { HistoryGap } from '../../../contract/model/history.ts';
import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import { hasPrivilege } from '../../../pve/permissions.ts';
import type { ClusterTask, HistoryStore } from '../../store/records/historyStore.ts';
import type { FleetCollector } from '../collector.ts';
import { readNodeTasks } from '../tasks/nodeTasks.ts';
import { historyEventMessages as messages } from './historyEventMessages.ts';

/** Fills the gaps in a cluster's history on demand, and reports those that remain. */

const maxAgeMs = 60_000;

/** Reads what the background recording lacks. Each result is reused for a minute. */
export class HistoryGaps {
  readonly #collector: Pick<FleetCollector, 'apiClient' | 'records'>;
  readonly #store: HistoryStore;
  readonly #clock: Clock;
  readonly #reads = new Map<string, { readonly atMs: number; readonly result: Promise<unknown> }>();

  constructor(collector: Pick<FleetCollector, 'apiClient' | 'records'>, store: HistoryStore, clock: Clock) {
    this.#collector = collector;
    this.#store = store;
    this.#clock = clock;
  }

  /** Reports if the token cannot read the log lines of other users. */
  async checkLogAccess(cluster: string): Promise<HistoryGap[]> {
    const permissions = await this.#read('permissions', cluster, ({ get }) =>
      orNull(pveApi.permissions.read(get, { path: '/' })),
    );
    return permissions === null || hasPrivilege(permissions, '/', 'Sys.Syslog')
      ? []
      : [{ cluster, reason: 'users', message: messages.logHidden() }];
  }

  /** Stores the failed tasks that the nodes list, including those from before the recording started. */
  async addFailedTasks(cluster: string, node: string | undefined, sinceMs: number): Promise<HistoryGap[]> {
    const records = this.#collector.records(cluster);
    if (records === null) return [];
    const result = await this.#read('tasks', cluster, async (client) => {
      const read = await readNodeTasks(
        client,
        records,
        { failedSinceSeconds: 0, node: undefined },
        this.#clock,
      );
      await this.#store.saveTasks(cluster, read.tasks.map(toClusterTask));
      return read;
    });
    if (result === null) return [];
    const isSelected = (row: { readonly node: string | null }): boolean =>
      node === undefined || row.node === null || row.node === node;
    const unreadable = result.unreadableNodes.filter(isSelected);
    const truncated = result.truncatedNodes
      .filter(isSelected)
      .filter((row) =>
        result.tasks.every((task) => task.node !== row.node || (task.startSeconds ?? 0) * 1000 > sinceMs),
      );
    const names = (rows: readonly { readonly node: string | null }[]): string =>
      formatNameList(
        rows.map((row) => row.node ?? cluster),
        5,
      );
    const reason = unreadable[0]?.error.message;
    return [
      ...(reason === undefined ? [] : [messages.tasksUnreadable({ nodes: names(unreadable), reason })]),
      ...(truncated.length === 0 ? [] : [messages.tasksTruncated({ nodes: names(truncated) })]),
    ].map((message) => ({ cluster, reason: 'tasks', message }));
  }

  async #read<T>(
    name: string,
    cluster: string,
    read: (client: NonNullable<ReturnType<FleetCollector['apiClient']>>) => Promise<T>,
  ): Promise<T | null> {
    const key = `${name} ${cluster}`;
    const atMs = this.#clock.monotonicMs();
    const cached = this.#reads.get(key);
    if (cached !== undefined && atMs - cached.atMs < maxAgeMs) return cached.result as Promise<T>;
    const client = this.#collector.apiClient(cluster);
    if (client === null) return null;
    const result = read(client);
    this.#reads.set(key, { atMs, result });
    return result;
  }
}

function toClusterTask({ startSeconds, endSeconds, ...task }: FailedTask): ClusterTask {
  return {
    ...task,
    startMs: (startSeconds ?? 0) * 1000,
    endMs: endSeconds === null ? null : endSeconds * 1000,
  };
}
