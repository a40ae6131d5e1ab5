import { volumesOf } from '../../../../../base/guestDisk.ts';
import { storageCapabilities } from '../../../../../base/storageCapabilities.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import type { RequestTarget } from '../../../../../contract/intent/approvalRequest.ts';
import { reasonCodes } from '../../../../../contract/intent/reasonCodes.ts';
import type { GuestAddress } from '../../../../../pve/api/paths.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import type { PveSnapshot } from '../../../../../pve/guestSnapshots.ts';
import { readSnapshots } from '../../../facts/cluster/guestSnapshots.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { firstRefusal, type Refusal, type Rules } from '../rules.ts';
import { guestDataMessages as messages } from './guestDataMessages.ts';

type Rollback = GuestAddress & { readonly cluster: string; readonly target: RequestTarget | null };

interface RollbackFacts extends Rollback {
  readonly api: ClusterApi;
  /** The snapshot that has the requested name now. */
  readonly found: PveSnapshot | undefined;
  readonly newer: readonly PveSnapshot[];
  readonly params: Record<'snapshot' | 'guest' | 'cluster', string>;
}

/** Why a guest cannot be rolled back to a snapshot. */
export const rollbackRules = {
  snapshotMissing: ({ found, params }) =>
    !found && { code: reasonCodes.snapshotDeleted, message: messages.snapshotMissing(params) },
  snapshotRecreated({ found, target, params }) {
    const isRecreated = target?.taken_at != null && found?.snaptime !== target.taken_at;
    return isRecreated && { code: 'snapshot_changed', message: messages.snapshotRecreated(params) };
  },
  snapshotIncomplete: ({ found, params }) =>
    found?.snapstate != null && {
      code: 'snapshot_incomplete',
      message: messages.snapshotIncomplete({ ...params, state: found.snapstate }),
    },
  async snapshotNotLatest({ api, node, kind, vmid, newer, params }) {
    if (newer.length === 0) return null;
    const config = await pveApi.guestConfig.read(api, { node, kind, vmid, snapshot: params.snapshot });
    const restricted = (await pveApi.storages.read(api)).rows.filter(
      ({ type, 'snapshot-as-volume-chain': hasVolumeChains }) =>
        storageCapabilities({ type, hasVolumeChains }).rollsBackOnlyToLatest,
    );
    const disk = volumesOf(config).find(({ storage }) => restricted.some(({ name }) => name === storage));
    if (disk === undefined) return null;
    const details = {
      disk: disk.key,
      storage: disk.storage,
      newer: newer.map(({ name }) => name).join(', '),
    };
    return { code: 'snapshot_not_newest', message: messages.snapshotNotLatest({ ...params, ...details }) };
  },
} satisfies Rules<RollbackFacts>;

/** Applies {@link rollbackRules}. Rejects with `HttpFailure`. */
export async function guardRollback(api: ClusterApi, rollback: Rollback): Promise<Refusal | null> {
  const snapshot = rollback.target?.name ?? '';
  const snapshots = await readSnapshots(api, rollback);
  const found = snapshots.find(({ name }) => name === snapshot);
  const newer = snapshots.filter(
    ({ name, snaptime }) =>
      name !== snapshot && (snaptime ?? Number.POSITIVE_INFINITY) > (found?.snaptime ?? 0),
  );
  const params = { snapshot, guest: guestLabel(rollback), cluster: rollback.cluster };
  return firstRefusal(rollbackRules, { ...rollback, api, found, newer, params });
}
