import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the Approvals view, its prompts and its notifications. */
export const approvalViewMessages = defineMessages('approvalView', {
  empty: 'Nothing is waiting',
  badge: '{count} {count:request is|requests are} waiting for your approval or for execution',
  serverUnavailable: '{connection} is unavailable',
  refreshView: 'Refresh the view.',
  groupMine: 'Needs my approval',
  groupOthers: 'Waiting for others',
  groupApproved: 'Approved',
  groupClosed: 'Closed (last 30 days)',

  approver: '{user}, approver',
  nonApprover: '{user} (cannot approve)',
  userOnServer: '{user} on {connection}',
  permissions: 'Permissions: {permissions}',
  noPermissions: 'No permissions were reported.',
  fourEyesEnforced: 'Two-person approval enforced',
  fourEyesEnforcedExplanation:
    'The server identifies users by their API keys and prevents them from approving their own requests.',
  fourEyesNotEnforced: 'Two-person approval not enforced',
  fourEyesNotEnforcedExplanation: 'This server does not check that the approver differs from the requester.',
  selfApprovalExplanation: 'Users can approve their own requests.',
  ownRequestsNeedApproval: 'Your own requests must be approved by another user.',
  approvalsNotSupported: 'Approvals not supported',
  approvalsNotSupportedExplanation:
    'This server does not store approval requests or verify the requester, so the extension cannot delete guests through it.',

  byUser: 'by {user}',
  requestedBy: 'requested by {user}',
  onCluster: 'cluster {cluster}',
  ago: '{age} ago',
  expiresIn: 'expires in {duration}',
  expiresNow: 'expires now',
  reason: 'Reason: {reason}',
  error: 'Error: {error}',

  review: 'Review',
  quotedReason: 'Reason: "{reason}".',
  needsYourApproval: 'The request needs your approval.',
  multipleNeedYourApproval: 'This request and {count} {count:other|others} need your approval.',
  yourRequestExpired:
    'Your request {id} for {guest} expired because it was not approved or executed in time.',
  yourRequestApproved: '{user} approved your request {id} for {guest}.',
  yourRequestSucceeded: '{user} executed your request {id} for {guest}, and it succeeded.',
  yourRequestFailed: '{user} executed your request {id} for {guest}, and it failed.',
  yourRequestOutcomeUnknown: '{user} executed your request {id} for {guest}, but the result is unknown.',
  yourRequestRejected: '{user} rejected your request {id} for {guest}: "{reason}".',

  typeVmidToApprove: 'Type the VMID to approve the request.',
  typeVmidToConfirm: 'Type the VMID to confirm.',
  typeNameToConfirm: "Type the guest's name to confirm.",
  vmidMismatch: "The text does not match the guest's VMID.",
  nameMismatch: "The text does not match the guest's name.",
  guestChanged:
    '{guest} has changed since the request was created ({keys}). Review the changes, reject the request and create a new one.',
  guestReplaced: '{guest} has been replaced by a different guest. {details}',
  guestDeleted: '{guest} no longer exists. Reject the request.',
  comparisonFailed: '{guest} could not be compared with the request: {reason}',
  noClusterResponse: 'The cluster did not respond.',

  rejectManyTitle: 'Reject {count} Requests',
  rejectPrompt:
    'Enter a reason (3 to 255 characters). It will be shown to {requesters} and recorded in the audit journal.',
  rejectedCount: '{count} {count:request|requests} rejected.',
  rejectedSome: '{rejected} of {count} requests rejected.',

  snapshotAgeUnknown: 'Time not checked',
  snapshotIncludesRam: '{age}, includes RAM',
  snapshotLoss: 'Data written since this snapshot will be lost.',

  selfApprovalRule: 'Self-approval',
  selfApprovalRuleDetail: 'Whether users can approve their own deletions, rollbacks and overwrites.',
  allowed: 'Allowed',
  notAllowed: 'Not allowed',
  ttlRule: 'Request expiration',
  ttlRuleDetail: 'A request expires if it is not approved or executed within this time.',
  days: '{count} {count:day|days}',
  invalidTtl: 'Enter a whole number of days from 1 to {max}.',
  plaintextRule: 'Warn about plaintext passwords',
  plaintextRuleDetail: 'Plans show a warning when cloud-init data contains a plaintext password.',
  on: 'On',
  off: 'Off',
  selfApprovalTitle: 'Allow Self-Approval on {connection}',
  selfApprovalPrompt:
    "A single user will be able to destroy or roll back any guest in this server's clusters. Type {connection} to continue.",
  connectionNameMismatch: 'The text does not match the connection name.',
  moreSettings: '{count} more {count:setting|settings} will change.',
});
