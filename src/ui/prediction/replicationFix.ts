import type { ActionButton } from '../../contract/pageElements.ts';
import { nameText } from '../../domain/text/labels.ts';
import { presetButton } from '../../domain/text/operationButtons.ts';
import { fixMessages as messages } from './predictionPageMessages.ts';

/** Returns the button that replicates a guest to a node. */
export function replicateButton(guestId: string, target: string): ActionButton {
  return {
    ...presetButton('replicate', [guestId], { target }),
    label: messages.replicateTo({ node: nameText(target) }),
  };
}
