import type { KindDescription, ProblemDescription } from './kindDefinition.ts';
import { remedy } from './kindDefinition.ts';

/** The kinds of alarms that the aggregator raises about itself. They read no cluster data and belong to no outage. */
export const serverKinds = {
  dataPending: {
    name: 'Still checking',
    description:
      'A cluster has not been read completely yet. The alarm appears only in API responses and is not stored.',
    severities: ['warning'],
    remedy: remedy.step('Repeat the request.'),
  },
  storeFailed: {
    name: 'Store failed',
    description: "The aggregator's store is unreachable, full, read-only or corrupt.",
    severities: ['critical'],
    remedy: remedy.step('Repair the database, or free up space for it.'),
  },
  storeRestored: {
    name: 'Store restored',
    description: "The aggregator's store was restored from a backup in the last 24 hours.",
    severities: ['warning'],
    remedy: remedy.step(
      'Confirm the keys on the server, check the settings, and approve the open requests again.',
    ),
  },
  serverCertificateExpiry: {
    name: 'Aggregator certificate expiry',
    description:
      'The certificate in `tls` expires within 14 days, and is in the last quarter of its validity. It is critical once it has expired.',
    severities: ['warning', 'critical'],
    remedy: remedy.step('Renew the certificate, for example with `proxbox-aggregator renew-certificate`.'),
  },
  apiKeyExpiry: {
    name: 'API key expiry',
    description:
      'A key that is in use expires within 14 days, and is in the last quarter of its validity. Keys for 14 days or less are exempt. The alarm ends when the key is revoked.',
    severities: ['warning'],
    remedy: remedy.step('Create a new key, and revoke the old one.'),
  },
  clusterRenamed: {
    name: 'Cluster renamed',
    description:
      'A protection level or an unfinished rolling update is stored under a name that its cluster no longer has.',
    severities: ['warning'],
    remedy: remedy.step('Restore the name of the cluster, or set its protection again.'),
  },
  clusterNotCovered: {
    name: 'Cluster without notifications',
    description:
      'Only a standby aggregator monitors a cluster, or a heartbeat is configured and no channel covers the cluster.',
    severities: ['warning'],
    remedy: remedy.step('Add the cluster to a channel, or to the active aggregator.'),
  },
  channelFailing: {
    name: 'Channel failing',
    description: 'A channel cannot deliver its messages.',
    severities: ['warning'],
    remedy: remedy.step('Fix the receiver or the settings of the channel.'),
  },
  heartbeatFailing: {
    name: 'Heartbeat failing',
    description: 'Three heartbeat requests in a row have failed.',
    severities: ['warning'],
    remedy: remedy.step('Fix the receiver or the URL of the heartbeat.'),
  },
} as const satisfies Record<string, ProblemDescription>;

/** The kinds of alarms about backup servers. Each is raised once, however many clusters use the server. */
export const backupServerKinds = {
  backupServerUnreachable: {
    name: 'Backup server unreachable',
    description: 'Two polls in a row have failed, and `mayBeOff` does not excuse that.',
    severities: ['warning'],
    remedy: remedy.step("Check the server's power and network."),
  },
  backupServerTokenRejected: {
    name: 'Backup server token rejected',
    description: 'The server responds, but rejects the API token. `mayBeOff` does not apply.',
    severities: ['warning'],
    remedy: remedy.step('Configure a valid token.'),
  },
  backupServerTokenExpiry: {
    name: 'Backup server token expiry',
    description: 'The API token for a backup server, or its user, expires within 14 days.',
    severities: ['warning'],
    remedy: remedy.step('Extend the token or its user on the backup server.'),
  },
  backupServerNotChecked: {
    name: 'Backup server not checked',
    description:
      'The token lacks a privilege, or a list cannot be read. It is info if the token has always been limited to datastores or namespaces, and can list those of the clusters.',
    severities: ['info', 'warning'],
    remedy: remedy.step('Grant the missing privilege on the backup server.'),
  },
  datastoreFull: {
    name: 'Datastore full',
    description: 'A datastore is above the global `storage` threshold.',
    severities: ['warning', 'critical'],
    remedy: remedy.step(
      'Lower the retention on the backup server and run a garbage collection, or extend the datastore.',
    ),
  },
  datastoreUnavailable: {
    name: 'Datastore unavailable',
    description:
      'A datastore cannot be listed or is in maintenance mode. An unplugged removable datastore is normal.',
    severities: ['warning'],
    remedy: remedy.step('Mount the datastore, or end its maintenance mode.'),
  },
  datastoreDamaged: {
    name: 'Datastore damaged',
    description:
      'A backup failed a verification on this datastore, and has neither passed one since nor been removed.',
    severities: ['warning'],
    remedy: remedy.step("Check the datastore's disks, and back up the guests again."),
  },
  backupServerJobFailed: {
    name: 'Backup server job failed',
    description:
      'The last sync, verification, prune, garbage collection or tape job failed or had warnings, or two backups of a host failed in a row.',
    severities: ['info', 'warning'],
    remedy: remedy.step('Fix the cause on the backup server, and run the job again.'),
  },
  backupServerJobOverdue: {
    name: 'Backup server job overdue',
    description:
      'A scheduled job has not started within an hour, a run has lasted too long, or the regular backups of a host have stopped.',
    severities: ['warning'],
    remedy: remedy.step('Check the scheduler of the backup server, and run the job.'),
  },
  backupCopyBehind: {
    name: 'Copy behind',
    description:
      'A sync has run without copying a finished backup that its filters include, or a backup has waited `maxCopyLagDays` for its copy.',
    severities: ['warning'],
    remedy: remedy.step('Check the filters of the sync job, and run it.'),
  },
} as const satisfies Record<string, ProblemDescription>;

/** The kinds of notices, which are sent to channels at once but are not listed as alarms. */
export const noticeKinds = {
  approvalWaiting: {
    name: 'Approval waiting',
    description:
      'An approval request is waiting for a decision. In chat, mail and push channels, it is info for the copies of a passed test restore.',
    severities: ['info', 'warning'],
  },
  approvalUpdated: {
    name: 'Approval request updated',
    description: 'An approval request was approved, rejected, withdrawn or executed, or it has expired.',
    severities: ['info', 'warning'],
  },
  selfApprovalEnabled: {
    name: 'Self-approval turned on',
    description:
      'An administrator has allowed self-approval. Only chat, mail and push channels get this notice.',
    severities: ['warning'],
  },
  rollingUpdateWaiting: {
    name: 'Manual step waiting',
    description: 'A rolling update is waiting for a manual step.',
    severities: ['warning'],
  },
  rollingUpdateEnded: {
    name: 'Rolling update ended',
    description: 'A rolling update has ended.',
    severities: ['info', 'warning'],
  },
  originalsKeptOff: {
    name: 'Originals kept off',
    description: 'Proxbox has turned off the originals of recovered guests, because their host has returned.',
    severities: ['warning'],
  },
  backupsProtected: {
    name: 'Backups protected',
    description:
      "Proxbox has protected a guest's newest usable backup, because another guest's job could prune it.",
    severities: ['warning'],
  },
  testCopyRunning: {
    name: 'Test copy running',
    description: 'A test restore has not been able to stop its copy for a minute.',
    severities: ['warning'],
  },
} as const satisfies Record<string, KindDescription>;
