import { HttpFailure } from '../../../../http/httpFailure.ts';
import { pveTaskLogLine } from '../../../../pve/tasks.ts';
import { parsePveRows } from '../../../../pve/values.ts';
import type { ClusterApi } from '../../intentCluster.ts';
import { taskPath } from '../../tasks/upid.ts';

/** A destroy writes a few lines for each disk. */
const logLines = 1_000;

/**
 * Disks that the task of a destroy could not remove, by its log: not all versions of Proxmox count that as a warning, and then the
 * task ends with `OK`. `null` when the log cannot be read.
 */
export async function notRemoved(api: ClusterApi, upid: string): Promise<readonly string[] | null> {
  try {
    const data = await api.get(`${taskPath(upid)}/log?start=0&limit=${logLines}`);
    if (!Array.isArray(data)) return null;
    return parsePveRows(pveTaskLogLine, data).rows.flatMap(
      ({ t }) => /Could not remove disk '([^']+)'/i.exec(t ?? '')?.[1] ?? [],
    );
  } catch (error) {
    if (error instanceof HttpFailure) return null;
    throw error;
  }
}
