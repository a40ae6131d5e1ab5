import { defineMessages } from '../../base/messageCatalog.ts';

/** Alarms about backups, replication and certificates. A condition in lowercase follows its subject. */
export const upkeepAlarmMessages = defineMessages('upkeepAlarm', {
  backupOnNode: 'Backup on {node}',
  backupOfGuest: 'Backup of {guest}',
  failed: 'failed',
  completedWithWarnings: 'completed with warnings',
  notBackedUp: '{count} {count:guest|guests} not backed up',
  maxNotBackedUp: 'up to {count} {count:guest|guests} not backed up',
  backupEnded: 'The backup ended at {time} with "{status}".',
  backupIncomplete: 'Some data may be missing from the backup.',
  anyGuestNotBackedUp: 'Some guests on that node might not have been backed up.',
  unlistedGuest: 'The guest is not in the guest list.',
  guestsMayLackBackup: '{count} {count:guest|guests} might not have been backed up.',
  guestsLackBackup: '{count} {count:guest has|guests have} no new backup.',
  backupNextStep: 'Check the task log, then run the backup again.',

  replication: 'Replication to {node}',
  notReplicated: '{count} {count:guest|guests} not replicated',
  neverReplicated: 'At least one guest has never been replicated.',
  oldestReplica: 'The oldest replica is {age} old.',
  replicationRisk: "If a guest's node fails, data written since the last sync will be lost.",
  replicationError: 'Proxmox reported: "{error}".',
  replicationNextStep: 'Fix the cause. Proxmox will retry automatically.',

  certificate: 'Certificate of {node}',
  certificateUnnamed: 'Node certificate',
  certificateExpired: 'expired {age} ago',
  certificateExpires: 'expires in {duration}',
  certificateRejected: 'clients reject it',
  certificateExpiredExplanation:
    'Guests keep running, but browsers and API clients that verify the certificate cannot connect to this node.',
  certificateExpiresExplanation:
    'Guests will keep running, but browsers and API clients that verify the certificate will be unable to connect to this node.',
  certificateNextStep:
    'Run "pvecm updatecerts --force" on the node, or order a new certificate if it uses ACME.',
});
