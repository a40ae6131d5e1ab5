import { requestMarks } from '../../../checks/guards/backups/previewPruning.ts';
import type { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';

/** What is known about pruning on the backup server behind a storage. */
export interface ServerPruning {
  readonly hasPruneJob: boolean;
  readonly isDenied: boolean;
}

/** Each preview starts a client process on the node. */
const maxPreviews = 8;

/**
 * Finds out who can prune. Only the preview of an existing group shows a denial, and a group of another owner fails in
 * the same way, so one successful preview refutes it.
 */
export async function readServerPruning(
  probe: ClusterProbe,
  node: string,
  storage: string,
  members: readonly { readonly vmid: number }[],
): Promise<ServerPruning> {
  const hasPruneJob = (await probe.api.isPrunedByServer?.(storage)) === true;
  const vmids = new Set([
    ...members.slice(0, maxPreviews / 2).map(({ vmid }) => vmid),
    ...(await probe.facts()).guests.keys(),
  ]);
  let isDenied = false;
  for (const vmid of [...vmids].slice(0, maxPreviews)) {
    const marks = await requestMarks(probe.api, { node, storage, 'prune-backups': 'keep-last=1' }, vmid);
    if (marks === null || marks === 'forbidden') break;
    if (marks === 'refused') isDenied = true;
    else if (marks.length > 0) return { hasPruneJob, isDenied: false };
  }
  return { hasPruneJob, isDenied };
}
