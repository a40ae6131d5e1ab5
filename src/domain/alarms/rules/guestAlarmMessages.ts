import { defineMessages } from '../../../base/messageCatalog.ts';

/** Alarms about guests. A condition in lowercase follows the names of the guests: "db-01 paused". */
export const guestAlarmMessages = defineMessages('guestAlarm', {
  inError: 'in error state',
  inErrorImpact: 'HA will not retry',
  noEligibleNode: 'without an eligible node',
  notRunning: 'not running',
  notRunningImpact: 'reported as started by HA',
  notStartedByHa: 'not started by HA',
  stoppedUnexpectedly: 'stopped unexpectedly',
  stoppedUnexpectedlyWithAge: 'stopped unexpectedly {age} ago',
  failedToStart: 'failed to start',
  failedToStartWithAge: 'failed to start (detected {age} ago)',
  notStartedAtBoot: 'not running despite Start at boot',
  notStartedAtBootWithAge: 'not running despite Start at boot (detected {age} ago)',
  ioError: 'paused by an I/O error',
  ioErrorCause: 'A disk returned an I/O error.',
  ioErrorStorages: "The {count:guest's|guests'} disks are on {storages}.",
  ioErrorConsequence: 'The {count:guest|guests} will stay paused until resumed. HA will not intervene.',
  internalError: 'paused by an internal error',
  causeOfGuests: '{names}: {cause}',
  halted: 'halted',
  paused: 'paused',
  lockBlocks: '{guest} is locked ({lock}), so it cannot be started, backed up or migrated.',
  checkMigration:
    'Read the log of the last migration of {guest}. If it moved to another cluster, the lock keeps it from running twice, so keep the lock until you delete this copy.',
  leftoverSnapshot:
    'Then delete the unfinished snapshot, if one is listed. If that fails because its data is already gone, unlock the guest again, and run "{tool} delsnapshot {vmid} NAME --force".',
  backupSnapshot: 'The snapshot of a backup is named "vzdump".',
  incompleteDisks: 'Its disks may be incomplete, so repeat the interrupted task before you start it.',
  unlock: 'If no task is using the guest, run "{command}" on {node}.',
});
