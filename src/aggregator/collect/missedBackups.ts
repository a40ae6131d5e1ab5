import type { FailedBackup } from '../../contract/model/failedBackup.ts';
import { type BackupChoice, choiceOfJob, isChosen } from '../../pve/backupChoice.ts';
import type { BackupLog } from '../../pve/backupLog.ts';
import { readBackupJobs } from '../../pve/clusterRecords.ts';

/** A guest as far as backup jobs choose by it. */
export interface PlacedGuest {
  readonly vmid: number;
  readonly node: string | null;
  readonly pool: string | null;
}

/**
 * Guests that a job which broke off has not saved. Its log says which ones it was to take. A job that cannot reach its storage ends
 * before it says so, and is then one of those that are scheduled for its node. `null` when no guest can be named; never rejects.
 */
export async function missedBackups(
  { node, status }: FailedBackup,
  log: BackupLog | null,
  guests: readonly PlacedGuest[],
  get: (path: string) => Promise<unknown>,
): Promise<Pick<FailedBackup, 'guests' | 'mayBeFewer'> | null> {
  const own = log?.choice ?? null;
  const choices = own === null ? await scheduledChoices(node, status ?? '', get) : [own];
  const missed = guests.flatMap((guest) => {
    const reason = log?.guests.get(guest.vmid);
    const isDue = guest.node === node && choices.some((choice) => isChosen(choice, guest));
    return reason === null || (reason === undefined && !isDue)
      ? []
      : [{ vmid: guest.vmid, reason: reason ?? status ?? '' }];
  });
  return missed.length === 0 || choices.length === 0 ? null : { guests: missed, mayBeFewer: own === null };
}

/** Of the jobs that run on a node: those for the storage that the error names, else all. */
async function scheduledChoices(
  node: string,
  error: string,
  get: (path: string) => Promise<unknown>,
): Promise<BackupChoice[]> {
  const jobs = (readBackupJobs(await get('/cluster/backup').catch(() => null)) ?? []).filter(
    (job) => job.enabled !== false && (job.node ?? node) === node,
  );
  const named = jobs.filter(({ storage }) => error.includes(`storage '${storage}'`));
  return (named.length > 0 ? named : jobs).map(choiceOfJob);
}
