import type { ActionButton } from '../../../contract/pages/pageElements.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { confirmGuestMessages as messages } from './confirmGuestMessages.ts';

const maxButtons = 3;

/** Returns the buttons that confirm guests as the same as before. Further guests get theirs once these are confirmed. */
export function confirmGuestButtons(
  { source, entry }: Pick<AlarmContext, 'source' | 'entry'>,
  vmids: readonly number[],
): ActionButton[] {
  return [...new Set(vmids)].slice(0, maxButtons).map((vmid) => ({
    label: messages.buttonFor({ vmid }),
    action: { kind: 'confirmGuest', id: source.guestId(entry.id, vmid) },
  }));
}
