import { HttpFailure } from '../../../http/httpFailure.ts';
import { type PbsJob, type PbsSyncJob, pbsApi } from '../../../pbs/pbsApi.ts';
import { parsePbsUpid } from '../../../pbs/pbsUpid.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import { isSuccess, type Job, type JobRun } from './serverState.ts';

/** Reads the jobs of a backup server. */

export interface JobReadContext {
  readonly get: PveGet;
  readonly version: string | null;
  /** Converts epoch seconds on the server's clock to milliseconds on ours. */
  readonly toLocalMs: (seconds: number) => number;
  readonly nowMs: number;
  readonly mayReadTasks: boolean;
  readonly previous: readonly Job[];
  /** Receives the node names in the task IDs of the last runs. */
  readonly nodes: string[];
}

/** Enough for the default copy lag if a job fails every five minutes. */
const maxSyncTasks = 5_000;

/** The readers by job type. Each rejects with `HttpFailure`. */
export const jobReaders: Readonly<Record<Job['type'], (context: JobReadContext) => Promise<Job[]>>> = {
  async sync(context) {
    const [major = 0, minor = 0] = (context.version ?? '').split('.').map(Number);
    const hasPush = major > 3 || (major === 3 && minor >= 3);
    const rows = await pbsApi.syncJobs.readAll(context.get, {
      'sync-direction': hasPush ? 'all' : undefined,
    });
    const jobs: Job[] = [];
    for (const row of rows)
      jobs.push(
        await withLastSuccess(context, { ...toJob(context, 'sync', row), sync: toSyncSettings(row) }),
      );
    return jobs;
  },
  verify: async (context) =>
    (await pbsApi.verifyJobs.readAll(context.get)).map((row) => toJob(context, 'verify', row)),
  prune: async (context) =>
    (await pbsApi.pruneJobs.readAll(context.get)).map((row) => ({
      ...toJob(context, 'prune', row),
      prune: {
        hasRules: Object.entries(row).some(([key, count]) => key.startsWith('keep-') && Number(count) > 0),
        maxDepth: row['max-depth'],
      },
    })),
  gc: readGarbageCollections,
};

function findPrevious({ previous }: JobReadContext, type: Job['type'], id: string): Job | undefined {
  return previous.find((job) => job.type === type && job.id === id);
}

function toJob(context: JobReadContext, type: Job['type'], row: PbsJob): Job {
  const { toLocalMs, nodes, nowMs } = context;
  const {
    id,
    store,
    ns,
    schedule,
    'last-run-state': result,
    'last-run-endtime': end,
    'next-run': next,
  } = row;
  const upid = parsePbsUpid(row['last-run-upid']);
  if (upid !== null) nodes.push(upid.node);
  const start = upid?.startSeconds ?? end;
  const run: JobRun | null =
    result === null || end === null || start === null
      ? null
      : { startMs: toLocalMs(start), endMs: toLocalMs(end), result };
  const before = findPrevious(context, type, id);
  const startMs = start === null ? null : toLocalMs(start);
  const isRescheduled = before !== undefined && before.schedule !== schedule;
  // A running job has no result, but an earlier failure lasts until a run has succeeded.
  const known = before?.runs ?? [];
  return {
    type,
    id,
    store,
    ns,
    schedule,
    isDisabled: row.disable === true,
    runningSinceMs: result === null ? startMs : null,
    rescheduledAtMs: isRescheduled ? nowMs : (before?.rescheduledAtMs ?? null),
    knownSinceMs: before?.knownSinceMs ?? startMs ?? nowMs,
    lastSuccess: run !== null && isSuccess(run) ? run : (before?.lastSuccess ?? null),
    nextRunMs: next === null ? null : toLocalMs(next),
    runs: run === null ? known : [run, ...known.filter(({ endMs }) => endMs < run.startMs)].slice(0, 2),
    sync: null,
  };
}

/** The list of jobs has only the latest run, so an earlier success that no poll saw comes from the tasks. */
async function withLastSuccess(context: JobReadContext, job: Job): Promise<Job> {
  const { get, toLocalMs, mayReadTasks } = context;
  const before = findPrevious(context, 'sync', job.id);
  const latestStartOf = ({ runningSinceMs, runs }: Job) => runningSinceMs ?? runs[0]?.startMs;
  const isUnchanged = before?.knownSinceMs != null && latestStartOf(before) === latestStartOf(job);
  if (!mayReadTasks || isUnchanged || latestStartOf(job) === job.lastSuccess?.startMs) return job;
  const seenUntilMs = before?.knownSinceMs == null ? undefined : latestStartOf(before);
  const since = seenUntilMs && Math.floor((seenUntilMs - toLocalMs(0)) / 1000);
  const tasks = await pbsApi.tasks.readAll(get, {
    typefilter: 'syncjob',
    store: job.store,
    since,
    limit: maxSyncTasks,
  });
  const runs = tasks.flatMap(({ worker_id: id, starttime, endtime, status }) =>
    id?.endsWith(`:${job.id}`) && endtime !== null && status !== null
      ? { startMs: toLocalMs(starttime), endMs: toLocalMs(endtime), result: status }
      : [],
  );
  return {
    ...job,
    knownSinceMs: Math.min(job.knownSinceMs ?? context.nowMs, ...runs.map(({ startMs }) => startMs)),
    lastSuccess: runs.find(isSuccess) ?? job.lastSuccess,
  };
}

function toSyncSettings(row: PbsSyncJob): Job['sync'] {
  return {
    remote: row.remote,
    remoteStore: row['remote-store'],
    remoteNs: row['remote-ns'],
    isPush: row['sync-direction'] === 'push',
    maxDepth: row['max-depth'],
    groupFilters: row['group-filter'],
    isVerifiedOnly: row['verified-only'] === true,
    isEncryptedOnly: row['encrypted-only'] === true,
  };
}

/** The list has no result for a garbage collection that is running or has never succeeded, so the tasks supply it. */
async function readGarbageCollections(context: JobReadContext): Promise<Job[]> {
  const { get } = context;
  const rows = await pbsApi.garbageCollections.readAll(get).catch(async (error: unknown) => {
    // Versions before 3.2 do not have the list.
    if (!(error instanceof HttpFailure) || error.httpStatus !== 404) throw error;
    const datastores = await pbsApi.datastores.readAll(get);
    return pbsApi.garbageCollections.parse(datastores)?.rows ?? [];
  });
  const jobs: Job[] = [];
  for (const row of rows) {
    const [task] =
      row['last-run-state'] === null
        ? await pbsApi.tasks.readAll(get, { typefilter: 'garbage_collection', store: row.store, limit: 1 })
        : [];
    const result = task && {
      'last-run-upid': task.upid,
      'last-run-state': task.status,
      'last-run-endtime': task.endtime,
    };
    const job = toJob(context, 'gc', { ...row, id: row.store, ...result });
    const isRunningUnseen =
      !context.mayReadTasks && task === undefined && row.upid !== null && row['last-run-state'] === null;
    const firstSeenMs = findPrevious(context, 'gc', row.store)?.runningSinceMs ?? context.nowMs;
    jobs.push(isRunningUnseen ? { ...job, runningSinceMs: firstSeenMs } : job);
  }
  return jobs;
}
