import { defineMessages } from '../../../base/messageCatalog.ts';

/** Details that are stored with timeline events. */
export const historyEventMessages = defineMessages('historyEvent', {
  votes: '{votes} of {expected} votes',
});
