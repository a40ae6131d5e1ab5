import { defineMessages } from '../../base/messageCatalog.ts';

/** Alarms that the aggregator raises about its own evaluation. */
export const alarmEngineMessages = defineMessages('alarmEngine', {
  notRead: 'Not polled yet',
  notReadExplanation: 'The cluster has not responded yet, so its alarms are unknown.',
  backupsNotRead: 'Backups not loaded yet',
  backupsNotReadExplanation: 'The backup jobs and tasks are still loading, so backup alarms may be missing.',
  cephNotRead: 'Ceph not polled yet',
  cephNotReadExplanation: 'Ceph has not responded yet, so Ceph alarms may be missing.',
  disksNotRead: 'Disks not loaded yet',
  disksNotReadExplanation: 'The disks and ZFS pools are still loading, so disk alarms may be missing.',
  notReadNextStep: 'Try again in a few seconds.',
});
