import type { FailedBackup } from '../../contract/model/failedBackup.ts';
import type { BackupLog } from '../../pve/backupLog.ts';
import { type BackupSelection, isSelected, selectionOfJob } from '../../pve/backupSelection.ts';
import { readBackupJobs } from '../../pve/clusterRecords.ts';

/** The guest fields by which backup jobs select guests. */
export interface PlacedGuest {
  readonly vmid: number;
  readonly node: string | null;
  readonly pool: string | null;
}

/**
 * Returns the guests that an aborted backup job did not back up, or `null` if none can be identified. The job's
 * selection comes from its log. A job that cannot reach its storage ends before logging it, so the jobs scheduled for
 * its node are used instead. Never rejects.
 */
export async function missedBackups(
  { node, status }: FailedBackup,
  log: BackupLog | null,
  guests: readonly PlacedGuest[],
  get: (path: string) => Promise<unknown>,
): Promise<Pick<FailedBackup, 'guests' | 'mayBeFewer'> | null> {
  const logged = log?.selection ?? null;
  const choices = logged === null ? await scheduledChoices(node, status ?? '', get) : [logged];
  const missed = guests.flatMap((guest) => {
    const reason = log?.guests.get(guest.vmid);
    const isDue = guest.node === node && choices.some((choice) => isSelected(choice, guest));
    return reason === null || (reason === undefined && !isDue)
      ? []
      : [{ vmid: guest.vmid, reason: reason ?? status ?? '' }];
  });
  return missed.length === 0 || choices.length === 0 ? null : { guests: missed, mayBeFewer: logged === null };
}

/**
 * Returns the selections of a node's scheduled jobs. If the error names a storage, only jobs for that storage are
 * used.
 */
async function scheduledChoices(
  node: string,
  error: string,
  get: (path: string) => Promise<unknown>,
): Promise<BackupSelection[]> {
  const jobs = (readBackupJobs(await get('/cluster/backup').catch(() => null)) ?? []).filter(
    (job) => job.enabled !== false && (job.node ?? node) === node,
  );
  const named = jobs.filter(({ storage }) => error.includes(`storage '${storage}'`));
  return (named.length > 0 ? named : jobs).map(selectionOfJob);
}
