import { HttpFailure } from '../../../http/httpFailure.ts';
import { type PbsJob, type PbsSyncJob, pbsApi } from '../../../pbs/pbsApi.ts';
import { parsePbsUpid } from '../../../pbs/pbsUpid.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import type { Job, JobRun } from './serverState.ts';

/** Reads the jobs of a backup server. */

export interface JobReadContext {
  readonly get: PveGet;
  readonly version: string | null;
  /** Converts epoch seconds on the server's clock to milliseconds on ours. */
  readonly toLocalMs: (seconds: number) => number;
  readonly previous: readonly Job[];
  /** Receives the node names in the task IDs of the last runs. */
  readonly nodes: string[];
}

/** The readers by job type. Each rejects with `HttpFailure`. */
export const jobReaders: Readonly<Record<Job['type'], (context: JobReadContext) => Promise<Job[]>>> = {
  async sync(context) {
    const [major = 0, minor = 0] = (context.version ?? '').split('.').map(Number);
    const hasPush = major > 3 || (major === 3 && minor >= 3);
    const rows = await pbsApi.syncJobs.readAll(context.get, {
      'sync-direction': hasPush ? 'all' : undefined,
    });
    return rows.map((row) => ({ ...toJob(context, 'sync', row), sync: toSyncSettings(row) }));
  },
  verify: async (context) =>
    (await pbsApi.verifyJobs.readAll(context.get)).map((row) => toJob(context, 'verify', row)),
  prune: async (context) =>
    (await pbsApi.pruneJobs.readAll(context.get)).map((row) => toJob(context, 'prune', row)),
  gc: readGarbageCollections,
};

function toJob({ previous, toLocalMs, nodes }: JobReadContext, type: Job['type'], row: PbsJob): Job {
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
  // A running job has no result, but an earlier failure lasts until a run has succeeded.
  const known = previous.find((job) => job.type === type && job.id === id)?.runs ?? [];
  return {
    type,
    id,
    store,
    ns,
    schedule,
    isDisabled: row.disable === true,
    isRunning: result === null && row['last-run-upid'] !== null,
    nextRunMs: next === null ? null : toLocalMs(next),
    runs: run === null ? known : [run, ...known.filter(({ endMs }) => endMs < run.startMs)].slice(0, 2),
    sync: null,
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

/** A garbage collection that has never succeeded looks as if it never ran, so its result comes from the tasks. */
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
    const job: PbsJob = {
      ...row,
      id: row.store,
      'last-run-upid': row['last-run-state'] === null ? row.upid : null,
    };
    const [task] =
      row.upid === null
        ? await pbsApi.tasks.readAll(get, { typefilter: 'garbage_collection', store: row.store, limit: 1 })
        : [];
    const result = task && {
      'last-run-upid': task.upid,
      'last-run-state': task.status,
      'last-run-endtime': task.endtime,
    };
    jobs.push(toJob(context, 'gc', { ...job, ...result }));
  }
  return jobs;
}
