import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts for opening the terminal or screen of a guest or node. */
export const consoleTabMessages = defineMessages('consoleTab', {
  selectTarget: 'Select a guest or node to open its console',
  targetNotFound: 'This guest or node no longer exists. Refresh the view.',
  unavailable: 'Cannot open the console of {name}. {reason}',
  openingNamed: 'Opening the console of {name}',
  opening: 'Opening…',
  startButton: 'Start',
  closed: '{reason} Press Enter to reconnect.',
});
