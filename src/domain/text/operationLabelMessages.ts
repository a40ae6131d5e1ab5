import { defineMessages } from '../../base/messageCatalog.ts';

/** Titles and warnings of node and HA operations. A progress title is followed by the name of the target. */
export const operationLabelMessages = defineMessages('operationLabel', {
  rebootNode: 'Reboot Node',
  rebootNodeProgress: 'Rebooting',
  rebootNodeWarning:
    'Running guests will be shut down. Guests set to start at boot will start again after the reboot.',
  shutDownNode: 'Shut Down Node',
  shutDownNodeProgress: 'Shutting down',
  shutDownNodeWarning: 'Running guests will be shut down.',
  restoreBackup: 'Restore Backup',
  restoreProgress: 'Restoring',
  wakeNode: 'Wake Node',
  wakeNodeProgress: 'Waking',
  drainNode: 'Drain Node…',
  recover: 'Recover…',

  addToHa: 'Add to HA',
  addToHaProgress: 'Enabling HA for',
  removeFromHa: 'Remove from HA',
  removeFromHaProgress: 'Disabling HA for',
  removeFromHaWarning:
    'The guest will no longer be restarted if its node fails. The guest itself is not affected.',
  setHaState: 'Set Requested State',
  setHaStateProgress: 'Setting the requested state of',
  changeHaResource: 'Change HA Settings',
  changeHaResourceProgress: 'Changing the HA settings of',
  migrateWithHa: 'Migrate with HA',
  migrateWithHaProgress: 'Migrating',
  relocateWithHa: 'Relocate with HA',
  relocateWithHaProgress: 'Relocating',
  relocateWithHaWarning:
    'The guest will be shut down, moved and started again. Its services will be unavailable during that time.',
  armHa: 'Arm HA',
  armHaProgress: 'Arming',
  disarmHa: 'Disarm HA',
  disarmHaProgress: 'Disarming',
  disarmHaWarning:
    'Until HA is armed again, failed nodes will not be fenced and their guests will not be restarted.',
  createHaGroup: 'Create HA Group',
  changeHaGroup: 'Change HA Group',
  deleteHaGroup: 'Delete HA Group',
  createHaRule: 'Create HA Rule',
  changeHaRule: 'Change HA Rule',
  deleteHaRule: 'Delete HA Rule',
  createProgress: 'Creating',
  changeProgress: 'Changing',
  deleteProgress: 'Deleting',
  downloadIso: 'Download ISO Image',
  downloadTemplate: 'Download Container Template',
  downloadProgress: 'Downloading',
});
