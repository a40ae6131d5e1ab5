import { guestVerbs } from '../../contract/operate/guest/guestVerbs.ts';
import type { VerbName } from '../../contract/operate/verbs.ts';
import { haVerbWords } from './haVerbWords.ts';
import { operationLabelMessages } from './operationLabelMessages.ts';
import type { VerbWords } from './verbWord.ts';

/** How each operation is presented. */
export const verbWords: Readonly<Record<VerbName, VerbWords>> = {
  ...guestVerbs,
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
  ...haVerbWords,
};
