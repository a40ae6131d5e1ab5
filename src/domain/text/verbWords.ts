import { guestOperations } from '../../contract/operate/guest/guestVerbs.ts';
import type { OperationName } from '../../contract/operate/verbs.ts';
import { haOperationLabels } from './haVerbWords.ts';
import { operationLabelMessages } from './operationLabelMessages.ts';
import type { OperationLabels } from './verbWord.ts';

/** How each operation is presented. */
export const operationLabels: Readonly<Record<OperationName, OperationLabels>> = {
  ...guestOperations,
  reboot_node: {
    title: operationLabelMessages.rebootNode(),
    doing: operationLabelMessages.rebootNodeProgress(),
    icon: 'debug-restart',
    command: 'proxbox.node.reboot',
    stops: operationLabelMessages.rebootNodeWarning(),
  },
  shut_down_node: {
    title: operationLabelMessages.shutDownNode(),
    doing: operationLabelMessages.shutDownNodeProgress(),
    icon: 'debug-stop',
    command: 'proxbox.node.shutDown',
    stops: operationLabelMessages.shutDownNodeWarning(),
  },
  wake_node: {
    title: operationLabelMessages.wakeNode(),
    doing: operationLabelMessages.wakeNodeProgress(),
    icon: 'play',
    command: 'proxbox.node.wake',
    stops: null,
  },
  ...haOperationLabels,
};
