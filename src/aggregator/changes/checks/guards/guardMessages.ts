import {
  defineFindings,
  informs,
  outage,
  risky,
  unchecked,
} from '../../../../contract/operate/findingCatalog.ts';

/** The refusals of starting or recovering a guest, of disturbing other work, and of unchecked changes. */
export const guardMessages = defineFindings('guard', {
  privilegeOnPath: '{privilege} on {path}',
  checkNeeds: 'For that check, the API token needs {privileges}.',
  acceptRisks:
    'To accept {count:this risk|these risks}, add --accept-risk {kinds} to the command, or "accept_risks": {list} to the API call.',
  risksAccepted: 'This risk was accepted: {risks}',
  retryRead: 'Try again when Proxmox returns that list.',
  guestListMalformed: 'The list of guests has a row that could not be read.',
  startsAtBoot: '{guest} may start when {node} boots. Turn off its Start at boot first.',
  confirmBootOff:
    'That setting cannot be read while the node is off. If it is off, use "proxbox wake-node" with --copies-stay-off, or wake the node in Proxmox.',
  bootGuestHidden: '{guest} has a second copy since a recovery, and was not checked for Start at boot.',
  poolJobsHidden:
    'The backup jobs of the pool {pool} were not checked, and may prune the backups of this guest.',
  haGuestsHidden: 'HA may migrate guests that the API token cannot see. Their replicas were not checked.',
  replicaHidden: 'The replica on {target} was not checked for data that {guest} lacks.',
  activityHidden:
    'Starts by other users, the requested HA state and the health of ZFS pools are not checked.',
  running: '{guest} is running on {cluster}. Shut it down first.',
  haStarts:
    'HA is going to start {guest} on {cluster}, which needs quorum. If the start fails, remove that guest from HA first.',
  isolated: 'The node of {guest} has left {cluster}, but is still running. Power that node off first.',
  secondCopy: 'This guest has two copies since a recovery, and only one may run.',
  addressTaken: risky(
    'address_conflict',
    outage(
      'Address conflict',
      '{guest} already uses {address}',
      '{guest} would also run with the address {address} on {bridge}, so both guests would lose connections. Change one of the addresses, or stop that guest first.',
    ),
  ),
  otherCluster: 'another cluster',
  copyUnreadable:
    '{guest} on {cluster} could not be read. Check that the API token has VM.Audit on it, and try again.',
  replacementOffline:
    '{guest} on {cluster} cannot be reached, and may still run. Shut it down when it responds, and turn off its Start at boot. If it stays off, start this guest in Proxmox.',
  replacementLastSeenOff: unchecked(
    'Second copy',
    'Not checked, but last seen off',
    'Its copy, {guest} on {cluster}, cannot be reached. It was off when last seen. Make sure that it still is.',
  ),
  replacementStartsAtBoot: '{guest} on {cluster} has Start at boot. Turn that off first.',
  sourceLostMeanwhile:
    'The original of this guest can no longer be checked. Repeat the recovery, and confirm that it is off.',
  lostNodeUndecided: 'The cluster does not report quorum, so {node} may still be running its guests.',
  regainQuorum: 'Restore quorum, and try again.',
  lostNodeIsMember: '{node} is not reported as offline.',
  checkGuestsOnNode:
    'If {node} has booted again, start the guest as usual. If it was never off, reboot it first, because a moved guest may still run there.',
  neverOff:
    'A recovery moved this guest away from {node}, which has not been off since, and may still run it.',
  rebootFormerNode: 'Two copies would destroy its disks. Reboot or power off {node} first.',
  lostNodeResponds: '{node} has left the cluster, but still responds, so its guests may be running.',
  powerOffLostNode: 'Two copies of a guest would destroy its disks. Power off {node}, and try again.',

  otherGuest: '{volume} is the backup of another guest with this VMID. Choose another one.',
  noData: '{volume} contains none of the disks. Choose it explicitly to restore only the settings.',
  replicaMayBeNewer:
    'The replica on {node} may have data that no backup has. "zfs list -t snapshot -o name,creation" there shows its time. To use it, keep the guest\'s node off, run "{command}" as root once that cluster has quorum, and start the guest. To restore it anyway, choose a backup.',
  disksSurvive:
    'The remaining nodes have newer data of this guest than its backup. To use that, keep its node off, run "{command}" as root, and start the guest. To restore it anyway, choose a backup.',
  copyIsNewer:
    'Its copy from an earlier recovery has newer data. Back that up, and recover from its cluster. To discard that data, choose a backup.',
  copyUnknown: unchecked(
    'Earlier copy',
    'Not checked',
    'The copy from an earlier recovery cannot be checked. Make sure that it is off too. If it has newer backups, recover from its cluster instead.',
  ),
  copyExists: informs(
    'Copy',
    'Already exists as {guest}',
    'The target already has this guest as {guest}. To put back its settings, continue with the existing copy.',
  ),
  copyElsewhere: informs(
    'Copy',
    'Runs on another cluster',
    'A copy of this guest is already running on another cluster.',
  ),
  stoppedCopy:
    '{guest} on the target is a copy of this guest, and may be outdated. Choose whether to continue with the existing copy, or to restore the backup beside it.',
  copyStartsAtBoot: 'Another copy of this guest has Start at boot. Turn that off first.',
  lookalikeUnreadable:
    'A guest that may be a copy of this one could not be read. Plan again, or choose not to start this one.',
  storageUnread:
    '{storage} could not be searched for its disks, which would be newer than the backup. Plan again when it responds, or choose a backup and another VMID.',

  otherNodeUpdating:
    'A rolling update started by {actor} is in progress on {node}, so two nodes could be down at once.',
  pauseUpdate: 'Pause or cancel the rolling update first.',
  snapshotNeeded: 'Snapshot {snapshot} is required by rollback request {id} from {requester}.',
  closeRequest: 'Execute or reject that request first.',
  awaitRollback: 'Wait for the rollback to finish.',
});
