import { defineMessages } from '../../../base/messageCatalog.ts';

/** Errors from the guest configuration cache. */
export const guestConfigMessages = defineMessages('guestConfig', {
  malformed: 'the guest configuration has an unexpected format',
});
