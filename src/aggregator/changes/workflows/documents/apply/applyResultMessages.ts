import { defineMessages } from '../../../../../base/messageCatalog.ts';

/** Rejections of an apply request, and the results of its changes. */
export const applyResultMessages = defineMessages('applyResult', {
  planUnknown: 'Plan {plan} for {cluster} was not found. Nothing was changed. Create a new plan.',
  planOwnedByOtherActor:
    'Plan {plan} for {cluster} was created by {actor}. Nothing was changed. Create your own plan.',
  planExpired: 'Plan {plan} for {cluster} expired {seconds}s ago. Nothing was changed. Create a new plan.',
  planMismatch: 'Plan {plan} was created for different changes. Nothing was changed. Create a new plan.',
  clusterChangedSincePlan:
    '{cluster} has changed since plan {plan} was created. Nothing was changed. Create a new plan.',
  guestChangedSincePlan:
    'The guest has changed since the plan was created. This step made no changes. Create a new plan.',
  blocked: 'Blocked.',
  keyRevoked: 'The key that {actor} used to start this run is no longer valid. This step made no changes.',

  created: 'Created.',
  createdWithWarnings: 'Created with {count} {count:warning|warnings}. See the task log.',
  createdWithoutSettings: 'The guest was created, but its settings were not applied.',
  replacedMeanwhile:
    '{guest} was deleted or overwritten during this change, so its remaining settings were not sent. Check its tasks, and plan again.',
  guestCreated: 'The guest was created.',
  creationFailed: 'Proxmox reported: {error}. No guest was created.',
  vmidTakenByOtherGuest: 'Proxmox reported: {error}. VMID {vmid} belongs to another guest ({name}).',
  unnamed: 'unnamed',
  leftoverGuest:
    'Proxmox reported: {error}. {guest} now exists on {node}. It may be incomplete or belong to another user. Check the guest and its tasks before you try again.',
  leftoverLockedGuest:
    'Proxmox reported: {error}. {guest} exists on {node}, but is incomplete and locked ({lock}). Remove it once its tasks have finished, then try again.',
  leftoverUnknown:
    'Proxmox reported: {error}. Cannot check whether {guest} was partially created: {readError}. Check {node} before you try again.',
  ownerUnreadable: 'Cannot verify that {guest} was created by this change: {error}.',
  nameMismatch: 'VMID {vmid} is named {actual} instead of {expected}, so another user may have created it.',
  stillLocked: '{guest} is still locked ({lock}).',

  changed: 'Changed {keys}.',
  pendingRestart: '{keys} will take effect the next time the guest starts.',
  pendingAfterError:
    'The change to {keys} is pending, and the next start may fail. Fix the cause, or revert the pending change.',
  mayBeDisconnected: 'The network device may be disconnected.',
  notChanged: 'Not changed: {keys}.',
  updateFailed: 'Proxmox reported: {error}. This step made no changes.',
  changeNotVisible:
    'Proxmox accepted the change to {keys}, but the configuration does not reflect it. Another user may have reverted it. Create a new plan.',
  diskResized: 'Resized {disk} to {size}.',
  diskResizedWithWarnings: 'Resized {disk} to {size}, with warnings. See the task log.',
  resizeFailed: 'Proxmox reported: {error}. {disk} was not resized.',

  resultUnknown: 'The result of this change is unknown.',
  cause: 'Cause: {reason}.',
  guestUnchanged: 'No change to the guest was detected within {seconds}s.',
  settingsUnchanged: 'No change to {keys} was detected within {seconds}s.',
  acceptedButUnreadable:
    'Proxmox accepted the change, but the aggregator could not determine whether it is active or pending.',
  diskSizeUnchanged: 'The size of {disk} has not changed.',
  diskSizeUnreadable: 'The size of {disk} could not be read afterward.',

  interrupted: 'The aggregator stopped while this change was in progress.',
  secretNotComparable: 'Cannot verify {keys} because the value may contain a secret.',
  interruptedNotApplied: 'The change to {keys} was not applied to {guest}. Create a new plan.',
  interruptedNotCreated: '{guest} was not created. Create a new plan.',
  guestUnreadable: 'Cannot read the state of {guest}.',
  creatorUnknown: '{guest} exists, but the task that created it cannot be identified.',
  existenceUnreadable: 'Cannot check whether {guest} exists: {error}.',
  changeNotRecorded: 'No details were recorded for this change.',
  stepNotStarted: 'The run was interrupted before this step started. Try again.',
  changeNotStarted: 'The run was interrupted before this change started. Create a new plan.',
  searchingUntil: 'Proxmox may still carry out the request, so the step waits until {time}.',
  recovering: 'The run was interrupted during this step. Checking the result.',
});
