import { groupBy } from '../../../base/groupBy.ts';
import { isLaterTask, parseUpid } from '../../../pve/upid.ts';
import type { ClusterTask } from '../../store/records/historyStore.ts';
import { isConsoleTask } from './taskTypes.ts';

/** How many finished tasks of one type are kept for a guest, and for one target of a node. */
const maxPerType = 5;
const maxPerOwner = 200;

/** Holds the latest tasks of each guest and node, newest first. Tasks are kept after Proxmox stops listing them. */
export class TaskIndex {
  /** Increases with every change. */
  version = 0;
  readonly #byOwner = new Map<number | string | null, readonly ClusterTask[]>();

  /** The tasks of each guest and node. */
  get lists(): (readonly ClusterTask[])[] {
    return [...this.#byOwner.values()];
  }

  /** Returns the tasks of a VMID on all nodes, or the tasks of a node that belong to no guest. */
  of(owner: number | string): readonly ClusterTask[] {
    return this.#byOwner.get(owner) ?? [];
  }

  /** Returns all tasks that ran on a node, in no order. */
  on(node: string): ClusterTask[] {
    return this.lists.flatMap((tasks) => tasks.filter((task) => task.node === node));
  }

  /** Adds tasks other than consoles. An outdated list cannot change a task whose result is known. */
  add(tasks: readonly ClusterTask[]): void {
    for (const [owner, added] of groupBy(
      tasks.filter((task) => !isConsoleTask(task)),
      ({ vmid, node }) => vmid ?? node,
    )) {
      const byUpid = new Map(this.#byOwner.get(owner)?.map((task) => [task.upid, task]));
      const changed = added.filter(
        ({ upid, endMs }) => !byUpid.has(upid) || (endMs !== null && byUpid.get(upid)?.status === null),
      );
      for (const task of changed) byUpid.set(task.upid, task);
      if (changed.length > 0) this.#set(owner, latest([...byUpid.values()]));
    }
  }

  remove(isObsolete: (task: ClusterTask) => boolean): void {
    for (const [owner, tasks] of this.#byOwner)
      this.#set(
        owner,
        tasks.filter((task) => !isObsolete(task)),
      );
  }

  #set(owner: number | string | null, tasks: readonly ClusterTask[]): void {
    const before = this.#byOwner.get(owner);
    if (before?.length === tasks.length && tasks.every((task, index) => task === before[index])) return;
    if (tasks.length === 0) this.#byOwner.delete(owner);
    else this.#byOwner.set(owner, tasks);
    this.version += 1;
  }
}

function latest(tasks: ClusterTask[]): ClusterTask[] {
  const counts = new Map<string, number>();
  return tasks
    .sort(
      (a, b) =>
        b.startMs - a.startMs || Number(isLaterTask(b.upid, a.upid)) - Number(isLaterTask(a.upid, b.upid)),
    )
    .filter(({ type, upid, endMs }) => {
      if (endMs === null) return true;
      const key = `${type} ${parseUpid(upid).id}`;
      const count = (counts.get(key) ?? 0) + 1;
      counts.set(key, count);
      return count <= maxPerType;
    })
    .slice(0, maxPerOwner);
}
