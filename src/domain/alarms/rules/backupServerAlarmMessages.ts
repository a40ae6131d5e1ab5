import { defineMessages } from '../../../base/messageCatalog.ts';

/** Texts of the alarms about backup servers. */
export const backupServerAlarmMessages = defineMessages('backupServerAlarm', {
  unreachable: 'Backup server {server} is unreachable',
  usedBy: 'It keeps the backups of {clusters}.',
  unreachableNextStep:
    'Check the server and the network. If the server is switched off on purpose, allow that in its configuration.',
  certificateNextStep: 'If its certificate was replaced, update the fingerprint or the CA in its settings.',
  tokenExpiry: 'API token for backup server {server} valid only until {date}',
  tokenExpiryExplanation: 'The server cannot be monitored after {id} has expired.',
  tokenExpiryNextStep:
    'Change the expiration date on the backup server (Configuration > Access Control), or configure a new token.',
  tokenRejected: 'Backup server {server} rejected the API token',
  tokenRejectedNextStep:
    'Renew the token on the backup server, or enter a new one. Until then, its jobs and copies are not checked.',
  limitedNextStep:
    'A hosted server needs no action. On your own server, grant the roles Audit on / and RemoteAudit on /remote.',
  notChecked: 'Backup server {server} is not fully checked',
  notCheckedNextStep: 'Until this is corrected, the alarms of the hidden parts do not change.',
  pending: 'Checking backup server {server}…',
  pendingExplanation: 'Its alarms may be missing from this response.',
  pendingNextStep: 'Try again in a few seconds.',

  full: 'Datastore {datastore} on {server} is {percent} full',
  fullExplanation: 'Backups and syncs to it will fail when it is full.',
  fullEstimate: 'At its current growth, this will happen on {date}.',
  cacheFull: 'The cache of S3 datastore {datastore} on {server} is {percent} full',
  cacheFullNextStep: 'Extend the disk of the cache, or remove other data from it.',
  fullNextStep: 'Prune old backups and run a garbage collection, or add space.',
  failed: 'Datastore {datastore} on {server} cannot be read',
  failedNextStep: 'Check the disks and mounts of the backup server.',
  maintenance: 'Datastore {datastore} on {server} is in maintenance mode',
  readOnlyExplanation: 'It refuses new backups, although Proxmox VE shows its storage as active.',
  offlineExplanation: 'It refuses backups and restores.',
  maintenanceNextStep: 'Turn off its maintenance mode when the work is done.',

  damaged: 'Datastore {datastore} on {server} has damaged backups',
  damagedExplanation:
    'Backups of {groups} failed verification. Backups that share their data are damaged too, even if they passed an earlier verification. A later run of the verify job skips them and reports OK.',
  damagedNextStep:
    'Check the disks. Run a new backup, or a sync with resync-corrupt for a copy. Then verify the datastore without skipping verified snapshots, and remove those that still fail.',

  sync: 'Sync job {job} on {server}',
  verify: 'Verify job {job} on {server}',
  prune: 'Prune job {job} on {server}',
  gc: 'Garbage collection of {job} on {server}',
  tape: 'Tape job {job} on {server}',
  host: 'Backup of {job} on {server}',
  jobFailed: '{job} failed',
  jobWarnings: '{job} ended with warnings',
  jobResult: 'The last run ended at {time} with "{result}".',
  unfinishedHint:
    'No backup is marked as damaged. The remains of an interrupted backup also fail a verification.',
  gcWarningsHint: 'A warning can mean that a backup refers to a missing chunk. Verify the datastore.',
  jobFailedNextStep:
    'Read the log of the task on the backup server, correct the cause, and run the job again.',
  overdue: '{job} is overdue',
  overdueExplanation: 'The run that was due at {time} has not started.',
  overdueNextStep: 'Run "systemctl status proxmox-backup-proxy" on the backup server, then run the job now.',
  hostNextStep:
    'Check the backup timer on that host. If the host is retired, remove its group or silence this alarm.',
  hanging: '{job} is not finishing',
  hangingExplanation: 'It has been running since {time}, and no other run can start until it ends.',
  hangingNextStep:
    'Read the log of the task on the backup server. If it makes no progress, stop it and run it again.',
  stopped: '{job} is not copying backups',
  lastSuccess: 'Its last successful run ended at {time}.',
  noSuccess: 'No successful run is known.',
  noSchedule: 'The job has no schedule.',
  behind: '{job} has not copied {count} {count:guest|guests}',
  behindExplanation: 'The sync from {route} lacks newer backups of {groups}.',
  behindNextStep:
    'Connect the target if it is off or unplugged, and run the job. If the job skips these groups, check that its credential may read them; the role DatastoreBackup shows only its own.',
});
