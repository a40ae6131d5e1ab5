import { dumpDirectory } from '../world/backupJobs.ts';
import { parseOptions } from '../world/propertyString.ts';
import { get, type Route, reply } from './route.ts';

/** Routes for scheduled backup jobs. */
export const jobRoutes: readonly Route[] = [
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
