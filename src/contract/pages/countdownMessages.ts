import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of countdowns. */
export const countdownMessages = defineMessages('countdown', {
  exact: '{event} in {duration}',
  approximate: '{event} in about {duration}',
  atMost: '{event} within {duration}',
});
