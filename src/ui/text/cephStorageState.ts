import type { StateView } from '../../contract/stateView.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { cephStateMessages } from '../../domain/states/cephStateMessages.ts';
import { cephState } from '../../domain/states/cephStates.ts';
import { isProblemTone, stateView } from '../../domain/states/states.ts';
import { cephStorageMessages as messages } from './cephStorageMessages.ts';

/**
 * Returns the state of a record. For a storage on Ceph, it includes the health of Ceph, because Proxmox lists such a
 * storage as available regardless.
 */
export function stateWithCeph(model: FleetModel, id: string): StateView | undefined {
  const own = model.state(id);
  const entry = id.startsWith('storage:') ? model.entryOf(id) : undefined;
  const ceph = entry?.record.ceph;
  const storage = ceph?.storages.find(({ name }) => name === model.storage(id)?.name);
  if (own === undefined || entry === undefined || ceph == null || storage === undefined) return own;
  const { code, label, tone, icon, explanation, nextStep } = cephState(
    ceph,
    model.offlineNodes(entry.id),
    storage,
  );
  const isWorse =
    own.tone === 'neutral'
      ? isProblemTone(tone) || tone === 'unknown'
      : own.tone === 'warn' && tone === 'fail';
  if (!isWorse) return own;
  const checkLabel = tone === 'fail' ? messages.error : messages.warning;
  const shown =
    code === cephStateMessages.check.code ? checkLabel : messages.condition.message({ condition: label });
  return stateView(shown, tone, icon, explanation, nextStep);
}
