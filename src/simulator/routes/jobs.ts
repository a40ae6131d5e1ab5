import { PveError } from '../pveError.ts';
import { dumpDirectory } from '../world/backupJobs.ts';
import { parseOptions } from '../world/propertyString.ts';
import type { SimReplicationJob } from '../world/replicas.ts';
import { jobId, jobNumber, nextSync } from '../world/replication.ts';
import { get, nodeFromPath, type Route, type RouteContext, reply } from './route.ts';

/** Routes for scheduled backup and replication jobs. */
export const jobRoutes: readonly Route[] = [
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
    const { view, parameters, query } = context;
    const node = nodeFromPath(context).name;
    const job = view.cluster.replications.find((other) => jobId(view.cluster, other) === parameters.id);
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
  get('/cluster/backup', ['/', 'Sys.Audit'], ({ view }) =>
    reply(
      view.cluster.backupJobs.map((job) => ({
        id: job.id,
        type: 'vzdump',
        enabled: 1,
        schedule: new Date(job.nextRunMs).toISOString().slice(11, 16),
        node: job.node,
        ...(job.pool === undefined ? { all: 1 } : { pool: job.pool }),
        exclude: job.excludedVmids?.join(',') || undefined,
        ...(job.storage === null ? { dumpdir: dumpDirectory } : { storage: job.storage }),
        mode: 'snapshot',
        compress: 'zstd',
        'prune-backups': Object.fromEntries(parseOptions(job.retention ?? 'keep-last=7', 'keep-all')),
        'notes-template': '{{guestname}}',
        'next-run': job.nextRunMs / 1000,
      })),
    ),
  ),
];

function canView({ hasPrivilege }: RouteContext, { guest }: SimReplicationJob): boolean {
  return hasPrivilege(`/vms/${guest}`, 'VM.Audit');
}

function jobRow({ view: { cluster } }: RouteContext, job: SimReplicationJob) {
  const { guest, source, target, isDisabled } = job;
  return {
    id: jobId(cluster, job),
    type: 'local',
    guest,
    jobnum: jobNumber(cluster, job),
    source,
    target,
    schedule: '*/15',
    ...(isDisabled && { disable: 1 }),
  };
}
