import { defineMessages } from '../../base/messageCatalog.ts';

/** The report on which channels got an alarm. */
export const deliveryTextMessages = defineMessages('deliveryText', {
  button: 'Show Notifications',
  title: 'Notifications about "{summary}"',
  checkAgain: 'Check Again',
  channel: '{name} ({type}): {result}',
  sent: 'Sent.',
  sentAt: 'Sent ({time}).',
  waiting: 'Waiting.',
  notSent: 'Not sent.',
  unknown: 'Unknown.',
  earlierMessage: 'An earlier message was sent ({time}).',
  noChannels: 'No notification channel is configured for this alarm, so it was not sent.',
  notCurrent: 'The aggregator no longer has this alarm.',
  unsupported:
    '{server} cannot report which channels got an alarm. That needs an aggregator of version 0.8.0 or later.',
});
