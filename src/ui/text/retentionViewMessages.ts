import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts about what a retention keeps. */
export const retentionViewMessages = defineMessages('retentionView', {
  retention: 'Retention',
  proposed: 'As shown in the plan',
  hint: 'Backups to keep of each guest, such as keep-daily=7,keep-weekly=4. Enter keep-all=1 to keep all.',
  heading: 'Retention of {job}',
  nextRun: 'Existing backups after the next run',
  stay: 'Kept',
  go: 'Removed',
  oldest: 'Oldest kept',
  onNode: '{guest} on {node}',
  loss: 'With {retention}, the next run will permanently remove {removed} of {count} existing {count:backup|backups}. Later runs will remove more, except protected ones.',
  otherJobsLoss:
    'This also removes the backups that the {count:job|jobs} {jobs} made of the same guests, regardless of {count:its|their} own retention.',
  noLoss: 'No existing backup is affected.',
  needsApproval: 'This change can remove existing backups, so it needs an approved request.',
  noProposal: 'No retention is proposed.',
  noRootProposal:
    'The guests already have backups on that storage, so a retention needs an approved request.',
  earlierGuest: 'Former {guest}',
  typeJob: "Type the job's ID to confirm.",
  jobMismatch: "The text does not match the job's ID.",
  checkJob: 'Check the job in Proxmox before you create a new request.',
  enable: 'Also enable the job',
  thin: 'Thin out old backups…',
  thinDetail: 'Choose how many backups of each guest to keep.',
  thinPrompt:
    'Enter the backups to keep of each guest, such as keep-daily=7,keep-weekly=4. The next step shows how many will be deleted.',
  selectThinned: 'Select the guests whose older backups to delete',
  thinned: '{guest} will keep {kept} {kept:backup|backups}, and lose {removed}.',
  nothingToThin: 'No backup is offered for deletion with this retention.',
  partOfThinning: 'A request can have at most {max} backups. Repeat this for the others.',
  deleteBackup: 'Delete Backup',
  deleteLink: 'Delete…',
  backupGone: 'The backup is no longer listed. Refresh the page.',
});
