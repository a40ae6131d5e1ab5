import type { RootStep } from '../../../../contract/operate/recovery.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { readClusterTime } from '../../facts/clusterTime.ts';
import { moveBlock } from './moveBlock.ts';
import type { MovedDraft } from './planContext.ts';
import { sharedDiskMessages as messages } from './sharedDiskMessages.ts';

/** Returns what `root` must do for the guests of a run; `undefined` if nothing. Rejects with `HttpFailure`. */
export async function readRootStep(
  api: ClusterApi,
  drafts: readonly MovedDraft[],
  nowMs: number,
): Promise<RootStep | undefined> {
  const pending = drafts.filter(({ move }) => move.currentNode === undefined);
  const [first] = pending;
  if (first === undefined) return undefined;
  const [status, timeMs] = await Promise.all([pveApi.clusterStatus.read(api), readClusterTime(api)]);
  const cluster = status.rows.find(({ type }) => type === 'cluster')?.name;
  if (cluster == null) throw new HttpFailure('unexpectedShape', 'the cluster', messages.clusterNameUnknown());
  return {
    text: messages.runBlock({ node: first.placement.node }),
    commands: moveBlock({
      cluster,
      node: first.move.from,
      confirmedAtSeconds: Math.floor((timeMs ?? nowMs) / 1000),
      guests: pending.map(({ guest: { kind, vmid }, move: { mark, storages }, placement }) => ({
        kind,
        vmid,
        target: placement.node,
        mark,
        storages,
      })),
    }),
  };
}
