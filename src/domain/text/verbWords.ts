import { guestVerbs } from '../../contract/operate/guest/guestVerbs.ts';
import type { VerbName } from '../../contract/operate/verbs.ts';
import { haVerbWords } from './haVerbWords.ts';
import type { VerbWords } from './verbWord.ts';

export const verbWords: Readonly<Record<VerbName, VerbWords>> = {
  ...guestVerbs,
  reboot_node: {
    title: 'Reboot Node',
    doing: 'Rebooting',
    icon: 'debug-restart',
    command: 'proxbox.node.reboot',
    stops: 'Guests that run on it are shut down, and those with onboot start again with it.',
  },
  shut_down_node: {
    title: 'Shut Down Node',
    doing: 'Shutting down',
    icon: 'debug-stop',
    command: 'proxbox.node.shutDown',
    stops: 'Guests that run on it are shut down.',
  },
  wake_node: {
    title: 'Wake Node',
    doing: 'Waking',
    icon: 'play',
    command: 'proxbox.node.wake',
    stops: null,
  },
  ...haVerbWords,
};
