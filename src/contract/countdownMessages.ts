import { defineMessages } from '../base/messageCatalog.ts';

/** Texts of countdowns. */
export const countdownMessages = defineMessages('countdown', {
  exact: '{event} in {duration}',
  about: '{event} in about {duration}',
  latest: '{event} in at most {duration}',
});
