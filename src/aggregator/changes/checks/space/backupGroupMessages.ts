import { defineMessages } from '../../../../base/messageCatalog.ts';

/** The verdicts on the backups of one guest. They must fit into a row of a terminal. */
export const backupGroupMessages = defineMessages('backupGroup', {
  deleted: 'Guest deleted',
  not_needed: 'Marked as not needed',
  unknown_owner: 'Owner unknown',
  not_checked: 'Not checked',
  may_be_in_use: 'May be in use',
  lost: 'Guest lost',
  in_use: 'In use',
  inUseElsewhere: 'In use by another cluster',
  withKept: '{verdict}, {count} not offered',
});
