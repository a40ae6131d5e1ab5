import { defineMessages } from '../../src/base/messageCatalog.ts';

/** Buttons and status texts of the page that shows a VM's screen. */
export const screenMessages = defineMessages('screen', {
  fitToWindow: 'Fit to Window',
  openTerminal: 'Open Terminal',
  reconnect: 'Reconnect',
  opening: 'Opening…',
  connecting: 'Connecting…',
  loginRejected: 'The VM rejected the login: {reason}.',
  loginRejectedWithoutReason: 'The VM rejected the login.',
  decodeFailed: 'The screen data could not be decoded.',
});
