import { defineMessages } from '../../base/messageCatalog.ts';

/** The names of journaled actions in the history. */
export const actionLabelMessages = defineMessages('actionLabel', {
  createGuest: 'Create',
  updateGuest: 'Change settings',
  apply: 'Apply changes',
  operate: 'Run operations',
  console: 'Open console',
  upload: 'Upload file',
  acknowledge: 'Silence alarm',
  endAcknowledgement: 'End silence',
  changeSettings: 'Change write settings',
  reloadConfig: 'Reload configuration',
  deletion: 'deletion',
  retention: 'retention of a backup job',
  confirmation: 'confirmation of a guest',
  confirmGuest: 'Confirm same guest',
  volumeDeletion: 'deletion of volumes',
  replicaDeletion: 'replica deletion',
  rollback: 'rollback',
  restore: 'restore',
  request: 'Request {action}',
  approve: 'Approve {action}',
  reject: 'Reject {action}',
  unapprove: 'Withdraw approval of {action}',
  execute: 'Execute {action}',
});
