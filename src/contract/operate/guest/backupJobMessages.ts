import { defineMessages } from '../../../base/messageCatalog.ts';

/** Texts of the operations on backup jobs. */
export const backupJobMessages = defineMessages('backupJobOperation', {
  jobOption: 'ID of the backup job.',
  settingsOption: 'ID of a backup job whose compression and notes template to use.',
  newJobOption: 'ID of the new job. By default, it is derived from the storage and the schedule.',
  storageOption: 'Storage that will keep the backups.',
  scheduleOption: 'Schedule in the format of Proxmox, such as 02:30 for every night, or sun 01:00.',
  retentionOption: 'Backups to keep of each guest, such as keep-daily=7,keep-weekly=4.',
  newRetentionOption:
    'Backups to keep of each guest, such as keep-daily=7,keep-weekly=4. By default, all are kept.',
  allOption: 'Select all guests, including future ones.',
  excludeOption: 'VMIDs to leave out of a job for all guests, such as 101,102.',
  poolOption: 'Select the guests of this pool, including future ones.',
  invalidVmids: 'Enter VMIDs with commas between them, such as 101,102.',
  allOrPool: 'A job selects either all guests or a pool. Omit one of the two options.',
  excludeNeedsAll: 'Only a job for all guests can exclude some. Add the option all.',
  invalidRetention: 'Enter rules with commas and no spaces between them, such as keep-daily=7,keep-weekly=4.',
  keepAllAlone: 'Enter keep-all=1 alone to keep all backups, or omit that rule.',
  unknownKeepRule: 'There is no rule {rule}. Use {rules}.',
  invalidKeepCount: 'Enter a whole number of at most five digits for {rule}.',
  repeatedKeepRule: 'The rule {rule} appears twice. Remove one.',
  keepsNothing: 'Proxmox keeps all backups if every count is 0. Enter a higher count, or keep-all=1.',
  invalidJob: 'Enter the ID of a backup job.',
  invalidNewJob: 'Enter 2 to 50 letters, digits, hyphens and underscores, starting with a letter.',
  invalidSchedule: 'Enter a schedule such as 02:30, sun 01:00 or mon..fri 21:00.',
  addProgress: 'Scheduling backups of',
  enableProgress: 'Enabling the backup job of',
  added: 'The backup job {job} includes the guest.',
  created: 'A job backs up the guest to {storage} on the schedule {schedule}.',
  enabled: 'The backup job {job} is enabled.',
});
