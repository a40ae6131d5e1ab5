import { groupBy } from '../../../base/groupBy.ts';
import { type PbsTask, pbsApi } from '../../../pbs/pbsApi.ts';
import type { JobReadContext } from './readJobs.ts';
import type { ServerState, WatchedTask } from './serverState.ts';

/** Follows the tasks of host backups, which have no job on the server, and of tape jobs, which the role Audit hides. */

/** Longer than a monthly schedule. Nothing else shows that such a job was removed. */
const maxAgeMs = 35 * 86_400_000;
/** Allows for the difference between the clocks. */
const overlapMs = 60_000;
const maxTasksPerJob = 3;
const limit = 1_000;

/** Adds the tasks that are running or have ended since the last read. Rejects with `HttpFailure`. */
export async function readWatchedTasks(
  { get, toLocalMs, nowMs }: JobReadContext,
  previous: ServerState['watched'],
): Promise<ServerState['watched']> {
  const known = previous?.tasks ?? [];
  const running = await pbsApi.tasks.readAll(get, { typefilter: 'backup', running: 1, limit });
  const ended = known.filter(
    ({ upid, endMs }) => endMs === null && !running.some((task) => task.upid === upid),
  );
  const sinceMs = Math.min(previous?.untilMs ?? nowMs - maxAgeMs, ...ended.map(({ startMs }) => startMs));
  const since = Math.floor((sinceMs - overlapMs - toLocalMs(0)) / 1000);
  const failed = await pbsApi.tasks.readAll(get, { typefilter: 'backup', errors: 1, since, limit });
  const tape = await pbsApi.tasks.readAll(get, { typefilter: 'tape-backup-job', since, limit });
  const byUpid = new Map(known.filter(({ endMs }) => endMs !== null).map((task) => [task.upid, task]));
  for (const row of [...running, ...failed, ...tape]) {
    const subject = subjectOf(row);
    if (subject === null) continue;
    const { upid, starttime, endtime, status } = row;
    const endMs = endtime === null ? null : toLocalMs(endtime);
    byUpid.set(upid, { ...subject, upid, startMs: toLocalMs(starttime), endMs, result: status });
  }
  const recent = [...byUpid.values()]
    .filter(({ endMs }) => nowMs - (endMs ?? nowMs) < maxAgeMs)
    .sort((a, b) => b.startMs - a.startMs);
  const tasks = [...groupBy(recent, ({ store, id }) => `${store}:${id}`).values()].flatMap((ofJob) =>
    ofJob.filter(({ endMs }, index) => endMs === null || index < maxTasksPerJob),
  );
  return { untilMs: nowMs, tasks };
}

/** The worker ID is `store:host/name` for a backup, and `store:pool:drive:job` for a tape job. */
function subjectOf(task: PbsTask): Pick<WatchedTask, 'type' | 'store' | 'id'> | null {
  const [store = '', ...rest] = (task.worker_id ?? '').split(':');
  const id = rest.at(-1) ?? '';
  if (task.worker_type === 'tape-backup-job') return { type: 'tape', store, id };
  return task.worker_type === 'backup' && id.startsWith('host/') ? { type: 'host', store, id } : null;
}
