import { redactText } from '../../../../base/redact.ts';
import { joinSentences } from '../../../../base/text.ts';
import { formatReplicationError } from '../../../../contract/model/storage/replicationError.ts';
import { adviceForError } from '../../../../domain/states/errorAdvice.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { ReplicationState } from '../../../../pve/clusterRecords.ts';
import { findReplicationCause } from '../../../../pve/replicationLog.ts';
import { readJobLog } from '../../../collect/replication/jobList.ts';
import { findJob, type Guest } from '../../checks/replication/guestJobs.ts';
import { replicationStepMessages as messages } from '../../checks/replication/replicationStepMessages.ts';
import type { OperationFailure } from '../../execution/tasks/haTasks.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { readPastNodeTime } from '../../facts/clusterTime.ts';

/** Follows the run of a replication job, which has no task. Functions reject with `HttpFailure`. */

interface SentCall {
  readonly elapsedSeconds: number;
}

/** The settings of an operation that waits for the scheduler. A first sync of a large guest takes hours. */
export const waitsForScheduler = { timeoutMs: 24 * 3_600_000, pollFactor: 6 } as const;

/** The scheduler starts the due jobs once a minute, and runs one at a time. */
const maxIdleSeconds = 5 * 60;
/** A node reports its time in whole seconds, and its reply takes a while. */
const clockToleranceSeconds = 2;

/** Returns the node's time of the call. A job keeps the state of an earlier job to the same target. */
async function readSentTime(api: ClusterApi, node: string, sent: SentCall): Promise<number> {
  const seconds = await readPastNodeTime(api, node, sent.elapsedSeconds);
  return seconds === null ? Number.POSITIVE_INFINITY : seconds - clockToleranceSeconds;
}

/** Whether a sync that started after the call has completed. */
export async function hasSyncedSince(
  api: ClusterApi,
  guest: Guest,
  target: string,
  sent: SentCall,
): Promise<boolean> {
  const job = await findJob(api, guest, target);
  return job?.last_sync != null && job.last_sync >= (await readSentTime(api, guest.node, sent));
}

/** Returns the cause of a job's last failure, from its log if possible. */
export async function readCause(
  api: ClusterApi,
  node: string,
  { id, error }: ReplicationState,
): Promise<string> {
  const lines = error?.startsWith('command ') ? await readJobLog(api.get, node, id) : null;
  return redactText(formatReplicationError(findReplicationCause(lines ?? []) ?? error ?? ''));
}

/**
 * Returns why the run that a call has asked for has failed or will not start; `null` while it may still succeed.
 *
 * @param describeFailure formats the message for a failed run
 */
export async function findRunFailure(
  api: ClusterApi,
  { node }: Guest,
  job: ReplicationState,
  sent: SentCall,
  describeFailure: (params: { job: string; error: string }) => string,
): Promise<OperationFailure | null> {
  if (job.pid !== null) return null;
  if ((job.last_try ?? 0) >= (await readSentTime(api, node, sent))) {
    if (!job.fail_count) return null;
    const error = await readCause(api, node, job);
    return failure(joinSentences(describeFailure({ job: job.id, error }), adviceForError(error)));
  }
  if (sent.elapsedSeconds < maxIdleSeconds) return null;
  const nowSeconds = (await readPastNodeTime(api, node, 0)) ?? 0;
  const isBusy = (await pveApi.replicationStates.readAll(api, { node })).some(
    ({ pid, last_try: lastTry, duration }) =>
      pid !== null || (lastTry ?? 0) + (duration ?? 0) > nowSeconds - maxIdleSeconds,
  );
  return isBusy ? null : failure(messages.notStarted({ job: job.id, node }));
}

/** Returns why a guest's job will not complete the sync that a call has asked for. */
export async function findSyncFailure(
  guest: Guest,
  { target }: { readonly target: string },
  api: ClusterApi,
  sent: SentCall,
): Promise<OperationFailure | null> {
  const job = await findJob(api, guest, target);
  if (job === undefined || job.disable || job.remove_job !== null)
    return failure(messages.jobChanged({ target }));
  return findRunFailure(api, guest, job, sent, messages.syncFailed);
}

/** Creates a failure without a task. */
export function failure(message: string): OperationFailure {
  return { upid: null, message };
}
