import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of a request to overwrite a guest with a backup. */
export const restoreRequestMessages = defineMessages('restoreRequest', {
  name: 'Restore',
  title: 'Restore request {id}',
  command: 'Overwrite {guest}',
  progress: 'Restoring {guest}',
  approveTitle: 'Approve Overwrite of {guest}',
  rejectTitle: 'Reject Overwrite of {guest}',
  requested: '{requester} requested approval to overwrite {guest} with a backup.',
  approvedNotification:
    'The restore of {guest} was approved. The guest will be overwritten when the request is executed.',
  pendingExecution: 'The guest will not be overwritten until the request is executed.',
  blocked: 'Execution was blocked, so the guest has not been overwritten. The request remains approved.',
  notExecuted: 'The guest was not overwritten.',
  executing: 'Restoring',
  succeeded: 'Restored',
  succeededExplanation: 'The guest was restored from the backup and left stopped.',
  succeededWithWarnings: 'Restored with warnings',
  warningsExplanation: 'The guest was restored from the backup, but the task reported warnings.',
  partial: 'Restore incomplete',
  partialExplanation:
    'The restore failed after Proxmox had begun to replace the guest. The guest is unusable.',
  outcomeUnknown: 'It is unknown whether the guest was overwritten.',
});

/** Texts that describe the impact of a request to overwrite a guest with a backup. */
export const restoreImpactMessages = defineMessages('restoreImpact', {
  target: 'The guest will be replaced with backup {backup}, created {time} ({age} ago).',
  targetUnknownAge: 'The guest will be replaced with backup {backup}.',
  otherGuest: 'The backup appears to be from a different guest that had the same VMID.',
  otherNamedGuest: 'The backup appears to be from a different guest ({name}) that had the same VMID.',
  loss: 'All snapshots and all changes made in the last {age} will be lost.',
  lossUnknownAge: 'All snapshots and all changes made since the backup will be lost.',
  deletesFirst: 'Proxmox deletes the disks first, so a failed restore leaves no usable guest.',
});
