import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of a request that removes or repairs a replication job. */
export const replicaRequestMessages = defineMessages('replicaRequest', {
  name: 'Replica deletion',
  title: 'Replica deletion request {id}',
  command: 'Delete the Replica of {guest}',
  progress: 'Deleting the replica of {guest}',
  approveTitle: 'Approve Deleting the Replica of {guest}',
  rejectTitle: 'Reject Deleting the Replica of {guest}',
  requested: '{requester} requested the deletion of a replica of {guest}.',
  approvedNotification:
    'The request was approved. The replica of {guest} will be deleted when it is executed.',
  pendingExecution: 'The replica will not be deleted until the request is executed.',
  blocked: 'Execution was blocked, so the replica has not been deleted. The request remains approved.',
  notExecuted: 'The replica was not deleted.',
  executing: 'Deleting the replica',
  succeeded: 'Completed',
  succeededExplanation: 'The old replica was deleted.',
  succeededWithWarnings: 'Completed with warnings',
  warningsExplanation: 'The job was removed, but volumes of its replica may remain.',
  partial: 'Incomplete',
  partialExplanation: 'The guest may have no usable replica.',
  outcomeUnknown: 'It is unknown whether the replica was deleted.',
});
