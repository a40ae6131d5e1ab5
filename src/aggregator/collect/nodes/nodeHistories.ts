import type { ClusterTask } from '../../store/records/historyStore.ts';
import type { ClusterParts } from '../model/clusterParts.ts';
import { NodeHistory } from './nodeHistory.ts';

/** Keeps a {@link NodeHistory} for each member of a cluster, and passes each its rows of the cluster's lists. */
export class NodeHistories {
  readonly #byName = new Map<string, NodeHistory>();
  #isAfterGap = true;

  get byName(): ReadonlyMap<string, NodeHistory> {
    return this.#byName;
  }

  /** Returns a node's history, which is empty at first. */
  of(node: string): NodeHistory {
    const history = this.#byName.get(node) ?? new NodeHistory();
    this.#byName.set(node, history);
    return history;
  }

  /** Processes an attempt to read the member list. A failed one keeps all evidence. */
  recordMembers({ status, sections }: ClusterParts, nowMs: number): void {
    const isAfterGap = this.#isAfterGap;
    this.#isAfterGap = sections.status.state !== 'read';
    if (this.#isAfterGap || status === null) return;
    const isQuorate = status.every(({ quorate }) => quorate !== false);
    const removed = new Set(this.#byName.keys());
    for (const { type, name, online } of status) {
      if (type !== 'node' || name === null) continue;
      this.of(name).recordMembership({ online, isQuorate, isAfterGap }, nowMs);
      removed.delete(name);
    }
    if (sections.status.droppedRows === 0) for (const name of removed) this.#byName.delete(name);
  }

  /** Processes the latest resource list. */
  recordUptimes(
    { nodeRows, guestUptimes, sections }: ClusterParts,
    nowMs: number,
    monotonicMs: number,
  ): void {
    const { readAtMs } = sections.resources;
    if (readAtMs === null) return;
    const uptimes = new Map(nodeRows?.map(({ node, uptime }) => [node, uptime]));
    for (const [name, history] of this.#byName) {
      const listed = {
        nodeSeconds: uptimes.get(name) ?? null,
        guestSeconds: guestUptimes.get(name) ?? 0,
        readAtMs,
      };
      history.recordUptimes(listed, nowMs, monotonicMs);
    }
  }

  /** Processes the cluster's task list. */
  recordTasks(tasks: readonly ClusterTask[], nowMs: number): void {
    const stops = tasks.filter(({ type, user }) => type === 'stopall' && user === 'root@pam');
    const newest = new Map(stops.sort((a, b) => a.startMs - b.startMs).map((task) => [task.node, task]));
    for (const [node, task] of newest) if (node !== null) this.of(node).shutdown.recordTask(task, nowMs);
  }
}
