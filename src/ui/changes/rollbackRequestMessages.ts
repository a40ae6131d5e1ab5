import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of a request to roll a guest back to a snapshot. */
export const rollbackRequestMessages = defineMessages('rollbackRequest', {
  name: 'Rollback',
  title: 'Rollback request {id}',
  command: 'Roll Back {guest}',
  progress: 'Rolling back {guest}',
  approveTitle: 'Approve Rollback of {guest}',
  rejectTitle: 'Reject Rollback of {guest}',
  requested: '{requester} requested a rollback of {guest}.',
  approvedNotification:
    'The rollback of {guest} was approved. The guest will be rolled back when the request is executed.',
  pendingExecution: 'The guest will not be rolled back until the request is executed.',
  blocked: 'Execution was blocked, so the guest has not been rolled back. The request remains approved.',
  notExecuted: 'The guest was not rolled back.',
  executing: 'Rolling back',
  succeeded: 'Rolled back',
  succeededExplanation: 'The guest was rolled back to the snapshot.',
  succeededWithWarnings: 'Rolled back with warnings',
  warningsExplanation: 'The guest was rolled back to the snapshot, but a later step failed.',
  partial: 'Partially rolled back',
  partialExplanation: 'The guest is stopped and locked. Only some of its disks were rolled back.',
  outcomeUnknown: 'It is unknown whether the guest was rolled back.',
});
