import { defineMessages } from '../../base/messageCatalog.ts';

/** Alarms that the aggregator raises about its own evaluation. */
export const alarmEngineMessages = defineMessages('alarmEngine', {
  notRead: 'Not read yet',
  notReadExplanation: 'The cluster has not responded yet, so its alarms are unknown.',
  backupsNotRead: 'Backups not read yet',
  backupsNotReadExplanation:
    'The backup jobs and tasks are still being read, so backup alarms may be missing.',
  notReadNextStep: 'Try again in a few seconds.',
});
