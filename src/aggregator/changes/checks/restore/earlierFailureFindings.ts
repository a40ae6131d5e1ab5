import type { ListedBackup } from '../../../../contract/operate/restore.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import { readLogLines } from '../../../../pve/taskLog.ts';
import { lifecycleTaskType } from '../../../collect/tasks/lifecycleTasks.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { type CheckResult, warning } from '../findings/checkResult.ts';
import { restoreMessages } from './restoreMessages.ts';

/** Warns if an earlier restore of the same backup failed. */

const maxTasks = 10;
/** The number of log lines to search. A restore logs the name of its backup after at most one line per disk. */
const maxLogLines = 40;

/**
 * Warns if the latest restore of a backup on a node has failed, which is the only evidence of a corrupt backup file. It
 * does not block, because the failure may have had another cause. Returns no findings if the tasks cannot be read.
 */
export async function earlierFailureFindings(
  api: ClusterApi,
  node: string,
  { volume, kind }: ListedBackup,
): Promise<CheckResult[]> {
  const name = volume.slice(volume.indexOf('/') + 1);
  const typefilter = lifecycleTaskType(kind, 'restore');
  try {
    const { rows } = await pveApi.nodeTasks.read(api, { node, typefilter, limit: maxTasks });
    // Proxmox lists the newest task first.
    for (const { upid, status } of rows) {
      if (!(await readLogLines(api, upid, maxLogLines)).some((line) => line.includes(name))) continue;
      // Proxmox refuses another guest's backup before it reads the data.
      if (status?.includes('backup belongs to another guest')) continue;
      return status === null || /^(?:OK$|WARNINGS)/.test(status)
        ? []
        : [warning('previous_restore_failed', restoreMessages.previousRestoreFailed.finding({ node }))];
    }
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
  }
  return [];
}
