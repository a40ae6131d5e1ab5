import type { RootStep } from '../../../../contract/operate/recovery.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { readClusterTime } from '../../facts/clusterTime.ts';
import { markOf } from './lostGuests.ts';
import { moveBlock } from './moveBlock.ts';
import { type GuestDraft, isMoved, isPlaced, type MovedDraft } from './planContext.ts';
import { sharedDiskMessages as messages } from './sharedDiskMessages.ts';

/** Returns what `root` must do for the guests of a run; `undefined` if nothing. Rejects with `HttpFailure`. */
export async function readRootStep(
  api: ClusterApi,
  drafts: readonly GuestDraft[],
  nowMs: number,
): Promise<RootStep | undefined> {
  const pending = awaitingRoot(drafts);
  const [first] = pending;
  if (first === undefined) return undefined;
  const [status, timeMs] = await Promise.all([pveApi.clusterStatus.read(api), readClusterTime(api)]);
  const cluster = status.rows.find(({ type }) => type === 'cluster')?.name;
  if (cluster == null) throw new HttpFailure('unexpectedShape', 'the cluster', messages.clusterNameUnknown());
  const commands = moveBlock({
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
    originals: originalsInBlock(drafts).map(({ draft: { guest }, mark }) => ({
      kind: guest.kind,
      vmid: guest.vmid,
      mark,
    })),
  });
  if (commands === null) throw new HttpFailure('unexpectedShape', 'the cluster', messages.unsafeValue());
  return { text: messages.runBlock({ node: first.placement.node }), commands };
}

/** Returns the restored guests whose originals the block keeps off; none if the run has no block. */
export function originalsInBlock(drafts: readonly GuestDraft[]): { draft: GuestDraft; mark: string }[] {
  const [first] = awaitingRoot(drafts);
  if (first === undefined) return [];
  return drafts.filter(isPlaced).flatMap((draft) => {
    const { guest, status, mayStartWithNode, backup } = draft;
    const mark = markOf(guest, backup);
    const isIncluded = status === 'ready' && mayStartWithNode && guest.node === first.move.from;
    return isIncluded && mark !== undefined ? { draft, mark } : [];
  });
}

function awaitingRoot(drafts: readonly GuestDraft[]): MovedDraft[] {
  return drafts.filter(isMoved).filter(({ move }) => move.currentNode === undefined);
}
