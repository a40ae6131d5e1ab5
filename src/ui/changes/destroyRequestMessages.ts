import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of a request to destroy a guest. The catalogs of the other actions have the same keys. */
export const destroyRequestMessages = defineMessages('destroyRequest', {
  name: 'Deletion',
  title: 'Deletion request {id}',
  command: 'Destroy {guest}',
  progress: 'Destroying {guest}',
  approveTitle: 'Approve Deletion of {guest}',
  rejectTitle: 'Reject Deletion of {guest}',
  requested: '{requester} requested the deletion of {guest}.',
  approvedNotification:
    'The deletion of {guest} was approved. The guest will be destroyed when the request is executed.',
  pendingExecution: 'The guest will not be destroyed until the request is executed.',
  blocked: 'Execution was blocked, so the guest has not been destroyed. The request remains approved.',
  notExecuted: 'The guest was not destroyed.',
  executing: 'Destroying',
  succeeded: 'Destroyed',
  succeededExplanation: 'The guest and its disks were deleted.',
  succeededWithWarnings: 'Destroyed with warnings',
  warningsExplanation: 'The guest was destroyed, but some of its data may remain.',
  partial: 'Partially destroyed',
  partialExplanation: 'The disks were deleted, but the guest is still listed.',
  outcomeUnknown: 'It is unknown whether the guest was destroyed.',
});
