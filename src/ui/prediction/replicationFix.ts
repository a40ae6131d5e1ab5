import type { ActionButton } from '../../contract/pageElements.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { nameText } from '../../domain/text/labels.ts';
import { presetButton } from '../../domain/text/operationButtons.ts';
import { replicationFallback } from '../operations/replicationFallback.ts';
import { fixMessages as messages } from './predictionPageMessages.ts';

/** Returns the button that replicates a guest to a node. */
export function replicateButton(model: FleetModel, guestId: string, target: string): ActionButton {
  return (
    replicationFallback(model, guestId, 'replicate', target)[0] ?? {
      ...presetButton('replicate', [guestId], { target }),
      label: messages.replicateTo({ node: nameText(target) }),
    }
  );
}
