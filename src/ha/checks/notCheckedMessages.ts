import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the finding for HA checks that could not run. */
export const notCheckedMessages = defineMessages('notChecked', {
  notCheckedTitle: 'Checks could not be run',
  partlyCheckedTitle: 'Some checks could not be run',
  moreReasons: '{count} more {count:reason is|reasons are} not shown.',
  notCheckedStep: 'Refresh. If the problem persists, see the banner on the HA page or test the connection.',
});
