import { joinSentences } from '../../base/text.ts';
import type { ActionButton } from '../../contract/pageElements.ts';
import { isRemedy } from '../../domain/alarms/remedies.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { checkAvailability, readOnlyServerReason } from '../operations/availability.ts';

/** Prepares the buttons of a problem for its row. */

/** Disables the operations that are not available, and gives each command the advice that belongs to it. */
export function prepareButtons(
  model: FleetModel,
  list: readonly ActionButton[],
  advice: string,
): ActionButton[] {
  return list.map((button) => {
    const { action } = button;
    const check = (...args: [Parameters<typeof checkAvailability>[1], readonly string[]]): ActionButton => ({
      ...button,
      disabledReason: checkAvailability(model, ...args)?.text ?? null,
    });
    switch (action.kind) {
      case 'operate':
        return check(action.operation, action.ids);
      case 'recover':
        return check('recover', action.ids);
      case 'drain':
        return check('drain', [action.id]);
      case 'setRetention':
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

/** Returns the button for the row: the first remedy that is available, or else the first other button. */
export function chooseFix(list: readonly ActionButton[]): ActionButton | undefined {
  // Ignoring a problem is never the suggested fix.
  const available = list.filter(
    ({ disabledReason, action }) =>
      disabledReason == null && !['ignoreMount', 'ignoreWarnings', 'dismissLostGuests'].includes(action.kind),
  );
  return available.find(isRemedy) ?? available[0];
}
