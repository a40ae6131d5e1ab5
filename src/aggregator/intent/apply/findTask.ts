import * as z from 'zod';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { pveTaskRow } from '../../../pve/tasks.ts';
import { parsePveRows, pveText } from '../../../pve/values.ts';
import { timeOfNode } from '../clusterTime.ts';
import type { ClusterApi } from '../intentCluster.ts';

/** A call whose answer was lost. */
export interface LostCall {
  readonly node: string;
  /** The number that its task bears. */
  readonly vmid: number;
  /** Types of task that it starts. */
  readonly types: readonly string[];
  /** When it was sent, by our clock, milliseconds. */
  readonly sentMs: number;
  /** How much earlier than that a task may have begun, seconds. Left out: as much as clocks and writing may take. */
  readonly slackS?: number;
}

export interface FoundTasks {
  /** Those that run before those that have ended, each newest first. */
  readonly upids: readonly string[];
  /** Whether "none" means that there is none: only where the node's clock could be compared with ours. */
  readonly isSure: boolean;
}

/**
 * How long Proxmox may sit on a call before it begins with it, milliseconds. Its lists answer while the workers that
 * change guests all wait for a storage that hangs, and a call in their queue is carried out after its caller has gone.
 */
export const settleMs = 10 * 60_000;

/** Between writing down that a call is sent and the task's start, and for clocks that are being set, seconds. */
const usualSlackS = 30;

/**
 * Tasks that a lost call may have started: those of its types that run now or began after it was sent.
 * Tasks bear the time of their node, whose clock may be minutes off, so the node is asked what time it is. Rejects with
 * `HttpFailure` when the tasks cannot be read.
 */
export async function findTasks(api: ClusterApi, call: LostCall, nowMs: number): Promise<FoundTasks> {
  const sinceS = await earliestStart(api, call, nowMs);
  const listed = await readList(api, call, sinceS);
  return listed.upids.length > 0 || sinceS === null
    ? listed
    : { ...listed, upids: await loggedTasks(api, call, sinceS) };
}

/** As {@link findTasks}, for tasks that no call of ours started: those are listed from their beginning. */
export async function findListedTasks(
  api: ClusterApi,
  call: LostCall,
  nowMs: number,
): Promise<readonly string[]> {
  return (await readList(api, call, await earliestStart(api, call, nowMs))).upids;
}

/** By the clock of its node, seconds; `null` when that is not reported, or ours has gone back to before the call. */
async function earliestStart(api: ClusterApi, call: LostCall, nowMs: number): Promise<number | null> {
  if (nowMs < call.sentMs - 1_000) return null;
  const timeMs = await timeOfNode(api, call.node);
  const aheadS = timeMs === null ? null : (timeMs - nowMs) / 1000;
  return aheadS === null ? null : Math.floor(call.sentMs / 1000 + aheadS) - (call.slackS ?? usualSlackS);
}

const logRow = z.object({ msg: pveText });

/** Lines of the cluster's log that are read, newest first. */
const logLines = 500;

/**
 * Tasks that their node did not list. It starts a task, writes that into the cluster's log, and only then notes it in its list:
 * when that fails, the call is answered with an error and the task is listed once it has ended.
 */
async function loggedTasks(
  api: ClusterApi,
  { node, vmid, types }: LostCall,
  sinceS: number,
): Promise<readonly string[]> {
  let data: unknown;
  try {
    data = await api.get(`/cluster/log?max=${logLines}`);
  } catch (error) {
    // It only adds to what the list reports.
    if (error instanceof HttpFailure) return [];
    throw error;
  }
  return parsePveRows(logRow, Array.isArray(data) ? data : []).rows.flatMap(({ msg }) => {
    const upid = /^starting task (UPID:\S+)$/.exec(msg ?? '')?.[1];
    const [, onNode, , , startedS = '', type = '', id] = upid?.split(':') ?? [];
    const isMeant = onNode === node && id === String(vmid) && types.includes(type);
    return upid !== undefined && isMeant && Number.parseInt(startedS, 16) >= sinceS ? [upid] : [];
  });
}

async function readList(api: ClusterApi, call: LostCall, sinceS: number | null): Promise<FoundTasks> {
  const query = sinceS === null ? 'source=active' : `source=all&limit=50&since=${Math.max(0, sinceS)}`;
  const found = (await tasks(api, call, query)).filter(
    ({ type, starttime, endtime }) =>
      call.types.includes(type) &&
      (sinceS === null ? endtime === null : starttime === null || starttime >= sinceS),
  );
  const newestFirst = found.sort((a, b) => (b.starttime ?? 0) - (a.starttime ?? 0));
  const running = newestFirst.filter(({ endtime }) => endtime === null);
  const ended = newestFirst.filter(({ endtime }) => endtime !== null);
  return {
    upids: [...running, ...ended].map(({ upid }) => upid),
    isSure: sinceS !== null || running.length > 0,
  };
}

async function tasks(api: ClusterApi, { node, vmid }: LostCall, query: string) {
  const data = await api.get(`/nodes/${encodeURIComponent(node)}/tasks?vmid=${vmid}&${query}`);
  if (!Array.isArray(data))
    throw new HttpFailure('unexpectedShape', node, 'its list of tasks has another form than expected');
  return parsePveRows(pveTaskRow, data).rows;
}
