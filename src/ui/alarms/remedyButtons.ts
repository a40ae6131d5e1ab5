import { joinSentences } from '../../base/text.ts';
import { isOperationName } from '../../contract/operate/operations.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import { isRemedy } from '../../domain/alarms/remedies.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import {
  checkAvailability,
  type OperationCommand,
  readOnlyServerReason,
} from '../operations/availability.ts';
import { checkPrivileges } from '../operations/operationChecks.ts';

/** Prepares the buttons of a problem for its row. */

/** Disables the operations that cannot work even with more rights, and gives each command the advice that belongs to it. */
export function prepareButtons(
  model: FleetModel,
  list: readonly ActionButton[],
  advice: string,
): ActionButton[] {
  return list.map((button) => {
    const { action } = button;
    const check = (command: OperationCommand, ids: readonly string[]): ActionButton => {
      const found = checkAvailability(model, command, ids);
      const [id = ''] = ids;
      const lacksRights = found?.reason === 'notPermitted' || found?.reason === 'writesOff';
      const record = model.entryOf(id)?.record ?? {};
      return {
        ...button,
        disabledReason: lacksRights ? readOnlyServerReason(model, id) : (found?.text ?? null),
        ...((lacksRights || (isOperationName(command) && checkPrivileges(command, record) !== null)) && {
          needsAccess: true,
        }),
      };
    };
    switch (action.kind) {
      case 'operate':
        return check(action.operation, action.ids);
      case 'recover':
        return check('recover', action.ids);
      case 'drain':
        return check('drain', [action.id]);
      case 'setRetention':
      case 'confirmGuest':
      case 'freeSpace':
        return { ...button, disabledReason: readOnlyServerReason(model, action.id) };
      case 'nodeCommand':
        return advice === ''
          ? button
          : {
              ...button,
              action: { ...action, advice: joinSentences(action.advice ?? null, advice).slice(0, 4_000) },
            };
      default:
        return button;
    }
  });
}

/** Returns the button for the row: a remedy, preferably one that needs no further rights, or else another button. */
export function chooseFix(list: readonly ActionButton[]): ActionButton | undefined {
  // Ignoring a problem is never the suggested fix, and only the user knows whether a guest is the same.
  const available = list.filter(
    ({ disabledReason, action }) =>
      disabledReason == null && action.kind !== 'dismissLostGuests' && action.kind !== 'confirmGuest',
  );
  // The evidence has put first what must happen before the usual remedy can work.
  if (list.some(({ isPremature }) => isPremature)) return available.find(({ isPremature }) => !isPremature);
  return (
    available.find((button) => isRemedy(button) && !button.needsAccess) ??
    available.find(isRemedy) ??
    available[0]
  );
}
