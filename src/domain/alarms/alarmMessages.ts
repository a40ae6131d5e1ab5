import { defineMessages } from '../../base/messageCatalog.ts';

/** Formats of an alarm's headline, and texts that several kinds of alarms share. */
export const alarmMessages = defineMessages('alarm', {
  withSubject: '{subject} {condition}',
  withAge: '{condition} for {age}',
  withImpact: '{headline}, {impact}',
  withCluster: '{cluster}: {headline}',
  previousAlarms: 'These alarms were active before the connection was lost: {alarms}.',
  serverTimeZone: 'Times are in {zone}.',

  evaluationFailed: 'Some alarms not checked',
  evaluationFailedExplanation:
    'An internal error occurred while checking this cluster, so alarms may be missing. Error: "{error}".',
  evaluationFailedNextStep: 'Check the cluster in Proxmox. Report this problem, and include the log.',

  guestsDown: '{count} {count:guest|guests} down',
  guestsAtRisk: '{count} {count:guest|guests} at risk',
  guestsAffected: '{count} {count:guest|guests} affected',

  refresh: 'Refresh',
  testConnection: 'Test Connection',
  whatIf: 'What If…',
  openGuest: 'Open Guest',
  openStorage: 'Open Storage',
  ignoreWarning: 'Ignore This Warning…',
  openTaskLog: 'Open Task Log',
  openTimeline: 'History',
  revealNode: 'Reveal Node',
  revealRule: 'Reveal Rule',
  unlock: 'Unlock…',
  thaw: 'Thaw…',
  renew: 'Renew…',
  renewWithAcme: 'Renew with ACME…',
  extend: 'Extend…',
  enable: 'Enable…',
  scrub: 'Scrub…',
  findUsage: 'Find Usage…',
  operationAsRoot: '{operation} as root…',
  diskCommandAdvice:
    'Copy DISK and all of its SETTINGS except "backup" from "{tool} config {vmid}". Proxmox resets any setting that you omit. A running container applies the change at its next start. Proxmox never backs up a bind mount, even with backup=1.',
  networkCommandAdvice:
    'Copy all SETTINGS of the device except "bridge" from "{tool} config {vmid}". Without its MAC address, it gets a new one.',
  listCommandAdvice: 'The new list replaces the current one.',
  newJobKeepsAll:
    'The command proposes a retention, unless a backup server prunes by itself or denies pruning. A job without a retention will keep all backups.',
  newJobPrunes:
    'The command estimates the space before it asks. If the guests already have backups on that storage, the retention needs an approved request.',
  jobMayKeepAll:
    'A job without a retention keeps all backups. Check that the job has one, and that it does not write to the system disk.',
  chooseJobStorage:
    'Choose a storage with free space on other hardware, not the system disk. If there is none, add one in Proxmox first.',
  noJobStorage:
    'No suitable backup storage was found. It needs free space on other hardware, in a directory that no other cluster uses for the same VMIDs. First add one in Proxmox, such as a backup server or a NAS.',
  showJobLog: 'Show Log',
  recoverGuests: 'Recover Guests…',
  keepNewerData: 'Keep Newer Data…',
  startNamedService: 'Start {service}…',
  backUpGuests: 'Back Up Guests…',
  moveDisk: 'Move Disk…',
  migrateGuest: 'Migrate Guest…',
  migrateNamedGuest: 'Migrate {guest}…',
  wakeNode: 'Wake Node',
  wakeNodes: 'Wake {count} Nodes',
});

/** Counts of alarms, and who acknowledged or silenced one. */
export const alarmStatusMessages = defineMessages('alarmStatus', {
  critical: '{count} critical',
  warning: '{count} {count:warning|warnings}',
  acknowledgedCount: '{count} silenced',

  acknowledged: 'Silenced by {user} on {time}.',
  acknowledgedUntil: 'Silenced by {user} on {time}. Expires {until}.',
  silenced: 'Silenced by {user} on {time}.',
  dismissed: 'Silenced by {user} until {day}, unless it gets worse.',
  silencedUntil: 'Silenced by {user} on {time}. Expires {until}.',
  comment: 'Comment: {comment}',
});
