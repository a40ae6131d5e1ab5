import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts for opening the terminal or screen of a guest or node. */
export const consoleTabMessages = defineMessages('consoleTab', {
  selectTarget: 'Select a guest or node to open its console',
  targetNotFound: 'This guest or node no longer exists. Refresh the view.',
  unavailable: 'Cannot open the console of {name}. {reason}',
  openingNamed: 'Opening the console of {name}',
  opening: 'Opening…',
  useSsh: 'Use SSH',
  openInProxmox: 'Open in Proxmox',
  startButton: 'Start',
  closed: '{reason} Press Enter to reconnect.',
});

/** Reasons why the console of a guest or node cannot be opened. */
export const consoleTargetMessages = defineMessages('consoleTarget', {
  template: 'Templates cannot run, so they have no console.',
  unsupported: '{connection} does not support consoles. Update the server.',
  guestNotRunning: 'The guest is not running.',
});
