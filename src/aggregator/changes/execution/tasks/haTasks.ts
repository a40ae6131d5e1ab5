import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { readPastNodeTime } from '../../facts/clusterTime.ts';
import { readTaskResult } from './followTask.ts';
import { listRecentTasks } from './listTasks.ts';

/** Finds the tasks that HA runs on behalf of an operation, and why they failed. */

/** Why an accepted operation will not reach its intended state. */
export interface OperationFailure {
  /** The failure message, as complete sentences. */
  readonly message: string;
  /** The task whose log has the details; `null` to keep the UPID that the step already has. */
  readonly upid: string | null;
}

/** Types of the tasks with which HA, or a reboot, starts a guest. */
export const startTaskTypes = ['qmstart', 'vzstart'];
export const stopTaskTypes = ['qmshutdown', 'qmstop', 'vzshutdown', 'vzstop'];
export const migrationTaskTypes = ['qmigrate', 'vzmigrate'];
export const haWorkerTaskTypes = [...startTaskTypes, ...stopTaskTypes, ...migrationTaskTypes];

/**
 * Returns the newest task of these types that started since an operation was sent, if that task failed. HA itself never
 * reports the cause of a failure. Rejects with `HttpFailure` if the tasks cannot be read.
 *
 * @param sent the time since the operation was sent. `elapsedSeconds` is read after the node's clock, so that a slow response
 * does not move the cutoff past the task's start.
 */
export async function findFailedHaTask(
  api: ClusterApi,
  { node, vmid }: { readonly node: string; readonly vmid: number },
  types: readonly string[],
  sent: { readonly elapsedSeconds: number },
): Promise<OperationFailure | null> {
  const [task] = await listRecentTasks(api, { node, vmid, types });
  if (task === undefined || task.endSeconds === null) return null;
  const nodeTimeSeconds = await readPastNodeTime(api, node, 0);
  // Nodes report whole seconds.
  if (
    nodeTimeSeconds === null ||
    (task.startSeconds ?? nodeTimeSeconds) < Math.floor(nodeTimeSeconds - sent.elapsedSeconds - 1)
  )
    return null;
  const result = await readTaskResult(api, task.upid);
  return result === null || result.state === 'ok'
    ? null
    : { upid: task.upid, message: changeServiceMessages.haTaskFailed({ node, error: result.message }) };
}
