import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the backup job and disk tables on the Capacity page. */
export const storageHealthMessages = defineMessages('storageHealth', {
  backupJobs: 'Backup jobs',
  job: 'Job',
  schedule: 'Schedule',
  retention: 'Keeps',
  defaultRetention: 'default',
  lastResult: 'Last result',
  jobGuests: 'Guests and templates',
  lastRun: 'Last run',
  defaultStorage: 'Default',
  noJobs: 'No backup jobs found.',
  jobsNotReported: 'The backup jobs were not reported.',
  guestsWithoutJob: '{count} {count:guest is|guests are} not in a backup job.',
  clusterNotice: '{cluster}: {notice}',
  outOfDate: 'The data for this cluster is out of date.',

  disks: 'Disks',
  zfsPools: 'ZFS pools',
  zfsCache: 'ZFS cache',
  smart: 'SMART',
  ssdLife: 'SSD life left',
  noDisks: 'No disks were reported.',
  pool: '{pool}: {health}',
  nodeOffline: 'The node is offline.',
  notLoaded: 'This data has not been loaded yet.',
  readFailed: 'This data could not be loaded: {reason}',
  cacheNotReported: 'Proxmox VE 8 and earlier do not report the size of the cache.',
  smartPassed: '{count} passed',
  smartFailed: '{disks} failed',
  smartPartial: '{passed} passed, {unknown} not checked',
  smartPartialExplanation:
    'SMART status is not available for disks that are behind a RAID controller or have SMART disabled.',
  lifeNotReported: 'None of the disks reports a wear level.',
});
