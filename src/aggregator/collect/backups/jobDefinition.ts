import { formatDefinition } from '../model/formatDefinition.ts';
import type { ScheduledJob } from './scheduledJob.ts';

/**
 * Describes the settings of a job in one line. History stores the text and compares it with later ones, so rewording it
 * would record a change of every job after an upgrade.
 */
export function jobDefinition(job: ScheduledJob): string {
  const { all, exclude, pool, vmids } = job.selection;
  const setting = (name: string, value: string | null | undefined) => (value ? `${name} ${value}` : null);
  return formatDefinition([
    job.isTurnedOff === true ? 'disabled' : null,
    setting('schedule', job.schedule),
    setting('storage', job.storage),
    setting('retention', job['prune-backups']),
    setting('mode', job.mode),
    setting('node', job.node),
    setting('pool', pool),
    all
      ? (setting('all guests except', exclude.join(', ')) ?? 'all guests')
      : setting('guests', vmids.join(', ')),
  ]);
}
