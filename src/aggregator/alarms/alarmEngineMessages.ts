import { defineMessages } from '../../base/messageCatalog.ts';

/** Alarms that the aggregator raises about its own evaluation. */
export const alarmEngineMessages = defineMessages('alarmEngine', {
  notRead: 'Not read yet',
  notReadExplanation: 'The cluster has not responded yet, so its alarms are unknown.',
  notReadNextStep: 'Try again in a few seconds.',
});
