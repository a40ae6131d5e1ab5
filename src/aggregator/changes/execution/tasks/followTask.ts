import { type Clock, delay } from '../../../../base/clock.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import { appendCauseFromLog, readLogTail, taskProgress } from '../../../../pve/taskLog.ts';
import { taskAddress } from '../../../../pve/upid.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { taskRunnerMessages } from './taskRunnerMessages.ts';

/** Polls a Proxmox task until it ends. */

/**
 * How a Proxmox task ended. `abandoned`: its worker died, so its progress is unknown. `unknown`: it could not be
 * followed to its end. `isPartial`: its visible effect is only a part of its work.
 */
export type TaskResult =
  | { readonly state: 'ok'; readonly warnings: number }
  | { readonly state: 'abandoned'; readonly message: string }
  | { readonly state: 'failed'; readonly message: string; readonly isPartial?: true }
  | { readonly state: 'unknown'; readonly message: string };

export interface FollowOptions {
  readonly clock: Clock;
  readonly pollMs: number;
  /** How long the node may be unreachable before the result counts as unknown. */
  readonly timeoutMs: number;
  /** Called after each poll with the progress, if the log reports any. If it rejects, polling stops. */
  readonly onPoll?: (progress: number | null) => Promise<void>;
}

/**
 * Polls a task until it ends. An unreachable node is retried until the timeout, because the task may still be
 * running.
 */
export async function followTask(api: ClusterApi, upid: string, options: FollowOptions): Promise<TaskResult> {
  const { clock } = options;
  let lastResponseMs = clock.monotonicMs();
  for (;;) {
    let progress: number | null = null;
    try {
      const result = await readTaskResult(api, upid);
      if (result !== null) return result;
      lastResponseMs = clock.monotonicMs();
      progress = await taskProgress(api, upid);
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      if (clock.monotonicMs() - lastResponseMs >= options.timeoutMs)
        return { state: 'unknown', message: taskRunnerMessages.taskUnreachable({ error: error.message }) };
    }
    await options.onPoll?.(progress);
    await delay(clock, options.pollMs);
  }
}

/** Exit statuses of a task whose log has no last line, because its worker died or its node was reset. */
const truncatedLogStatus =
  /^(?:unexpected status$|unable to (?:open file -|extract last line|read tail|get last line from task log))/;

/** Reads how a task ended; `null` while it is running. Rejects with `HttpFailure`. */
export async function readTaskResult(
  api: ClusterApi,
  upid: string,
): Promise<Exclude<TaskResult, { state: 'unknown' }> | null> {
  const task = await pveApi.taskStatus.read(api, taskAddress(upid));
  if (task.status !== 'stopped') return null;
  const { exitstatus: exitStatus } = task;
  const hidden = /^(?:OK$|WARNINGS)/.test(exitStatus ?? '') ? await findHiddenFailure(api, upid) : null;
  if (hidden !== null) return { state: 'failed', message: hidden, isPartial: true };
  if (exitStatus === 'OK') return { state: 'ok', warnings: 0 };
  const warnings = exitStatus === null ? null : /^WARNINGS(?::\s*(\d+))?/.exec(exitStatus);
  if (warnings !== null) return { state: 'ok', warnings: Number(warnings[1] ?? 1) };
  if (exitStatus === null || truncatedLogStatus.test(exitStatus))
    return { state: 'abandoned', message: taskRunnerMessages.workerDied() };
  return { state: 'failed', message: await appendCauseFromLog(api, upid, exitStatus) };
}

/** Proxmox ends the resize of a container's disk with "OK" even if its file system could not be extended. */
async function findHiddenFailure(api: ClusterApi, upid: string): Promise<string | null> {
  if (!upid.includes(':resize:')) return null;
  const lines = await readLogTail(api, upid);
  const error = lines.find((line) => line.includes("Failed to update the container's filesystem"));
  return error === undefined ? null : taskRunnerMessages.filesystemNotGrown({ error });
}
