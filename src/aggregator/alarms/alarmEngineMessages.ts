import { defineMessages } from '../../base/messageCatalog.ts';

/** Alarms that the aggregator raises about its own evaluation. */
export const alarmEngineMessages = defineMessages('alarmEngine', {
  notRead: 'Not read yet',
  notReadExplanation: 'The cluster has not responded yet, so its alarms are unknown.',
  backupsNotRead: 'Backups not read yet',
  backupsNotReadExplanation:
    'The backup jobs and tasks are still being read, so backup alarms may be missing.',
  cephNotRead: 'Ceph not read yet',
  cephNotReadExplanation: 'Ceph has not responded yet, so Ceph alarms may be missing.',
  disksNotRead: 'Disks not read yet',
  disksNotReadExplanation: 'The disks and ZFS pools are still being read, so disk alarms may be missing.',
  notReadNextStep: 'Try again in a few seconds.',
});
