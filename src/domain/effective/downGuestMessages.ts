import { defineMessages } from '../../base/messageCatalog.ts';

/** States of a guest that an alarm reports as down. */
export const downGuestMessages = defineMessages('downGuest', {
  down: 'Down',
  downExplanation: 'The guest should be running but is not.',
  nodeOffline: 'Node offline',
});
