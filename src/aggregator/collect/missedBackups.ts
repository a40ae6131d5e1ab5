import type { FailedBackup } from '../../contract/model/failedBackup.ts';
import type { BackupLog } from '../../pve/backupLog.ts';
import { type BackupSelection, isSelected, selectionOfJob } from '../../pve/backupSelection.ts';
import { readBackupJobs } from '../../pve/clusterRecords.ts';

/** The guest fields by which backup jobs select guests. */
export interface BackupCandidate {
  readonly vmid: number;
  readonly node: string | null;
  readonly pool: string | null;
}

/**
 * Returns the guests that an aborted backup job did not back up, or `null` if none can be identified. The job's
 * selection comes from its log. A job that cannot reach its storage ends before logging it, so the jobs scheduled for
 * its node are used instead. Never rejects.
 */
export async function findMissedBackups(
  { node, status }: FailedBackup,
  log: BackupLog | null,
  guests: readonly BackupCandidate[],
  get: (path: string) => Promise<unknown>,
): Promise<Pick<FailedBackup, 'guests' | 'mayBeFewer'> | null> {
  const logged = log?.selection ?? null;
  const selections = logged === null ? await scheduledSelections(node, status ?? '', get) : [logged];
  const missed = guests.flatMap((guest) => {
    const reason = log?.guests.get(guest.vmid);
    const isInSelection = guest.node === node && selections.some((selection) => isSelected(selection, guest));
    return reason === null || (reason === undefined && !isInSelection)
      ? []
      : [{ vmid: guest.vmid, reason: reason ?? status ?? '' }];
  });
  return missed.length === 0 || selections.length === 0
    ? null
    : { guests: missed, mayBeFewer: logged === null };
}

/**
 * Returns the selections of a node's scheduled jobs. If the error names a storage, only jobs for that storage are
 * used.
 */
async function scheduledSelections(
  node: string,
  error: string,
  get: (path: string) => Promise<unknown>,
): Promise<BackupSelection[]> {
  const jobs = (readBackupJobs(await get('/cluster/backup').catch(() => null)) ?? []).filter(
    (job) => job.enabled !== false && (job.node ?? node) === node,
  );
  const storageJobs = jobs.filter(({ storage }) => error.includes(`storage '${storage}'`));
  return (storageJobs.length > 0 ? storageJobs : jobs).map(selectionOfJob);
}
