import type { BackupServer } from '../../../contract/model/storage/backupServer.ts';
import { type Metric, type Sample, singleSample } from './metric.ts';

/** Omits the samples of a server that is not responding, because they would be old. */
function ifResponding(samples: (server: BackupServer) => Sample[]): Metric<BackupServer>['samples'] {
  return (server) => (server.state === 'ok' ? samples(server) : []);
}

/** The Prometheus metrics of a backup server. */
export const backupServerMetrics: readonly Metric<BackupServer>[] = [
  {
    name: 'proxbox_backup_server_up',
    help: 'Whether the backup server responds.',
    samples: ({ state }) => singleSample(state === 'pending' ? null : state === 'ok'),
  },
  {
    name: 'proxbox_datastore_used_ratio',
    help: "Usage of the datastore's file system, from 0 to 1.",
    samples: ifResponding(({ datastores }) =>
      datastores.map(({ name, usedRatio }) => [{ datastore: name }, usedRatio]),
    ),
  },
  {
    name: 'proxbox_datastore_damaged_groups',
    help: 'Number of guests with a backup that failed verification on the datastore.',
    samples: ifResponding(({ datastores }) =>
      datastores.map(({ name, listedAtMs, damagedGroups }) => [
        { datastore: name },
        listedAtMs === null ? null : damagedGroups.length,
      ]),
    ),
  },
  {
    name: 'proxbox_backup_server_job_ok',
    help: 'Whether the job works. 0 if it failed, had warnings, is overdue or has left copies behind.',
    samples: ifResponding(({ jobs }) =>
      jobs.map(({ id, type, datastore, state }) => [
        { type, backup_job: id, datastore },
        ['disabled', 'notRun', 'waiting', 'unknown'].includes(state)
          ? null
          : state === 'ok' || state === 'running',
      ]),
    ),
  },
];
