import type { SimReplicationJob } from '../world/model.ts';
import { get, pathNode, type Route, type RouteContext, reply } from './route.ts';

const dayMs = 24 * 3_600_000;

/** Routes for scheduled backup and replication jobs. */
export const jobRoutes: readonly Route[] = [
  get('/cluster/replication', null, (context) =>
    reply(context.view.cluster.replications.filter((job) => canView(context, job)).map(jobRow)),
  ),
  get('/nodes/{node}/replication', null, (context) => {
    const { view, query } = context;
    const node = pathNode(context).name;
    const guestFilter = query.get('guest');
    return reply(
      view.cluster.replications
        .filter((job) => canView(context, job) && (guestFilter === null || String(job.guest) === guestFilter))
        .filter(({ guest }) => view.store.guestNodes.get(guest) === node)
        .map((job) => ({
          ...jobRow(job),
          source: node,
          last_sync: job.lastSync,
          last_try: Math.floor(view.nowMs / 1000),
          next_sync: Math.floor(view.nowMs / 1000) + 900,
          fail_count: job.failCount,
          duration: 2.5,
          ...(job.error === undefined ? {} : { error: job.error }),
        })),
    );
  }),
  get('/cluster/backup', ['/', 'Sys.Audit'], ({ view }) => {
    const storage = view.cluster.storages.find(({ content }) => content.split(',').includes('backup'));
    if (storage === undefined) return reply([]);
    return reply([
      {
        id: 'backup-3f1c2a90-7d41',
        type: 'vzdump',
        enabled: 1,
        schedule: '21:00',
        all: 1,
        storage: storage.storage,
        mode: 'snapshot',
        compress: 'zstd',
        'prune-backups': { 'keep-last': '7' },
        'notes-template': '{{guestname}}',
        'next-run': ((Math.floor(view.nowMs / dayMs) + 1) * dayMs - 3 * 3_600_000) / 1000,
      },
    ]);
  }),
];

function canView({ hasPrivilege }: RouteContext, { guest }: SimReplicationJob): boolean {
  return hasPrivilege(`/vms/${guest}`, 'VM.Audit');
}

function jobRow({ guest, target }: SimReplicationJob) {
  return { id: `${guest}-0`, type: 'local', guest, jobnum: 0, target, schedule: '*/15' };
}
