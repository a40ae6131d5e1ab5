import { defineMessages } from '../../../base/messageCatalog.ts';

/** Alarms that the aggregator raises about its own evaluation. */
export const alarmEngineMessages = defineMessages('alarmEngine', {
  notPolled: 'Checking the cluster…',
  unconfirmed: 'Not confirmed as resolved: {summary}',
  unconfirmedExplanation:
    'The data that raised this alarm is no longer available, so the problem may still exist.',
  notPolledExplanation: 'The cluster has not responded yet, so its alarms are unknown.',
  backupsNotLoaded: 'Checking backups…',
  backupsNotLoadedExplanation:
    'The backup jobs and tasks are still loading, so backup alarms may be missing.',
  cephNotPolled: 'Checking Ceph…',
  cephNotPolledExplanation: 'Ceph has not responded yet, so Ceph alarms may be missing.',
  disksNotLoaded: 'Checking disks…',
  disksNotLoadedExplanation: 'The disks and ZFS pools are still loading, so disk alarms may be missing.',
  retryHint: 'Try again in a few seconds.',
});
