import { createHash } from 'node:crypto';
import { PveError } from '../pveError.ts';
import type { SimReplicationJob } from '../world/replicas.ts';
import { jobId, jobNumber, nextSync } from '../world/replication.ts';
import { get, nodeFromPath, type Route, type RouteContext, reply } from './route.ts';

/** Routes that read replication jobs. */
export const replicationRoutes: readonly Route[] = [
  get('/cluster/replication', null, (context) =>
    reply(
      context.view.cluster.replications
        .filter((job) => canView(context, job))
        .map((job) => jobRow(context, job)),
    ),
  ),
  get('/nodes/{node}/replication', null, (context) => {
    const { view, query } = context;
    const node = nodeFromPath(context).name;
    // Even this read takes a cluster lock.
    if (!view.quorate) throw new PveError(500, "cfs-lock 'file-replication_cfg' error: no quorum!\n");
    const guestFilter = query.get('guest');
    return reply(
      view.cluster.replications
        .filter((job) => canView(context, job) && (guestFilter === null || String(job.guest) === guestFilter))
        .filter(({ guest }) => view.store.guestNodes.get(guest) === node)
        .map((job) => ({
          ...jobRow(context, job),
          source: node,
          last_sync: job.lastSync,
          last_try: job.lastTry ?? job.lastSync,
          next_sync: nextSync(view.cluster, job),
          fail_count: job.failCount,
          duration: 2.5,
          ...(job.error === undefined ? {} : { error: job.error }),
        })),
    );
  }),
  get('/nodes/{node}/replication/{id}/log', null, (context) => {
    const { parameters, query } = context;
    const node = nodeFromPath(context).name;
    const job = findReplicationJob(context, parameters.id);
    if (job === undefined) throw new PveError(500, `no such replication job '${parameters.id}'\n`);
    if (!canView(context, job) && !context.hasPrivilege(`/nodes/${node}`, 'Sys.Audit'))
      throw new PveError(403, 'Permission check failed\n');
    const lines = (job.logs?.[node] ?? ['unable to open file - No such file or directory']).map(
      (t, index) => ({ n: index + 1, t }),
    );
    return reply(
      lines.slice(Number(query.get('start'))).slice(0, Number(query.get('limit') ?? 50) || undefined),
    );
  }),
  get('/cluster/replication/{id}', null, (context) => {
    const job = findReplicationJob(context, context.parameters.id);
    if (job === undefined) throw new PveError(500, `no such replication job '${context.parameters.id}'\n`);
    if (!canView(context, job))
      throw new PveError(403, `Permission check failed (/vms/${job.guest}, VM.Audit)\n`);
    return reply({ ...jobRow(context, job), digest: replicationDigest(context) });
  }),
];

/** Returns the job with an ID such as `105-0`. */
export function findReplicationJob(
  { view: { cluster } }: RouteContext,
  id: string | undefined,
): SimReplicationJob | undefined {
  return cluster.replications.find((job) => jobId(cluster, job) === id);
}

/** Returns the digest of the file that holds all jobs. */
export function replicationDigest(context: RouteContext): string {
  const rows = context.view.cluster.replications.map((job) => jobRow(context, job));
  return createHash('sha1').update(JSON.stringify(rows)).digest('hex');
}

function canView({ hasPrivilege }: RouteContext, { guest }: SimReplicationJob): boolean {
  return hasPrivilege(`/vms/${guest}`, 'VM.Audit');
}

function jobRow({ view: { cluster } }: RouteContext, job: SimReplicationJob) {
  const { guest, source, target, isDisabled, removal, settings = { schedule: '*/15' } } = job;
  return {
    id: jobId(cluster, job),
    type: 'local',
    guest,
    jobnum: jobNumber(cluster, job),
    source,
    target,
    ...settings,
    ...(removal && { remove_job: removal }),
    ...(isDisabled && { disable: 1 }),
  };
}
