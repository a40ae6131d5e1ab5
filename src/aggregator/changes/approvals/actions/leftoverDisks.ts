import { HttpFailure } from '../../../../http/httpFailure.ts';
import { pveTaskLogLine } from '../../../../pve/tasks.ts';
import { parsePveRows } from '../../../../pve/values.ts';
import type { ClusterApi } from '../../clusterAccess.ts';
import { taskPath } from '../../tasks/upid.ts';

/** Finds the disks that a destroy task could not remove. */

/** Maximum number of log lines to read. A destroy task logs only a few per disk. */
const maxLogLines = 1_000;

/**
 * Returns the disks that a destroy task could not remove, according to its log; `null` when the log cannot be read.
 * Some Proxmox versions do not count this as a warning and end the task with `OK`.
 */
export async function readRemainingDisks(api: ClusterApi, upid: string): Promise<readonly string[] | null> {
  try {
    const data = await api.get(`${taskPath(upid)}/log?start=0&limit=${maxLogLines}`);
    if (!Array.isArray(data)) return null;
    return parsePveRows(pveTaskLogLine, data).rows.flatMap(
      ({ t }) => /Could not remove disk '([^']+)'/i.exec(t ?? '')?.[1] ?? [],
    );
  } catch (error) {
    if (error instanceof HttpFailure) return null;
    throw error;
  }
}
