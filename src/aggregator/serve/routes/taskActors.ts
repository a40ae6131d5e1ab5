import type { Clock } from '../../../base/clock.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import type { GuestTask } from '../../../contract/model/guests/guestDetail.ts';
import { parseUpid } from '../../../pve/upid.ts';
import type { TaskActorRepository } from '../../store/repositories/taskActorRepository.ts';

/** Annotates Proxmox tasks with the user who started them through an aggregator. */

/** Sets `actor` on the tasks that a user started through an aggregator. Never rejects. */
export type AddTaskActors = <Task extends GuestTask>(
  cluster: string,
  tasks: readonly Task[],
) => Promise<Task[]>;

/** The lookup timeout. A slow or failing store must not hide the tasks. They then show only their Proxmox user. */
const timeoutMs = 2_000;

/** Keeps a query below the parameter limit of the databases. */
const batchSize = 500;

/** The tasks of consoles and uploads, which belong to no run. */
const journaledTaskTypes: ReadonlySet<string> = new Set(['vncproxy', 'vncshell', 'termproxy', 'imgcopy']);

/** @param repository `null` without a store. */
export function createTaskActorLookup(repository: TaskActorRepository | null, clock: Clock): AddTaskActors {
  return async (cluster, tasks) => {
    if (repository === null) return [...tasks];
    const references = tasks.map(({ upid, type, startSeconds }) => {
      const { id } = parseUpid(upid);
      const vmid = /^\d{1,9}$/.test(id) ? Number(id) : null;
      return {
        upid,
        vmid,
        startMs: (startSeconds ?? 0) * 1000,
        isOnlyJournaled: journaledTaskTypes.has(type),
      };
    });
    const actors = new Map<string, string>();
    const search = async (): Promise<void> => {
      for (let start = 0; start < references.length; start += batchSize)
        for (const [upid, actor] of await repository.find(
          cluster,
          references.slice(start, start + batchSize),
        ))
          actors.set(upid, actor);
    };
    await waitWithTimeout(
      search().catch(() => undefined),
      clock,
      timeoutMs,
    );
    return tasks.map((task) => {
      const actor = actors.get(task.upid);
      return actor === undefined ? task : { ...task, actor };
    });
  };
}
