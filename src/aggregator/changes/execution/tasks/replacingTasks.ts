import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { PveTask } from '../../../../pve/tasks.ts';
import { isLaterTask, parseUpid } from '../../../../pve/upid.ts';
import { lifecycleTaskType, replacesGuest } from '../../../collect/tasks/lifecycleTasks.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';

/** How far the clocks of two nodes may differ. */
const clockToleranceSeconds = 30;
const maxTasks = 1_000;

/**
 * Returns whether a guest was deleted or overwritten after a task, according to the node of that task or of the guest.
 * Rejects with `HttpFailure`.
 */
export async function wasReplacedAfter(
  api: ClusterApi,
  upid: string,
  guest: { readonly node: string; readonly vmid: number },
): Promise<boolean> {
  const own = parseUpid(upid);
  for (const node of new Set([guest.node, own.node])) {
    const tasks = await pveApi.nodeTasks.readAll(api, {
      node,
      vmid: guest.vmid,
      source: 'all',
      limit: maxTasks,
    });
    const isLater = (other: string): boolean =>
      node === own.node
        ? isLaterTask(other, upid)
        : parseUpid(other).startSeconds > own.startSeconds + clockToleranceSeconds;
    if (tasks.some((task) => hasRemovedGuest(task) && isLater(task.upid))) return true;
  }
  return false;
}

/** The creation of a container can overwrite one, but that of a VM needs a free VMID. */
function hasRemovedGuest(task: PveTask): boolean {
  return task.endtime !== null && task.type !== lifecycleTaskType('qemu', 'create') && replacesGuest(task);
}
