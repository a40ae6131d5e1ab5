import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of rolling updates: wait reasons, preview blockers and step results. */

/** Why a rolling update may not take a node out of service. */
export const gateMessages = defineMessages('rollingGate', {
  clusterUnreadable: 'The state of the cluster is unknown. {error}',
  guestsUnreadable: 'The guests of {node} could not be listed.',
  alarmsUnknown: 'The alarms of the cluster have not been evaluated yet.',
  quorumUnknown: 'It is unknown whether the cluster has quorum. The API token needs Sys.Audit on /.',
  noQuorum: 'The cluster has no quorum.',
  nodeOffline: '{node} is offline.',
  nodeStateUnknown: 'It is unknown whether {node} is online.',
  nodeShuttingDown: '{node} is shutting down.',
  nodeInMaintenance: '{node} is in HA maintenance mode.',
  votesUnknown:
    'It is unknown whether the cluster will keep quorum without {node}, because its votes could not be read.',
  quorumWouldBeLost: 'The cluster will lose quorum without {node} ({votes} of {needed} required votes).',
  haDisarmed: 'HA is disarmed.',
  haMasterNotReady: 'HA has no active master.',
  lrmNotReady: 'The local resource manager of {node} is not ready. Its status is "{status}".',
  haBusy: 'HA is working on {sid}, which is in the state "{state}".',
  newAlarm: 'A new critical alarm was raised for {subject}: {summary}',
  taskRunning: 'A task of the type "{type}" is running on {node}.',
  packagesIncomplete:
    'The installation of {packages} on {node} has not finished. If it was interrupted, run "dpkg --configure -a" there.',

  cephUnknown: 'The health of Ceph is unknown. {error}',
  cephError: 'Ceph reports an error: {check}',
  cephWarning: 'Ceph reports a warning: {check}',
  cephDaemonsDown: 'Some Ceph daemons are not running: {check}',
  cephRecovering: '{count} Ceph placement {count:group is|groups are} not active and clean.',
  cephFlagSet: 'The Ceph flag "{flag}" is set, so Ceph would not recover from a reboot.',
});

/** The blockers and warnings of a preview, and the reasons for rejecting a request. */
export const previewMessages = defineMessages('rollingPreview', {
  singleNode:
    '{cluster} has only one node, so its guests cannot move elsewhere. Update the node in a terminal and reboot it instead.',
  twoNodes:
    '{cluster} has two nodes and will lose quorum when one of them reboots. Add a quorum device or a third node first.',
  alreadyActive:
    '{actor} has started a rolling update of {cluster} that has not ended. Wait for it to end, or cancel it.',
  nodeRepeated: '{node} is listed more than once. List each node once.',
  guestUndetermined: 'It cannot be determined where {guest} on {node} can go. {reason}',
  forRollingUpdate: 'a rolling update',

  existingAlarm: 'This critical alarm for {subject} is already active, and will not pause the run: {summary}',
  existingCephWarning: 'This Ceph warning is already active, and will not pause the run: {check}',
  foreignNoout: 'The Ceph flag "noout" is already set. The run will leave it set.',
  manualNoout:
    'The API token lacks Sys.Modify on /, so you will have to set and clear the Ceph flag "noout" in a terminal for each node.',
  externalCeph: 'Storage {storage} is on an external Ceph cluster, whose health the run cannot check.',
  nodeOff: '{node} is marked as intentionally off and will be skipped.',
  maintenanceNeeded:
    'You will have to enable and disable HA maintenance mode for {nodes} in a terminal. Otherwise, HA would move guests back before the reboot. To avoid these steps, set the HA shutdown policy to "migrate".',
  nothingPending: 'No updates are pending on {node}, according to the last refresh of its package lists.',
  kernelPinned: '{node} seems to have a pinned kernel, so a reboot will not activate the newest one.',

  previewExpired: 'The preview has expired or belongs to another cluster. Request a new preview.',
  blocked: 'The rolling update cannot start. {reasons}',
  consentRequired:
    'The rolling update must shut down the {count:guest|guests} {vmids}. Allow that, or move or stop {count:it|them} and request a new preview.',
  runUnknown: 'There is no rolling update {uuid}.',
  otherNodeInProgress:
    'A rolling update that {actor} started is working on {node}, so two nodes could be down at once. Pause or cancel the rolling update first.',
  runEnded: 'Rolling update {uuid} has already ended or is being canceled.',
  stepChanged: 'The rolling update is not waiting at the step "{step}" of {node}. Reload its state.',
  cannotSkip: 'The step "{step}" cannot be skipped. Complete it, or cancel the rolling update.',
  busy: 'The rolling update is changing too quickly to be controlled. Try again.',
});

/** What a rolling update is doing, why it has paused, and what it has left behind. */
export const rollingMessages = defineMessages('rolling', {
  vm: 'VM {vmid}',
  container: 'CT {vmid}',
  namedGuest: '{guest} ({name})',

  migrating: 'Migrating {guest} to {node}.',
  shuttingDown: 'Shutting down {guest}.',
  starting: 'Starting {guest}.',
  guestLocked: '{guest} is locked ({lock}).',
  haMoving: 'HA is moving {guest} away from {node}.',
  haReturning: 'HA is moving {guest} back to {node}.',
  rebooting: 'Waiting for {node} to reboot.',
  rebooted: '{node} has rebooted.',
  rebootNotNeeded: '{node} needs no reboot.',
  foreignNoout: 'The flag "noout" was not set by this run and stays set.',
  updated: 'No updates are pending on {node}.',
  updatedMain: 'No Proxmox updates are pending on {node}. Checking other packages requires Sys.Modify.',
  stillPending:
    '{count} {count:update is|updates are} still pending on {node}: {packages}. Run the command again, or skip this step.',
  updateUnverified: 'The packages of {node} could not be read. Confirm again, or skip this step. {error}',
  skippedByUser: '{actor} skipped this step.',

  installUpdates:
    'Install the updates on {node}, and confirm when the command has finished. Do not reboot the node.',
  enableMaintenance: 'Enable HA maintenance mode for {node}.',
  disableMaintenance: 'Disable HA maintenance mode for {node}.',
  setNoout: 'Set the Ceph flag "noout".',
  clearNoout: 'Clear the Ceph flag "noout".',
  rebootManually: 'Check that {node} is not already shutting down, then reboot it.',

  pausedByUser: '{actor} paused the run.',
  interrupted: 'The aggregator did not work on this run for more than {minutes} minutes.',
  keyRevoked: 'The API key of {actor} no longer allows this run. Resume it with another key.',
  writesDisabled: 'The run cannot change the cluster. {reason}',
  operationFailed: 'An operation on {subject} did not succeed. {error}',
  flagFailed: 'The Ceph flag "noout" could not be changed. {error}',
  nooutCleared: 'The Ceph flag "noout" was cleared outside this run. Resuming sets it again.',
  shutdownNotAllowed:
    '{guest} cannot leave {node}, and the preview did not include shutting it down. Move it or shut it down, then resume. {reason}',
  restartNotPreviewed:
    'Migrating {guest} restarts it, which the preview did not include. Resume to allow that.',
  newRisk:
    'Migrating {guest} to {node} has a risk that the preview did not show. Resume to accept it. {reason}',
  cannotReturn: '{guest} cannot return to {node}. Fix the cause and resume, or skip this step. {reason}',
  nodeDidNotReturn:
    '{node} has not returned within {minutes} minutes of its reboot. Check its console. The run will not continue without it.',
  rebootUnconfirmed:
    '{node} has not rebooted within {minutes} minutes of the request. The run does not repeat the request. Check the node, then resume.',
  internalError: 'The run has paused because of an internal error. See the log of the aggregator.',

  updateSkipped: 'The update of {node} was skipped, so updates may still be pending.',
  oldKernel:
    '{node} runs kernel {running} although {newest} is installed. Check whether the kernel is pinned.',

  nooutLeft: 'The Ceph flag "noout" is still set.',
  nooutMayBeLeft: 'The Ceph flag "noout" may still be set.',
  maintenanceLeft: '{node} is still in HA maintenance mode.',
  maintenanceMayBeLeft: '{node} may still be in HA maintenance mode.',
  nodeDown: '{node} has not completed its reboot.',
  guestMoved: '{guest} is on {current} instead of {node}.',
  guestMayHaveMoved: '{guest} may not be back on {node}.',
  guestStopped: '{guest} on {node} is not running.',
  guestMayBeStopped: '{guest} on {node} may not be running.',
});
