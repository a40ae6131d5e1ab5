import { plainText } from '../../../base/text.ts';
import type { Replica } from './replication.ts';

/** Returns a job's error on one line, without the options of `ssh`. A long one loses its middle. */
export function formatReplicationError(error: string): string {
  const line = error
    .replace(/ -e none| -o '[^']{0,200}'/g, '')
    .trim()
    .replace(/\.?\r?\n/g, '. ');
  return plainText(line.length > 300 ? `${line.slice(0, 120)} … ${line.slice(-170)}` : line);
}

/** Returns whether the target has volumes of the guest's names that no sync can update, as after a restore. */
export function hasDiverged({ error }: Pick<Replica, 'error'>): boolean {
  return error?.startsWith('No common base') === true;
}

/** Proxmox does not retry while the target is offline, so a restart explains only the attempts at its start and end. */
const maxRestartFailures = 2;
const lastingError =
  /No common base|out of space|quota|dataset does not exist|Host key|Permission denied|replicate feature/i;

/** Returns whether a job's failure cannot be the result of a restart of its target. */
export function isLastingFailure({ failCount, error, cause }: Replica): boolean {
  return (failCount ?? 0) > maxRestartFailures || lastingError.test(cause ?? error ?? '');
}
