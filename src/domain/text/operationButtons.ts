import { type OperationName, operations } from '../../contract/operate/operations.ts';
import type { ActionButton, PresetOptions } from '../../contract/pages/pageElements.ts';
import { operationLabelMessages } from './operationLabelMessages.ts';

/** Creates the buttons that run operations from pages and alarms. */

/**
 * Creates a button that runs an operation on records. Its label ends in an ellipsis if the operation asks for
 * options or confirmation.
 */
export function operationButton(
  operation: OperationName,
  ids: readonly string[],
  disabledReason: string | null = null,
): ActionButton {
  const { title, isImmediate } = operations[operation];
  return {
    label: isImmediate ? title : `${title}…`,
    action: { kind: 'operate', operation, ids: [...ids] },
    disabledReason,
  };
}

/** Creates a button that runs an operation without asking for these options. */
export function presetButton(
  operation: OperationName,
  ids: readonly string[],
  options: PresetOptions,
): ActionButton {
  return {
    ...operationButton(operation, ids),
    action: { kind: 'operate', operation, ids: [...ids], options },
  };
}

/** Returns the button that shows the command for `root` instead of running a button's operation. */
export function rootButton(button: ActionButton, label = operationLabelMessages.fixAsRoot()): ActionButton {
  if (button.action.kind !== 'operate') return button;
  const { operation, ids, options } = button.action;
  return { label, action: { kind: 'rootCommand', operation, ids, ...(options && { options }) } };
}

/**
 * Creates the button that shows a command for `root` on a node. There is none if `command` is `null`, as `shellLine`
 * returns for an unusable name.
 */
export function commandButtons(
  nodeId: string,
  command: string | null,
  label = operationLabelMessages.diagnose(),
  advice?: string,
): ActionButton[] {
  return command === null
    ? []
    : [
        {
          label,
          action: { kind: 'nodeCommand', id: nodeId, command, ...(advice !== undefined && { advice }) },
        },
      ];
}

/** Creates the button that moves all guests off a node. */
export function drainButton(id: string): ActionButton {
  return { label: operationLabelMessages.drainNode(), action: { kind: 'drain', id } };
}

/** Creates the button that recovers guests from the HA error state. */
export function recoverButton(ids: readonly string[], disabledReason: string | null = null): ActionButton {
  return {
    label: operationLabelMessages.recover(),
    action: { kind: 'recover', ids: [...ids] },
    disabledReason,
  };
}

/** Creates the button that lists what can be deleted from a storage. Its label names `storage`, if that is given. */
export function freeSpaceButton(id: string, storage?: string): ActionButton {
  const label =
    storage === undefined
      ? operationLabelMessages.freeSpace()
      : operationLabelMessages.freeSpaceOn({ storage });
  return { label, action: { kind: 'freeSpace', id } };
}

/** Adds a second operation to the button of an operation. Any other button is returned unchanged. */
export function withFollowUp(
  button: ActionButton,
  followUp: 'add_to_ha' | 'backup',
  label = button.label,
): ActionButton {
  return button.action.kind === 'operate'
    ? { ...button, label, action: { ...button.action, followUp } }
    : button;
}

/** Creates the button that opens the retention of a cluster's backup job. */
export function retentionButton(id: string, job: string, name?: string): ActionButton {
  const label =
    name === undefined
      ? operationLabelMessages.setRetention()
      : operationLabelMessages.setRetentionOf({ job: name });
  return { label, action: { kind: 'setRetention', id, job } };
}
