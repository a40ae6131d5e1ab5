import { operations } from '../../contract/operate/operations.ts';
import { findMissingPrivileges } from '../../contract/operate/privileges.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import { alarmMessages } from '../alarms/alarmMessages.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';
import { nameText } from '../text/labels.ts';
import { presetButton, rootButton } from '../text/operationButtons.ts';
import { fixMessages as messages } from './fixMessages.ts';

/** Returns the button that replicates a guest to a node. */
export function replicateButton(model: FleetModel, guestId: string, target: string): ActionButton {
  const button = presetButton('replicate', [guestId], { target });
  return orAsRoot(model, { ...button, label: messages.replicateTo({ node: nameText(target) }) });
}

/** Replaces the button of an operation with its command for `root`, if the token lacks the privilege. */
export function orAsRoot(model: FleetModel, button: ActionButton): ActionButton {
  if (button.action.kind !== 'operate') return button;
  const { operation, ids } = button.action;
  return findMissingPrivileges(operation, model.entryOf(ids[0] ?? '')?.record ?? {}).length === 0
    ? button
    : rootButton(button, alarmMessages.operationAsRoot({ operation: operations[operation].title }));
}
