import { defineMessages } from '../../../../base/messageCatalog.ts';
import {
  defineFindings,
  informs,
  later,
  outage,
  unchecked,
  uncheckedDetail,
  weakens,
} from '../../../../contract/operate/findingCatalog.ts';

/** Texts of rolling updates: wait reasons, preview blockers and step results. */

/** Why a rolling update may not take a node out of service. */
export const gateMessages = defineMessages('rollingGate', {
  clusterUnreadable: 'The state of the cluster is unknown. {error}',
  guestsUnreadable: 'The guests on {node} could not be listed.',
  alarmsUnknown: "The cluster's alarms have not been evaluated yet.",
  quorumUnknown: 'Cannot determine whether the cluster has quorum. The API token needs Sys.Audit on /.',
  noQuorum: 'The cluster has no quorum.',
  nodeOffline: '{node} is offline.',
  nodeStateUnknown: 'Cannot determine whether {node} is online.',
  nodeShuttingDown: '{node} is shutting down.',
  nodeInMaintenance: '{node} is in HA maintenance mode.',
  votesUnknown:
    'Cannot determine whether the cluster will keep quorum without {node}, because the vote counts could not be read.',
  quorumWouldBeLost: 'The cluster will lose quorum without {node} ({votes} of {needed} required votes).',
  haDisarmed: 'HA is disarmed.',
  haMasterNotReady: 'HA has no active master.',
  lrmNotReady: 'The local resource manager on {node} is not ready. Its status is "{status}".',
  lrmSilent: 'HA has not reported from {node} yet.',
  haBusy: 'HA is still processing {guest} (state: {state}).',
  newAlarm: 'A critical alarm is active for {subject}: {summary}',
  taskRunning: 'A task of type "{type}" is running on {node}.',
  packagesIncomplete:
    'The installation of {packages} on {node} has not finished. If it was interrupted, run "dpkg --configure -a" on the node.',
  systemDiskFull:
    'The system disk of {node} has only {free} free, and {required} is required. Free up space, for example with "apt clean" and "apt autoremove".',

  cephUnknown: 'The health of Ceph is unknown. {error}',
  cephError: 'Ceph reports an error: {check}',
  cephErrorToAccept:
    'Ceph reports an error: {check}. If it does not affect I/O, resume the run to accept it.',
  cephWarning: 'Ceph reports a warning: {check}',
  cephDaemonsDown: 'Some Ceph daemons are not running: {check}',
  cephRecovering: '{count} Ceph placement {count:group is|groups are} not active and clean.',
  cephFlagSet: 'The Ceph flag "{flag}" is set, which would prevent Ceph from recovering after a reboot.',
});

/** The blockers and warnings of a preview, and the reasons for rejecting a request. */
export const previewMessages = defineFindings('rollingPreview', {
  whileMoved: 'While {node} is out of service: {consequence}',
  whileSeveralMoved:
    'While {node} is out of service: {consequence} This also affects {count} other {count:guest|guests}.',
  singleNode:
    '{cluster} has only one node, so its guests cannot be migrated. Update and reboot the node manually instead.',
  twoNodes:
    '{cluster} has two nodes and will lose quorum when one of them reboots. Add a quorum device or a third node first.',
  quorumDeviceDisconnected:
    'The quorum device of {cluster} is not connected, so the cluster will lose quorum when a node reboots. Reconnect the device first.',
  activeUnderOldName:
    'Rolling update {uuid} of the same nodes is unfinished under the name {cluster}, which is no longer configured. Cancel it, or restore that name.',
  alreadyActive:
    'A rolling update of {cluster}, started by {actor}, is already in progress. Wait for it to finish, or cancel it.',
  nodeRepeated: '{node} is listed more than once. List each node once.',
  bootRefused: '{node} cannot be rebooted. {reason}',
  guestRefused: 'The update cannot safely move or restart {guest}. {reason}',
  guestCannotRestart: '{reason} The update would stop it to reboot {node}.',
  guestTargetUnknown: 'Cannot determine a target node for {guest} on {node}. {reason}',
  forRollingUpdate: 'a rolling update',

  existingAlarm: weakens(
    'Active alarm',
    '{summary}',
    'This critical alarm for {subject} is already active and will not pause the run: {summary}',
  ),
  existingCephWarning: weakens(
    'Ceph warning',
    '{check}',
    'This Ceph warning is already active and will not pause the run: {check}',
  ),
  unknownCephError: weakens(
    'Ceph error',
    '{check}',
    'The run will pause before its first change until you accept this unrecognized Ceph error: {check}',
  ),
  nooutSetExternally: informs(
    'Ceph',
    '"noout" stays set',
    'The Ceph flag "noout" is already set. The run will leave it set.',
  ),
  manualNoout: later(
    'Manual step',
    'Set and clear "noout"',
    'The API token lacks Sys.Modify on /, so you will have to set the Ceph flag "noout" in a terminal before the first node, and clear it after the last.',
  ),
  externalCeph: unchecked(
    'External Ceph',
    '{storage} not checked',
    'Storage {storage} is on an external Ceph cluster, so its health cannot be checked.',
  ),
  nodeOff: informs('Skipped', '{node}', '{node} is marked as intentionally off and will be skipped.'),
  maintenanceNeeded: later(
    'Manual step',
    'Maintenance mode for {nodes}',
    'You will have to enable and disable HA maintenance mode for {nodes} in a terminal. Otherwise, HA would move guests back before the reboot. To avoid these steps, set the HA shutdown policy to "migrate".',
  ),
  maintenanceForRebalancing: later(
    'Manual step',
    'Maintenance mode for {nodes}',
    'You will have to enable and disable HA maintenance mode for {nodes} in a terminal. Otherwise, automatic rebalancing would move guests onto the drained node.',
  ),
  maintenanceForFailover: later(
    'Manual step',
    'Maintenance mode for {nodes}',
    'You will have to enable and disable HA maintenance mode for {nodes} in a terminal. Otherwise, the shutdown policy "failover" would assign stopped guests to other nodes during the boot.',
  ),
  maintenanceForUpdate: later(
    'Manual step',
    'Maintenance mode for {nodes}',
    'You will have to enable and disable HA maintenance mode for {nodes} in a terminal. Otherwise, HA would keep guests on the node during the update.',
  ),
  guestsStayAway: '{reason} Run a rolling update instead of a reboot.',
  stoppedBeforeUpdate: outage(
    'Downtime',
    '{count} {count:guest is|guests are} down for the whole update of {node}',
    '{guests} will be down for the whole update of {node}, because HA would keep trying to move {count:it|them} in maintenance mode.',
  ),
  refreshFailed: uncheckedDetail(
    'Updates',
    'Not checked recently on {node}',
    'The last package list refresh on {node} failed, so updates may be missing. Check its repositories, and the output of "apt update".',
  ),
  refreshOld: uncheckedDetail(
    'Updates',
    'Not checked recently on {node}',
    'Proxmox last refreshed the package lists on {node} {days} days ago, so updates may be missing. Check the output of "apt update".',
  ),
  refreshUnknown: uncheckedDetail(
    'Updates',
    'Not checked recently on {node}',
    'No package list refresh was found for {node}, so updates may be missing. Check the output of "apt update".',
  ),
  systemDiskUnknown: unchecked(
    'System disk',
    'Free space not checked on {node}',
    'The free space on the system disk of {node} is unknown. Check it before you install the updates.',
  ),
  noProxmoxUpdates: informs(
    'Updates',
    'None from Proxmox on {node}',
    'No Proxmox updates are pending on {node}. It is included because checking its other packages requires Sys.Modify before Proxmox VE 9.2.31.',
  ),
  nothingPending: informs(
    'Updates',
    'None on {node}',
    'No updates are pending on {node} as of its last package list refresh.',
  ),
  kernelPinned: informs(
    'Kernel',
    'Pinned on {node}',
    '{node} appears to have a pinned kernel, so a reboot will not activate the newest one.',
  ),

  previewExpired: 'The preview has expired or belongs to another cluster. Request a new preview.',
  blocked: 'The rolling update cannot start. {reasons}',
  consentRequired:
    'The rolling update must shut down {count:VMID|VMIDs} {vmids}. Allow the shutdown, or migrate or stop {count:it|them} and request a new preview.',
  runUnknown: 'Rolling update {uuid} was not found.',
  runEnded: 'Rolling update {uuid} has already ended or is being canceled.',
  executorActive:
    'Another process is performing the manual steps of this run. If it has stopped, try again in {seconds} seconds.',
  stepClaimed:
    'Another process has already started step "{step}" on {node}. Check that its command has ended before you resume the run.',
  stepChanged:
    'The rolling update is not waiting at step "{step}" on {node}. Refresh to see its current state.',
  cannotSkip: 'The step "{step}" cannot be skipped. Complete it, or cancel the rolling update.',
  busy: 'The request conflicted with another change to the rolling update. Try again.',
});

/** What a rolling update is doing, why it has paused, and what it has left behind. */
export const rollingMessages = defineMessages('rolling', {
  migrating: 'Migrating {guest} to {node}.',
  shuttingDown: 'Shutting down {guest}.',
  starting: 'Starting {guest}.',
  guestLocked: '{guest} is locked ({lock}).',
  haMoving: 'HA is moving {guest} away from {node}.',
  haReturning: 'HA is moving {guest} back to {node}.',
  rebooting: 'Waiting for {node} to reboot.',
  rebooted: '{node} has rebooted.',
  rebootNotNeeded: '{node} does not need a reboot.',
  nooutSetExternally: 'The "noout" flag was not set by this run, so it will not be cleared.',
  updated: 'No updates are pending on {node}.',
  updatedProxmoxOnly:
    'No Proxmox updates are pending on {node}. Checking other packages requires Sys.Modify before Proxmox VE 9.2.31.',
  stillPending:
    '{count} {count:update is|updates are} still pending on {node}: {packages}. Run the command again, or skip this step.',
  updateUnverified:
    'The package status of {node} could not be checked. Confirm again, or skip this step. {error}',
  skippedByUser: '{actor} skipped this step.',

  installUpdates:
    'Install the updates on {node}, and confirm when the command has finished. Do not reboot the node.',
  maintenanceRefused: 'The maintenance mode of {node} cannot be changed yet. {reason}',
  enableMaintenance: 'Enable HA maintenance mode for {node}.',
  disableMaintenance: 'Disable HA maintenance mode for {node}.',
  enablingMaintenance: 'Enabling HA maintenance mode for {node}, and waiting while HA moves its guests.',
  disablingMaintenance: 'Disabling HA maintenance mode for {node}.',
  setNoout: 'Set the Ceph flag "noout".',
  clearNoout: 'Clear the Ceph flag "noout".',
  rebootManually: 'Check that {node} is not already shutting down, then reboot it.',

  pausedByUser: '{actor} paused the run.',
  interrupted: 'The run was interrupted for more than {minutes} minutes.',
  storeRestored:
    'The store was restored from a backup. The run may have continued or been canceled since then.',
  keyRevoked:
    '{actor} is no longer authorized for this run. Resume the run with another key or as another user.',
  writesDisabled: 'The run cannot make changes to the cluster. {reason}',
  operationFailed: 'An operation on {subject} did not complete successfully. {error}',
  flagFailed: 'The Ceph flag "noout" could not be changed. {error}',
  nooutCleared: 'The Ceph flag "noout" was cleared outside this run. It will be set again when you resume.',
  shutdownNotAllowed:
    '{guest} cannot be migrated off {node}, and shutting it down was not part of the preview. Move or shut down the guest, then resume. {reason}',
  restartNotPreviewed:
    'Migrating {guest} requires a restart, which was not shown in the preview. Resume to allow the restart.',
  bootStartNotPreviewed:
    '{guests} {count:is|are} stopped and may start when {node} boots, which was not shown in the preview. Resume to allow that, or turn off "Start at boot" first.',
  newRisk:
    'Migrating {guest} to {node} involves a risk that was not shown in the preview. Resume to accept the risk. {reason}',
  cannotReturn:
    '{guest} cannot be migrated back to {node}. Fix the cause and resume, or skip this step. {reason}',
  nodeDidNotReturn:
    '{node} did not come back online within {minutes} minutes of rebooting. Check its console. The run will not continue until the node is back.',
  rebootUnconfirmed:
    '{node} did not reboot within {minutes} minutes. The reboot request will not be sent again. Check the node, then resume.',
  internalError: "The run was paused because of an internal error. See the aggregator's log.",

  updateSkipped: 'The update of {node} was skipped, so updates may still be pending.',
  oldKernel:
    '{node} is running kernel {running}, but {newest} is installed. Check whether the kernel is pinned.',

  nooutStillSet: 'The Ceph flag "noout" is still set.',
  nooutMayBeSet: 'The Ceph flag "noout" may still be set.',
  stillInMaintenance: '{node} is still in HA maintenance mode.',
  mayBeInMaintenance: '{node} may still be in HA maintenance mode.',
  nodeDown: '{node} has not completed its reboot.',
  guestMoved: '{guest} is on {current} instead of {node}.',
  guestMayHaveMoved: '{guest} might not have been migrated back to {node}.',
  guestStopped: '{guest} on {node} is not running.',
  guestStateChanged: '{guest} on {node} was {before} before the run, and is now {status}.',
  guestRemoved: 'VMID {vmid} was on {node} before the run, and no longer exists.',
  guestsUnchecked:
    'The cluster could not be read, so its guests were not compared with the start of the run.',
  nodeGuestsUnchecked: 'The state of the guests on {node} could not be read.',
  cephDaemonsOutdated:
    'Ceph {installed} is installed on {node}, but these daemons still run {running}: {daemons}. Restart them as the Ceph upgrade guide describes.',
  cephVersionsUnchecked: 'Cannot determine whether the Ceph daemons on {node} run the installed version.',
  userMayBeStopped: '{guest} was shut down with the server of its storage, and may still be stopped.',
  guestMayBeStopped: '{guest} on {node} might not be running.',
});
