import type { StateView } from '../../contract/stateView.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';
import { cephStateMessages } from '../states/cephStateMessages.ts';
import { cephState } from '../states/cephStates.ts';
import { isProblemTone, type StateLabel, stateView } from '../states/states.ts';
import { cephStorageMessages as messages } from './displayedStateMessages.ts';
import { hasLostQuorum } from './quorumLoss.ts';

/** Adds Ceph's health to the display state of a Ceph-backed storage. */

/** The label of a storage for each state of Ceph. A health check is labeled by its severity. */
const labels = new Map<string, StateLabel>([
  [cephStateMessages.blocked.code, messages.blocked],
  [cephStateMessages.degraded.code, messages.degraded],
  [cephStateMessages.recovering.code, messages.recovering],
  [cephStateMessages.unknown.code, cephStateMessages.healthUnknown],
]);

/** Whether Ceph blocks I/O in a cluster without quorum. This is derived from the offline nodes, so it is not stale. */
export function isBlockedWithoutQuorum(model: FleetModel, clusterId: string, { code }: StateView): boolean {
  return code === cephStateMessages.blocked.code && hasLostQuorum(model, clusterId);
}

/** Adds Ceph's health to a storage's state, because Proxmox lists the storage as available even if Ceph is down. */
export function withCephHealth(model: FleetModel, id: string, baseState: StateView): StateView {
  const entry = model.entryOf(id);
  const ceph = entry?.record.ceph;
  const storage = ceph?.storages.find(({ name }) => name === model.storage(id)?.name);
  if (entry === undefined || ceph == null || storage === undefined) return baseState;
  const state = cephState(ceph, model.offlineNodes(entry.id), storage);
  const { code, tone, icon, explanation, nextStep } = state;
  const isWorse =
    baseState.tone === 'neutral'
      ? isProblemTone(tone) || tone === 'unknown'
      : baseState.tone === 'warn' && tone === 'fail';
  if (!isWorse && !isBlockedWithoutQuorum(model, entry.id, state)) return baseState;
  const label = labels.get(code) ?? (tone === 'fail' ? messages.error : messages.warning);
  return stateView(label, tone, icon, explanation, nextStep);
}
