import { defineMessages } from '../../base/messageCatalog.ts';

/** Reasons why the console of a guest or node cannot be opened. */
export const consoleTargetMessages = defineMessages('consoleTarget', {
  template: 'Templates cannot run, so they have no console.',
  unsupported: '{connection} does not support consoles. Update the server.',
  guestNotRunning: 'The guest is not running.',
});
