import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the recovery list and its exports. */
export const recoveryMessages = defineMessages('recovery', {
  title: 'Recovery list',
  reportTitle: 'Recovery list for {subject}',
  exportTitle: 'Export Recovery List',
  guests: 'Guests in start order',
  backup: 'Restore from',
  newerBackup: 'Newer: {backup} on {place}',
  size: 'Size',
  networks: 'Networks',
  settings: 'Settings',
  cpuAndMemory: '{count} {count:vCPU|vCPUs}, {memory}',
  disk: '{key}: {size} on {storage}',
  diskWithoutSize: '{key}: {storage}',
  vlan: 'VLAN {vlan}',
  wasRunning: 'Was running',
  ranUntil: 'Ran until {time}',
  wasStopped: 'Was stopped',
  startsOnBoot: 'Start at boot',
  startup: 'Startup: {startup}',
  pool: 'Pool: {pool}',
  ha: 'HA: {state}',
  haGroup: 'HA group: {group}',
  haRule: 'HA rule: {rule}',
  lastKnownState: 'Last known state ({time})',
  preparation: 'Preparation',
  isolate:
    'Keep the lost nodes off, or disconnect their guest network. They will start their guests when they return.',
  room: 'The guests need up to {disks} of storage, and those that were in use need {memory} of memory.',
  roomUnknown: 'The sizes of some guests are not known.',
  freeMemory: '{cluster} has {memory} of free memory.',
  attach: 'To restore from {storage} on another cluster, run this on one of its nodes:',
  readOnlyToken:
    "Use a new token with only the role DatastoreReader. With the old cluster's token, new backups would prune the old ones.",
  copyCommand: 'Copy Command',
});
