import { HttpFailure } from '../../../../http/httpFailure.ts';
import { orNull } from '../../../../http/orNull.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import { lrmState, parseHaStatusText } from '../../../../pve/haStatus.ts';
import type { PveTask } from '../../../../pve/tasks.ts';
import type { ClusterApi } from '../clusterAccess.ts';
import { clusterProbeMessages as messages } from './clusterProbeMessages.ts';

/** Reads what a node is doing from the node itself. All functions reject with `HttpFailure`. */

/** How long a node may stay online after it has stopped its guests. */
const shutdownSeconds = 2 * 60;
/** The same while HA stops or migrates its own guests, which happens afterward. */
const haShutdownSeconds = 60 * 60;

/** Returns the tasks that are running on a node. */
export async function readRunningTasks(api: ClusterApi, node: string): Promise<PveTask[]> {
  const tasks = await pveApi.nodeTasks.readAll(api, { node, source: 'active', limit: 500 });
  return tasks.filter(({ endtime }) => endtime === null);
}

/** Returns a node's uptime in seconds. */
export async function readUptime(api: ClusterApi, node: string): Promise<number> {
  const { uptime } = await pveApi.nodeStatus.read(api, { node });
  if (uptime == null) throw new HttpFailure('unexpectedShape', node, messages.invalidNodeStatus());
  return uptime;
}

/**
 * Returns a node's time in epoch seconds. On Proxmox VE 9.2, this fails from the first moment of a shutdown, because
 * the route runs `timedatectl`.
 */
export async function readTime(api: ClusterApi, node: string): Promise<number> {
  const { time } = await pveApi.nodeTime.read(api, { node });
  if (time == null) throw new HttpFailure('unexpectedShape', node, messages.invalidNodeStatus());
  return time;
}

/**
 * Returns whether a node has started to shut down, however that was requested. Every shutdown begins with a `stopall`
 * task of `root@pam`. A bulk shutdown of guests by that user looks the same. Only the node's own clock is used.
 */
export async function isShuttingDown(api: ClusterApi, node: string): Promise<boolean> {
  const task = await readLatestSystemTask(api, node, 'stopall');
  if (task?.starttime == null) return false;
  // In this order, a slow response makes the boot seem later, so the previous shutdown never counts.
  const uptime = await readUptime(api, node);
  const now = await orNull(readTime(api, node));
  if (now === null)
    return task.starttime > ((await readLatestSystemTask(api, node, 'startall'))?.starttime ?? 0);
  if (task.starttime <= now - uptime) return false;
  const elapsed = now - (task.endtime ?? now);
  return elapsed < shutdownSeconds || (elapsed < haShutdownSeconds && (await isLrmStopping(api, node)));
}

/** Proxmox can delay the start of guests at boot by up to five minutes. */
const bootStartSeconds = 360;

/** Returns whether a node has just booted and has yet to finish starting its "Start at boot" guests. */
export async function isBootStartPending(api: ClusterApi, node: string): Promise<boolean> {
  const uptime = await readUptime(api, node);
  if (uptime > bootStartSeconds) return false;
  const task = await readLatestSystemTask(api, node, 'startall');
  return task?.endtime == null || task.endtime < (await readTime(api, node)) - uptime;
}

/** Returns the latest task of a type that a node runs at every boot or shutdown. */
async function readLatestSystemTask(
  api: ClusterApi,
  node: string,
  type: 'startall' | 'stopall',
): Promise<PveTask | undefined> {
  const tasks = await pveApi.nodeTasks.readAll(api, { node, typefilter: type, source: 'all', limit: 5 });
  return tasks.find((task) => task.type === type && task.user === 'root@pam');
}

async function isLrmStopping(api: ClusterApi, node: string): Promise<boolean> {
  const lrm = (await pveApi.haStatus.readAll(api)).find((row) => row.type === 'lrm' && row.node === node);
  return ['shuttingDown', 'restarting', 'maintenance'].includes(
    lrmState(parseHaStatusText(lrm?.status ?? '')),
  );
}
