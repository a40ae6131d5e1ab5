import { defineMessages } from '../../base/messageCatalog.ts';

/** Labels of the buttons that are not a single operation. */
export const operationLabelMessages = defineMessages('operationLabel', {
  setRetention: 'Set Retention…',
  setRetentionOf: 'Set Retention of {job}…',
  freeSpace: 'Free Space…',
  freeSpaceOn: 'Free Space on {storage}…',
  enableJobWithout: 'Enable Backup Job Without {without}…',
  fixAsRoot: 'Fix as root…',
  diagnose: 'Diagnose…',
  drainNode: 'Drain Node…',
  recover: 'Recover…',
});
