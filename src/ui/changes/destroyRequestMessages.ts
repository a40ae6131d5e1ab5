import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of a request to destroy a guest. The catalogs of the other actions have the same keys. */
export const destroyRequestMessages = defineMessages('destroyRequest', {
  name: 'Deletion',
  title: 'Deletion request {id}',
  command: 'Delete {guest}',
  progress: 'Deleting {guest}',
  approveTitle: 'Approve Deletion of {guest}',
  rejectTitle: 'Reject Deletion of {guest}',
  requested: '{requester} requested the deletion of {guest}.',
  approvedNotification:
    'The deletion of {guest} was approved. The guest will be deleted when the request is executed.',
  pendingExecution: 'The guest will not be deleted until the request is executed.',
  blocked: 'Execution was blocked, so the guest has not been deleted. The request remains approved.',
  notExecuted: 'The guest was not deleted.',
  executing: 'Deleting',
  succeeded: 'Deleted',
  succeededExplanation: 'The guest and its disks were deleted.',
  succeededWithWarnings: 'Deleted with warnings',
  warningsExplanation: 'The guest was deleted, but some of its data may remain.',
  partial: 'Partially deleted',
  partialExplanation: 'The disks were deleted, but the guest is still listed.',
  outcomeUnknown: 'It is unknown whether the guest was deleted.',
});
