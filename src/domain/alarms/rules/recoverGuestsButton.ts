import type { ActionButton } from '../../../contract/pages/pageElements.ts';
import { alarmMessages } from '../alarmMessages.ts';

/** Returns the button that plans the recovery of the guests of a cluster or a node. */
export function recoverGuestsButton(id: string, usesSharedDisks = false): ActionButton {
  return {
    label: alarmMessages.recoverGuests(),
    action: { kind: 'recoverGuests', id, ...(usesSharedDisks && { usesSharedDisks }) },
  };
}
