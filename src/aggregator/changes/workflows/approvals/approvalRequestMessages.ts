import { defineFindings, unchecked, uncheckedDetail } from '../../../../contract/operate/findingCatalog.ts';

/** Rejections and history notes of approval requests. */
export const approvalRequestMessages = defineFindings('approvalRequest', {
  notAllowed: 'Not allowed.',
  invalidState: 'The request is not in the required state.',
  notApproved: 'The request has not been approved.',
  cannotDecide: 'Approving or rejecting requests requires the approver role.',
  cannotExecute: 'Executing this request requires the operator or approver role.',
  requesterUnknown:
    'The NetBox user who requested this deletion is unknown, so the approver could be the same person. Reject this request and request the deletion with your own key. To identify future requesters, allow the NetBox token to view branches, apply jobs, deletion requests and users.',
  ownRequest:
    'You created this request, so another person must approve it. They need single sign-on, or a key from "proxbox-aggregator keys create" on the server.',
  selfApprovalHint:
    'If you work alone, an administrator can allow self-approval on the Access page, or with "proxbox self-approval on".',
  personRequired:
    'This aggregator does not accept approvals from API keys. Sign in through single sign-on to approve the request.',
  approvedWithKey:
    'This request was approved with an API key, which this aggregator no longer accepts. Reject it and create a new request.',
  requesterKeyShared:
    '{person} could be both requester and approver, because a key counts as the person who issued or rotated it. For a second person, run "proxbox-aggregator keys rotate" on the server for the requester\'s key, reject this request and create it again.',
  approverKeyShared:
    '{person} could be both requester and approver, because a key counts as the person who issued or rotated it. For a second person, run "proxbox-aggregator keys rotate" on the server for the approver\'s key, and approve with the new secret.',
  notPending: 'Only a pending request can be approved. The state of this request is "{state}".',
  notRejectable: 'This request can no longer be rejected. Its state is "{state}".',
  notExecutable: 'Only an approved request can be executed. The state of this request is "{state}".',
  approverMissing: 'No approver is recorded for this request.',
  selfApprovalRevoked:
    'This request was approved by its requester, but self-approval is no longer allowed. Reject it, and create a new one for a second person to approve.',

  notCreated: 'No request was created.',
  guestMissing: 'VMID {vmid} does not exist in {cluster}.',
  guestMismatch:
    '{guest} in {cluster} is {actualKind} on {actualNode}, not {kind} on {node}. Correct the type or the node.',
  alreadyRequested:
    '{guest} in {cluster} already has an open {action} request ({id}). Execute or reject it first.',
  otherRequestOpen: '{guest} in {cluster} already has an open request. Execute or reject it first.',
  requestUnknown: 'Request {id} does not exist.',
  concurrentChange: 'Request {id} was modified by another operation. Its state is now "{state}".',
  targetMismatch: 'Request {id} is for the {expected}, not the {actual}. Nothing was changed.',
  deletionTarget: 'deletion of {guest} on {node}',
  rollbackTarget: 'rollback of {guest} on {node} to snapshot {snapshot}',
  restoreTarget: 'restore of {guest} on {node} from {backup}',
  restoreTargetWithoutBackup: 'restore of {guest} on {node}',
  replicaTarget: '{action} for {guest} on {node}',
  rollbackTargetWithoutSnapshot: 'rollback of {guest} on {node}',
  deletionTargetWithSnapshot: 'deletion of {guest} on {node} (snapshot {snapshot})',
  expiredBeforeApproval: 'Request {id} expired before it was approved.',
  expiredBeforeExecution: 'Request {id} was approved, but expired before it was executed.',
  approvalWindow:
    'An approval lasts two minutes here, because the token cannot see the tasks of other users. Get a new approval, then execute the request within that time.',
  copyAlreadyDeleted: 'The test copy was deleted in Proxmox.',
  rejectedOnExpiry: 'Expired requests are rejected automatically.',
  createNewRequest: 'Create a new request.',
  rejectRequest: 'Reject this request.',
  changedSinceRequest:
    '{guest} in {cluster} has changed since the request was created ({keys}). The request was not approved. Review the differences, reject this request and create a new one.',
  changedSinceApproval: '{guest} in {cluster} has changed since the request was approved.',
  newSnapshots: 'The approval does not cover these snapshots: {names}.',
  startedSinceApproval: 'The guest was started on {names} after the approval.',
  activityUnreadable:
    'Cannot read the snapshots and starts of {guest} in {cluster}: {error}. No action was taken. Resolve this problem and try again.',
  startsOnOfflineNode:
    'the guest may have run on {node}, which is offline. A new request does not depend on that node',
  tooManyTasks: '{node} lists too many tasks since the approval, so a new request is required',
  tasksHidden: 'the API token needs Sys.Audit on /nodes/{node} to see all tasks',
  approvalTooOld: 'the approval is older than two minutes, so a new approval is required',
  clockUnreadable: '{node} did not report its time',
  reviewAndRecreate: 'Review the differences, reject this request and create a new one.',

  guestUnreadable:
    'Cannot read the state of {guest} in {cluster}: {error}. No action was taken. Try again when the guest is reachable.',
  significantDifferences:
    'These settings have changed since the request was created: {keys}. This request can only be rejected. Create a new request for the guest in its current state.',
  minorDifferences:
    'These settings have changed since the request was created: {keys}. Review the differences before you decide.',
  guestMoved: '{guest} in {cluster} moved from {from} to {to}.',
  guestMovedNote: 'The guest moved from {from} to {to}.',
  reviewAgain: 'Review the request again.',
  vmidReused: 'VMID {vmid} in {cluster} now belongs to another guest.',
  guestRestored: '{guest} in {cluster} was rolled back or restored after the request was created.',
  tagMissing:
    '{guest} in {cluster} no longer has the tag that this request added. It was recreated or restored, or the tag was removed.',
  tagRemoved: 'The tag that this request added was removed.',
  quorumUnconfirmed: 'Cannot confirm that {cluster} has quorum. Try again when it reports quorum.',
  guestLocked: '{guest} in {cluster} is locked ({lock}). Wait for the lock to be released.',
  haEffectUnknown: uncheckedDetail('HA', 'Not checked', 'The effect on HA is unknown.'),

  executionExpired: 'Execution did not start within {minutes} minutes. Execute the request again.',
  executorKeyRevoked: '{actor} started executing this request but no longer has the required permission.',
  otherUserCanExecute: 'Another user can execute the request.',
  resumedAfterRestart: 'Resumed after the aggregator restarted.',
  stoppedBeforeSending:
    'The aggregator stopped before it sent the request to Proxmox. The request remains approved.',
  auditLogUnavailable: 'Request {id} was not executed because the audit journal could not be written.',
  rejectedByProxmox: 'Proxmox rejected the request: {error}.',
  executionFailed:
    'The {action} of {guest} in {cluster} failed. Proxmox reported: {error}. The request remains approved.',

  choiceRequiredByRollback: 'is required by an open rollback request',
  approvalVoid:
    'The approval by {actor} is void, because that access was revoked or replaced. Nothing was changed. Request {id} needs a new approval.',
  approverRefused:
    'The approval by {actor} is void, because the identity provider has ended their session and they have not signed in again. Nothing was changed. Request {id} needs a new approval.',
  otherEffectsUnknown: unchecked('Other effects', 'Not checked', 'The other side effects could not be read.'),
  notApprovedNow: 'The request was not approved.',
});
