import { defineMessages } from '../../../base/messageCatalog.ts';

/** Prompts and results of the commands that create, approve, reject and execute approval requests. */
export const approvalCommandMessages = defineMessages('approvalCommand', {
  guestOnCluster: '{guest} on {cluster}',
  rollbackUnsupported: '{name} does not support rollbacks. Update the aggregator or roll back in Proxmox.',
  snapshotsNotReported: 'The snapshots of {guest} could not be read. Try again.',
  noSnapshots: '{guest} has no snapshots to roll back to.',
  selectSnapshot: 'Select a snapshot of {guest} to roll back to',
  rollbackTitle: 'Request Rollback of {guest} to {snapshot}',
  rejectReasonLength: 'Enter 3 to 255 characters.',

  selectRequest: 'Select a request',
  noRequests: 'There are no pending approvals.',
  noneToApprove: 'There are no requests that you can approve.',
  noneToReject: 'There are no requests that you can reject.',
  noneToExecute: 'There are no requests that you can execute.',
  cannotApprove: 'You cannot approve the request for {guest}. {reason}',
  cannotReject: 'You cannot reject the request for {guest}. {reason}',
  cannotExecute: 'You cannot execute the request for {guest}. {reason}',
  permissionUnknown: 'The aggregator did not report whether you have permission.',
  approveOneAtATime: 'Requests must be approved one at a time. Select a single request.',
  executeOneAtATime: 'Requests must be executed one at a time. Select a single request.',
  targetUnknown:
    'No action was taken because the aggregator did not report which guest this request applies to.',

  notExecuted:
    'The request for {guest} was not executed. {reason} The request is still approved, so you can try again.',
  resultUnknown:
    'The result for {guest} is unknown because the connection was disabled. Enable the connection and check the request.',
  reasonPrompt:
    'Enter a reason for the approver and the audit journal. Nothing changes until the request is approved.',
  requested: 'The request for {guest} is awaiting approval.',
  deleteOperation: 'Delete Guest',
  rollbackOperation: 'Roll Back',
  replicaQuestion: 'Also delete the replicas of {guest}?',
  replicaDetail: 'The guest is replicated to {nodes}. A kept replica takes up space until you delete it.',
  deleteReplicas: 'Delete Replicas',
  keepReplicas: 'Keep Replicas',
  deleteTitle: 'Request Deletion of {guest}',
  alreadyRequested: '{guest} already has an open request. Complete or reject that request first.',
  checking: 'Checking what will be lost',
  notShutDown: 'The request was withdrawn because the guest was not shut down. {reason}',
  changedSinceConfirmation:
    'Nothing was done because {guest} changed while you were confirming. Run the command again.',
  withdrawn: 'Withdrawn by its requester',
  guestUnknown: 'Proxmox did not report the node and type of this guest. Refresh the view.',
});
