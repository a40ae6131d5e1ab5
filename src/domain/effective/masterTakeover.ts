import type { StateView } from '../../contract/stateView.ts';
import type { ClusterEntry, FleetModel } from '../fleet/fleetModel.ts';
import { haStackStateMessages as messages } from '../states/haStackStateMessages.ts';
import { stateView } from '../states/states.ts';
import { nameText } from '../text/labels.ts';

/**
 * Returns the state of HA while the node of its master is offline, and otherwise `null`. Proxmox first reports that
 * master as active and then HA as on standby, although another node will take over and restart the guests.
 */
export function masterTakeoverState(model: FleetModel, { id, record }: ClusterEntry): StateView | null {
  const { master, fencing } = record;
  if (master.node === null || model.staleReason(id) !== null || !model.isOffline(id, master.node))
    return null;
  if (master.state !== 'active' && master.state !== 'unresponsive') return null;
  if (fencing.state === 'disarmed' || fencing.state === 'disarming') return null;
  const explanation = messages.masterUnresponsiveExplanation({ node: nameText(master.node) });
  return stateView(messages.awaitingMaster, 'warn', 'watch', explanation);
}
