import type { ActionButton } from '../../contract/pageElements.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { snapshotForPrediction } from '../../domain/prediction/modelSnapshot.ts';
import { findReplicationTargets } from '../../domain/prediction/replicationTargets.ts';
import { nameText } from '../../domain/text/labels.ts';
import { operationButton, presetButton } from '../../domain/text/operationButtons.ts';
import { fixMessages as messages } from './predictionPageMessages.ts';

/** Returns the button that replicates a guest, if that lets it start on one of these nodes. */
export function replicateButton(
  model: FleetModel,
  clusterId: string,
  vmid: number,
  nodes: readonly string[],
): ActionButton | null {
  const snapshot = snapshotForPrediction(model, clusterId);
  const [target, other] = snapshot === null ? [] : findReplicationTargets(snapshot, vmid, nodes);
  if (target === undefined) return null;
  const ids = [model.guestId(clusterId, vmid)];
  return other === undefined
    ? {
        ...presetButton('replicate', ids, { target }),
        label: messages.replicateTo({ node: nameText(target) }),
      }
    : operationButton('replicate', ids);
}
