import { defineMessages } from '../../../base/messageCatalog.ts';

/** The front page of `proxbox`, and the headings of its help. */
export const helpMessages = defineMessages('cliOverview', {
  moreCommands: 'Run "proxbox --help" for all commands, or "proxbox help COMMAND" for one.',
  heading: '{group}:',
  look: 'Look',
  alarms: 'Alarms',
  guests: 'Guests',
  backups: 'Backups',
  storage: 'Storage',
  replication: 'Replication',
  nodes: 'Nodes',
  ha: 'HA',
  recovery: 'Recovery',
  changes: 'Changes',
  setup: 'Setup',
});

/** What the operations on guests do, by command. A command without an entry is described by its title. */
export const guestCommandSummaries = defineMessages('cliGuestSummary', {
  start: 'boot stopped guests',
  resume: 'let paused or hibernated VMs continue',
  shutdown: 'ask the operating system of guests to power off',
  reboot: 'shut guests down and boot them, which applies pending changes',
  stop: 'cut the power of guests, without a shutdown',
  suspend: 'pause VMs, which keep their memory',
  reset: 'restart VMs at once, without a shutdown',
  migrate: 'move guests to another node; containers restart',
  snapshot: 'save the current disks of guests, for a rollback',
  'delete-snapshot': 'remove a snapshot, and keep the current data',
  revert: 'discard the changes that wait for the next start',
  'set-pool': 'move guests into a resource pool, or out of it',
  backup: 'write a backup of guests to a storage now',
  clone: 'create a guest as a copy of another, or from a template',
  'move-disk': 'copy a disk to another storage, and switch to it',
  'grow-disk': 'make a disk larger, which cannot be undone',
  replicate: 'keep a copy of ZFS disks on another node, on a schedule',
  'sync-replication': 'update a replica now, ahead of its schedule',
  'schedule-replication': 'set how often a replica is updated',
  'enable-replication': 'resume the updates of a replica',
  'disable-replication': 'pause the updates of a replica, and keep it',
  'repair-replication': 'copy the disks again after a job has lost its snapshot',
  'remove-replication': 'delete a replication job with its replica',
  'add-to-backup-job': 'have an existing job back up more guests',
  'create-backup-job': 'schedule backups of guests, with a retention',
  'enable-backup-job': 'let a paused job run on its schedule again',
  'protect-backups': 'keep the backups of earlier guests from being pruned',
});
