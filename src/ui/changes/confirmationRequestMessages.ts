import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of a request to confirm that a guest is the same as before. */
export const confirmationRequestMessages = defineMessages('confirmationRequest', {
  name: 'Guest confirmation',
  title: 'Confirmation request {id}',
  command: 'Confirm {guest} as the Same Guest',
  progress: 'Confirming {guest}',
  approveTitle: 'Approve Confirmation of {guest}',
  rejectTitle: 'Reject Confirmation of {guest}',
  requested: '{requester} requested to confirm that {guest} is the same guest as before.',
  approvedNotification:
    'The request for {guest} was approved. The guest will be confirmed when it is executed.',
  pendingExecution: 'The guest will not be confirmed until the request is executed.',
  blocked: 'Execution was blocked, so the guest has not been confirmed. The request remains approved.',
  notExecuted: 'The guest was not confirmed.',
  executing: 'Confirming',
  succeeded: 'Confirmed',
  succeededExplanation: 'The earlier backups count for the guest.',
  succeededWithWarnings: 'Confirmed with warnings',
  warningsExplanation: 'The guest was confirmed, but there were warnings.',
  partial: 'Partly confirmed',
  partialExplanation: 'Only some of the earlier backups count for the guest.',
  outcomeUnknown: 'It is unknown whether the guest was confirmed.',
});
