import { nodeTimeBefore } from '../clusterTime.ts';
import type { ClusterApi } from '../intentCluster.ts';
import { readTaskEnd } from '../tasks/followTask.ts';
import { listRecentTasks } from '../tasks/listTasks.ts';
import type { GivenUp } from './verb.ts';

/** Types of the tasks with which HA, or a reboot, starts a guest. */
export const startTasks = ['qmstart', 'vzstart'];
export const stopTasks = ['qmshutdown', 'qmstop', 'vzshutdown', 'vzstop'];
export const migrationTasks = ['qmigrate', 'vzmigrate'];
export const haWorkerTasks = [...startTasks, ...stopTasks, ...migrationTasks];

/**
 * Returns the newest task of these types that started since an operation was sent, if that task failed. HA itself never reports
 * why it gave up. Rejects with `HttpFailure` if the tasks cannot be read.
 *
 * @param sinceS seconds since the operation was sent
 */
export async function failedHaTask(
  api: ClusterApi,
  { node, vmid }: { readonly node: string; readonly vmid: number },
  types: readonly string[],
  sinceS: number,
): Promise<GivenUp | null> {
  const [task] = await listRecentTasks(api, { node, vmid, types });
  if (task === undefined || task.endS === null) return null;
  // Nodes report whole seconds.
  const sentS = await nodeTimeBefore(api, node, sinceS + 1);
  if (sentS === null || (task.startS ?? sentS) < sentS) return null;
  const end = await readTaskEnd(api, task.upid);
  return end === null || end.state === 'ok'
    ? null
    : { upid: task.upid, message: `Its task on ${node} failed: ${end.message}.` };
}
