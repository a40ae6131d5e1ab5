import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of an approval request whose action this version does not recognize. */
export const unknownRequestMessages = defineMessages('unknownRequest', {
  name: 'Unknown action',
  title: 'Request {id}',
  command: 'Execute Request for {guest}',
  progress: 'Executing the request for {guest}',
  approveTitle: 'Approve Request for {guest}',
  rejectTitle: 'Reject Request for {guest}',
  requested: '{requester} requested a change to {guest}.',
  approvedNotification:
    'The request for {guest} was approved. The guest will be changed when the request is executed.',
  pendingExecution: 'The guest will not be changed until the request is executed.',
  blocked: 'Execution was blocked, so the guest has not been changed. The request remains approved.',
  notExecuted: 'The guest was not changed.',
  executing: 'Executing',
  succeeded: 'Executed',
  succeededExplanation: 'This version of Proxbox does not recognize the requested action.',
  succeededWithWarnings: 'Executed with warnings',
  warningsExplanation:
    'The action completed with warnings. This version of Proxbox does not recognize the action.',
  partial: 'Partially executed',
  partialExplanation:
    'The action was only partially completed. This version of Proxbox does not recognize the action.',
  outcomeUnknown: 'It is unknown whether the guest was changed.',
});
