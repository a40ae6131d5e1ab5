import type { Guest } from '../../contract/model/guests/guest.ts';
import { declarationOf } from '../../contract/operate/guest/guestOperations.ts';
import type { RowButton } from '../../contract/pages/page.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { checkedButton } from '../operations/operationButtons.ts';
import { inapplicableReason } from '../operations/operationChecks.ts';
import { guestTableMessages } from './guestTableMessages.ts';

/** Returns the buttons for a guest's console and power. They act on that guest alone, whatever is selected. */
export function rowButtons(model: FleetModel, id: string, guest: Guest): RowButton[] {
  if (guest.template) return [];
  const buttons: RowButton[] = [];
  if (guest.status !== 'stopped')
    buttons.push({
      label: guestTableMessages.openConsole(),
      icon: 'terminal',
      action: { kind: 'console', id },
    });
  const power = (['shutdown', 'start', 'resume'] as const).find(
    (operation) => inapplicableReason(operation, guest) === null,
  );
  if (power !== undefined)
    buttons.push({ ...checkedButton(model, power, id), icon: declarationOf(power).icon });
  return buttons;
}
