import { defineMessages } from '../../base/messageCatalog.ts';

/** Notices about data that a page loads on demand. */
export const dataNoticeMessages = defineMessages('dataNotice', {
  warning: 'Warning',
  omitted: '{count} more {count:message is|messages are} not shown.',
  staleData: 'The data shown is from {time}.',
});
