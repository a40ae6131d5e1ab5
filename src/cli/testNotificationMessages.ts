import { defineMessages } from '../base/messageCatalog.ts';

/** Help and output of the `test-notification` command. */
export const testNotificationMessages = defineMessages('testNotification', {
  summary: 'send a test message through the notification channels',
  description:
    'Sends a test message through each notification channel, regardless of its minimum severity and cluster filter. The aggregator does not need to be running.',
  channelOption: 'test only this channel (repeatable)',
  exitCodes:
    'Exit codes:\n  0  every receiver accepted the message\n  1  at least one channel failed\n  2  invalid arguments or configuration',
  noChannels: '{file} has no notification channels. Add one under notifications.channels.',
  unknownChannel: '{file} has no channel named {name}. Use one of {known}.',
  sent: '{name} ({type}): The test message was sent.',
  failed: '{name} ({type}): The test failed. {reason}',
});
