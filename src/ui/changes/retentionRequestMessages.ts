import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of a request that lets a backup job remove backups. `guest` is the job. */
export const retentionRequestMessages = defineMessages('retentionRequest', {
  name: 'Retention',
  title: 'Retention request {id}',
  command: 'Apply Retention of {guest}',
  progress: 'Changing the job {guest}',
  approveTitle: 'Approve Retention of {guest}',
  rejectTitle: 'Reject Retention of {guest}',
  requested: '{requester} requested a retention for the job {guest}.',
  approvedNotification: 'The request for {guest} was approved. The job will be changed when it is executed.',
  pendingExecution: 'The job will not be changed until the request is executed.',
  blocked: 'Execution was blocked, so the job has not been changed. The request remains approved.',
  notExecuted: 'The job was not changed.',
  executing: 'Changing',
  succeeded: 'Retention set',
  succeededExplanation: 'The job will apply the retention from its next run.',
  succeededWithWarnings: 'Retention set with warnings',
  warningsExplanation: 'The job was changed, but Proxmox reported warnings.',
  partial: 'Partly changed',
  partialExplanation: 'The job has only some of the requested settings.',
  outcomeUnknown: 'It is unknown whether the job was changed.',
});
