import { orNull } from '../../../../http/orNull.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import { parseUpid } from '../../../../pve/upid.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';

/** Lists the Proxmox tasks of a guest or a download. */

/** Selects tasks of one guest or file on one node. */
export interface TaskQuery {
  readonly node: string;
  /** The ID of the tasks: a VMID, or the file name of a download. */
  readonly vmid: number | string;
  readonly types: readonly string[];
}

/** A task as a node lists it. Times are by the node's clock, in seconds. */
export interface ListedTask {
  readonly upid: string;
  readonly startSeconds: number | null;
  /** `null` while it is running. */
  readonly endSeconds: number | null;
}

/** Lists the running and the most recent tasks, newest first. Rejects with `HttpFailure`. */
export function listRecentTasks(api: ClusterApi, query: TaskQuery): Promise<ListedTask[]> {
  return list(api, query, { source: 'all', limit: 50 });
}

/** Lists the running tasks, newest first. Rejects with `HttpFailure`. */
export async function listRunningTasks(api: ClusterApi, query: TaskQuery): Promise<ListedTask[]> {
  return (await list(api, query, { source: 'active' })).filter(({ endSeconds }) => endSeconds === null);
}

async function list(
  api: ClusterApi,
  { node, vmid, types }: TaskQuery,
  filter: { readonly source: 'all' | 'active'; readonly limit?: number },
): Promise<ListedTask[]> {
  const isGuest = typeof vmid === 'number';
  const tasks = await pveApi.nodeTasks.readAll(api, { ...filter, node, vmid: isGuest ? vmid : undefined });
  return tasks
    .filter(({ type, upid }) => types.includes(type) && (isGuest || parseUpid(upid).id === vmid))
    .map(({ upid, starttime, endtime }) => ({ upid, startSeconds: starttime, endSeconds: endtime }))
    .sort((a, b) => (b.startSeconds ?? 0) - (a.startSeconds ?? 0));
}

const clusterLogLines = 500;

/**
 * Lists the tasks whose start is in the cluster log, or none if it cannot be read. A node logs a task before it adds the task to
 * its own list. If that second step fails, the call returns an error while the task runs unlisted.
 */
export async function listLoggedTasks(api: ClusterApi, query: TaskQuery): Promise<ListedTask[]> {
  const log = await orNull(pveApi.clusterLog.read(api, { max: clusterLogLines }));
  return (log?.rows ?? []).flatMap(({ msg }) => {
    const upid = /^starting task (UPID:\S+)$/.exec(msg ?? '')?.[1];
    if (upid === undefined) return [];
    const { node, id, type, startSeconds } = parseUpid(upid);
    const matches = node === query.node && id === String(query.vmid) && query.types.includes(type);
    return matches ? [{ upid, startSeconds, endSeconds: null }] : [];
  });
}
