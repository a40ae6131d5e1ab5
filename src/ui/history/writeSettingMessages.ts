import { defineMessages } from '../../base/messageCatalog.ts';

/** The names and values of the aggregator's write settings in the history. */
export const writeSettingMessages = defineMessages('writeSetting', {
  writeAccess: 'write access',
  clusterWriteAccess: 'write access to {cluster}',
  protection: 'protection level of {cluster}',
  selfApproval: 'self-approval',
  passwordWarning: 'warning about plain-text passwords',
  requestLifetime: 'days until a request expires',
  on: 'on',
  off: 'off',
});
