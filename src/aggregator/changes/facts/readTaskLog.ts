import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import { redactText } from '../../../base/redact.ts';
import { plainText } from '../../../base/text.ts';
import { joinFailedCommands, withoutCommandLines } from '../../../base/withoutCommandLines.ts';
import { reasonCodes } from '../../../contract/intent/reasonCodes.ts';
import type { TaskLog } from '../../../contract/intent/taskLog.ts';
import { adviceForError } from '../../../domain/states/errorAdvice.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import { appendCause } from '../../../pve/taskCause.ts';
import { withoutDownloadLink } from '../../../pve/taskLog.ts';
import { taskAddress } from '../../../pve/upid.ts';
import { ChangeRejectedError } from './changeRejectedError.ts';
import { changeServiceMessages } from './changeServiceMessages.ts';
import type { IntentCluster } from './clusterAccess.ts';

/** Reads the log of a Proxmox task for display. */

const linesPerCall = 1_000;
/** A longer log is cut at the beginning, because a task reports its failure at the end. */
const maxLines = 2_000;
const maxLineLength = 1_000;
/** Total time limit, for a log that grows faster than it can be read. Each call also has its own timeout. */
const readTimeoutMs = 10_000;

/**
 * Reads a task's log from the node that runs it. A log can contain anything, so command lines are removed, and other secrets
 * are redacted by pattern.
 *
 * Rejects with {@link ChangeRejectedError}: 502 when the node does not respond, 504 when reading takes too long.
 */
export async function readTaskLog(cluster: IntentCluster, upid: string, clock: Clock): Promise<TaskLog> {
  const rejection = (status: 502 | 504, reason: string, cause: string): ChangeRejectedError =>
    new ChangeRejectedError(
      status,
      reason,
      changeServiceMessages.taskLogUnreadable({ cluster: cluster.key, error: cause }),
    );
  let timer: Disposable | null = null;
  const timeout = new Promise<never>((_resolve, reject) => {
    const seconds = readTimeoutMs / 1000;
    timer = clock.setTimeout(
      () =>
        reject(rejection(504, reasonCodes.taskLogTimeout, changeServiceMessages.taskLogTimeout({ seconds }))),
      readTimeoutMs,
    );
  });

  try {
    // The status is read first, so that a task reported as stopped always has its complete log.
    return await Promise.race([timeout, read(cluster, upid, clock)]);
  } catch (error) {
    if (error instanceof HttpFailure) throw rejection(502, 'task_log_unreadable', error.message);
    throw error;
  } finally {
    (timer as Disposable | null)?.dispose();
  }
}

async function read(cluster: IntentCluster, upid: string, clock: Clock): Promise<TaskLog> {
  const { state, exit_status: exitStatus } = await readStatus(cluster, upid);
  const { lines, isComplete } = await readLines(cluster, upid, clock);
  // A secret such as a private key spans lines, so the whole text is redacted at once.
  const publicLines = joinFailedCommands(lines).map((line) =>
    withoutCommandLines(withoutDownloadLink(upid, line)),
  );
  const redactedLines = redactText(publicLines.join('\n')).split('\n');
  const tail = redactedLines.slice(-maxLines);
  const advice = adviceForError(appendCause(upid, exitStatus ?? '', isComplete ? tail : []));
  return {
    cluster: cluster.key,
    upid,
    state,
    exit_status: exitStatus === null ? null : redactText(plainText(withoutCommandLines(exitStatus))),
    ...(advice !== null && { advice }),
    read_at: clock.now() / 1000,
    lines: tail.map((line) => plainText(line, maxLineLength)),
    omittedPart: isComplete ? (tail.length < redactedLines.length ? 'beginning' : 'none') : 'end',
  };
}

async function readStatus(
  { api }: IntentCluster,
  upid: string,
): Promise<Pick<TaskLog, 'state' | 'exit_status'>> {
  const { status, exitstatus } = await pveApi.taskStatus.read(api, taskAddress(upid));
  return {
    state: status === 'running' || status === 'stopped' ? status : 'unknown',
    exit_status: exitstatus,
  };
}

async function readLines(
  { api }: IntentCluster,
  upid: string,
  clock: Clock,
): Promise<{ readonly lines: readonly string[]; readonly isComplete: boolean }> {
  const deadlineMs = clock.monotonicMs() + readTimeoutMs / 2;
  const lines: string[] = [];
  for (let start = 0; ; start += linesPerCall) {
    const { rows, isTruncated } = await pveApi.taskLog.read(api, {
      ...taskAddress(upid),
      start,
      limit: linesPerCall,
    });
    lines.push(...rows);
    if (!isTruncated) return { lines, isComplete: true };
    if (clock.monotonicMs() >= deadlineMs) return { lines, isComplete: false };
  }
}
