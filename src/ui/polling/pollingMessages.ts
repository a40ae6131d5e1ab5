import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts for data that is polled from servers. */
export const pollingMessages = defineMessages('polling', {
  serverUnreachable: '{connection} is unreachable. The last known state is shown.',
});
