import type { Clock } from '../../../../base/clock.ts';
import { parseUpid } from '../../../../pve/upid.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { readPastNodeTime } from '../../facts/clusterTime.ts';
import { type ListedTask, listLoggedTasks, listRecentTasks, type TaskQuery } from './listTasks.ts';
import { taskRunnerMessages } from './taskRunnerMessages.ts';

/** Searches for the task that an unconfirmed call may have started. */

/** The data recorded right before a call is sent. */
export interface SentCall {
  /** When the call was sent, by the aggregator's clock. */
  readonly sentMs: number;
  /** The matching tasks that already existed; `null` if they are not known. */
  readonly earlierTasks: readonly string[] | null;
}

export interface TaskSearch {
  readonly cluster: IntentCluster;
  readonly clock: Clock;
  /** Whether another step or request has recorded the task as its own. */
  readonly isClaimed: (upid: string) => Promise<boolean>;
}

export interface TaskCandidates {
  /** Tasks that the call may have started, newest first. */
  readonly upids: readonly string[];
  /** Why the search may have missed the task; `null` if an empty `upids` proves that the call started none. */
  readonly uncertainty: string | null;
}

/** How far a node's clock may have been adjusted since the call. */
const clockToleranceSeconds = 30;

/**
 * Finds the tasks that an unconfirmed call may have started. A task is never a candidate if it belongs to another Proxmox user or
 * to another step, existed before the call, or had ended before it. Rejects with `HttpFailure` if the tasks cannot be read.
 */
export async function findTaskCandidates(
  query: TaskQuery,
  { sentMs, earlierTasks }: SentCall,
  { cluster, clock, isClaimed }: TaskSearch,
): Promise<TaskCandidates> {
  const { api, users } = cluster;
  const nodeTimeSeconds = await readPastNodeTime(api, query.node, 0);
  const ageSeconds = (clock.now() - sentMs) / 1000;
  const sentAtSeconds =
    nodeTimeSeconds === null || ageSeconds < -1 ? null : Math.floor(nodeTimeSeconds - ageSeconds);
  const filterUnclaimed = async (tasks: readonly ListedTask[]): Promise<ListedTask[]> => {
    const found: ListedTask[] = [];
    for (const task of tasks)
      if (isStartedByAny(task.upid, users) && !(await isClaimed(task.upid))) found.push(task);
    return found;
  };
  const listed = await listRecentTasks(api, query);
  const recent = await filterUnclaimed(
    listed.filter(({ upid, startSeconds, endSeconds }) => {
      // The list from before the call is exact, and does not depend on any clock.
      if (earlierTasks !== null) return !earlierTasks.includes(upid);
      return sentAtSeconds === null
        ? endSeconds === null
        : startSeconds === null || startSeconds >= sentAtSeconds - clockToleranceSeconds;
    }),
  );
  if (sentAtSeconds === null)
    return {
      upids: recent.map(({ upid }) => upid),
      uncertainty: taskRunnerMessages.clocksNotComparable({ node: query.node }),
    };
  const candidates = recent.filter(
    ({ endSeconds }) => earlierTasks !== null || endSeconds === null || endSeconds >= sentAtSeconds,
  );
  if (candidates.length === 0) {
    const isUnlisted = ({ upid, startSeconds }: ListedTask): boolean =>
      (startSeconds ?? 0) >= sentAtSeconds && !listed.some((task) => task.upid === upid);
    candidates.push(...(await filterUnclaimed((await listLoggedTasks(api, query)).filter(isUnlisted))));
  }
  return {
    upids: candidates.map(({ upid }) => upid),
    // A task that seems to have ended before the call could still be the call's, if the node's clock was set forward
    // since.
    uncertainty: recent.length > 0 ? taskRunnerMessages.similarTaskEnded() : null,
  };
}

/**
 * Returns whether one of the users started the task. Proxmox appends the realm to a login name without one, and some
 * realms ignore case.
 */
function isStartedByAny(upid: string, users: readonly string[]): boolean {
  const owner = parseUpid(upid).user.toLowerCase();
  return users
    .map((user) => user.toLowerCase())
    .some((user) => owner === user || (!user.includes('@') && owner.replace(/@[^@!]+$/, '') === user));
}
