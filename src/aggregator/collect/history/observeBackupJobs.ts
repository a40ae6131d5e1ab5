import { backupJobPrefix } from '../../../contract/model/fleetEvent.ts';
import type { BackupJob } from '../../../contract/model/storage/backupStatus.ts';
import type { KnownStates } from './knownStates.ts';
import type { Observation } from './observe.ts';

const defaults = { kind: 'rule', node: null, vmid: null, name: null, detail: null } as const;

/**
 * Observes the settings of each backup job.
 *
 * @param findsRemovals whether to search all known subjects for the jobs that are gone.
 */
export function observeBackupJobs(
  jobs: readonly BackupJob[],
  known: KnownStates,
  findsRemovals: boolean,
): Observation[] {
  const states = new Map(jobs.map(({ id, definition = '' }) => [backupJobPrefix + id, definition]));
  for (const subject of findsRemovals ? known.subjects() : [])
    if (subject.startsWith(backupJobPrefix) && !states.has(subject)) states.set(subject, 'removed');
  return [...states].map(([subject, state]) => ({ ...defaults, subject, state }));
}
