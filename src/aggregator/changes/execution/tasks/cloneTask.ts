import { HttpFailure } from '../../../../http/httpFailure.ts';
import { readLogLines } from '../../../../pve/taskLog.ts';
import { readGuestConfig } from '../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';

/** Identifies the task of a clone whose response was lost. */

/** The guest that a clone creates. */
export interface CloneTarget {
  readonly node: string;
  readonly kind: 'qemu' | 'lxc';
  readonly vmid: number;
}

/** Maximum number of log lines to read. A clone task logs its new volumes first. */
const maxLogLines = 200;

/**
 * Picks the task that creates `target` among clones of one source; `null` if none can be identified. Their task ids all carry the
 * VMID of the source. Rejects with `HttpFailure`.
 */
export async function identifyCloneTask(
  api: ClusterApi,
  target: CloneTarget,
  upids: readonly string[],
): Promise<string | null> {
  const { vmid } = target;
  const vmidPattern = new RegExp(`\\b(?:vm|subvol|basevol|base)-${vmid}-|\\bID ${vmid}\\b|\\bto ${vmid}\\b`);
  const matchingTasks: string[] = [];
  for (const upid of upids)
    if ((await readLogLines(api, upid, maxLogLines)).some((line) => vmidPattern.test(line)))
      matchingTasks.push(upid);
  // Some storages do not log volume names. The VMID was free before the call, so if it is now being cloned and there
  // is only one candidate task, that task is ours.
  const matches =
    matchingTasks.length === 0 && upids.length === 1 && (await isBeingCloned(api, target))
      ? upids
      : matchingTasks;
  return matches.length === 1 ? (matches[0] ?? null) : null;
}

async function isBeingCloned(api: ClusterApi, { node, kind, vmid }: CloneTarget): Promise<boolean> {
  try {
    const { values } = await readGuestConfig(api, node, kind, vmid);
    return values.lock === (kind === 'qemu' ? 'clone' : 'create');
  } catch (error) {
    if (error instanceof HttpFailure) return false;
    throw error;
  }
}
