import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveSource } from '../../../pve/api/reader.ts';
import type { PveTask } from '../../../pve/tasks.ts';

/**
 * Reads a node's tasks for a page that is open. The task history cannot serve these, because it omits consoles, keeps
 * few tasks of each type, and is empty while background reads are off. All functions reject with `HttpFailure`.
 */

/** Returns a guest's newest tasks on one node. */
export async function readTasksOfGuest(
  source: PveSource,
  node: string,
  vmid: number,
  limit: number,
): Promise<readonly PveTask[]> {
  return (await pveApi.nodeTasks.read(source, { node, vmid, source: 'all', limit })).rows;
}

/** Returns the tasks that are running on a node. */
export async function readRunningTasks(source: PveSource, node: string): Promise<readonly PveTask[]> {
  const rows = await pveApi.nodeTasks.readAll(source, { node, source: 'active' });
  return rows.filter(({ endtime }) => endtime === null);
}

/** Returns a node's last finished task of a type. */
export async function readLastTask(
  source: PveSource,
  node: string,
  type: string,
): Promise<PveTask | undefined> {
  const rows = await pveApi.nodeTasks.readAll(source, { node, typefilter: type, limit: 1 });
  return rows.find((task) => task.type === type);
}
