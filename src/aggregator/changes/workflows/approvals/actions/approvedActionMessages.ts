import { defineFindings, informs, outage, weakens } from '../../../../../contract/operate/findingCatalog.ts';

/** Blockers, side effects and results of deletions and rollbacks. */
export const approvedActionMessages = defineFindings('approvedAction', {
  deletion: 'deletion',
  rollback: 'rollback',
  notDeleted: 'The guest was not deleted.',
  forResuming: 'resuming the VM from its snapshot',
  notRolledBack: 'The guest was not rolled back.',
  privilegePurpose: 'the {action} of VMID {vmid}',
  resultUnknown: 'The result of the {action} of {guest} in {cluster} is unknown: {reason}.',
  checkBeforeRetry:
    'Check the guest, its disks and its tasks on {node} in Proxmox before you create a new request.',
  responseLost: 'no response was received ({error})',
  responseLostWithoutTask: 'No response was received ({error}), and no matching task was found in Proxmox.',
  guestNoLongerExists: 'The guest no longer exists.',
  guestStillListed: 'The cluster still lists the guest.',
  vmidReused: 'VMID {vmid} now appears to belong to another guest.',

  deleted: 'The guest was deleted.',
  deletedWithWarnings: 'The guest was deleted with {count} {count:warning|warnings}.',
  replicaRemains:
    'Replication job {job} was removed with the guest, but its replica remains on {target}. Delete those volumes in Proxmox, or a new guest with this VMID cannot be replicated there.',
  replicaKept: 'The replica {volume} may remain on {target}. {reason} Check the storage of that node.',
  replicaRiskChanged: '{risk} That was not so at the time of the request. Reject it and create a new one.',
  jobChanged: 'Replication job {job} has changed since the request. Reject it and create a new one.',
  interrupted: 'The aggregator was restarted during the execution.',
  replicaDeletion: 'replica deletion',
  replicaNotDeleted: 'The replica was not deleted.',
  jobNotMarked: 'job {job} exists and is not marked for removal',
  replicaDiverged:
    'The replica on {target} still has the data from before the restore, and HA could start it after a node failure. Remove replication job {job}, wait until it is gone, and create it again.',
  snapshotNotOnReplica:
    'The disks lack this snapshot, probably because a failover happened before it was replicated. The attempt can break replication job {job}. If it now fails, save any data that you need from {target}, remove the job, and create it again.',
  disksMayRemain: 'Some disks may remain. See the task log.',
  disksRemain:
    'Proxmox could not remove {disks}. See the task log, and remove the remaining disks on {node}.',
  deletedWithoutResponse: 'No response was received ({error}), but the guest no longer exists.',
  deletedWithError:
    'The guest was deleted, but the task failed. Proxmox reported: {error}. Check the task log for leftover resources.',
  deletionIncomplete: 'The deletion is still running or stopped partway.',
  configRemains:
    'Proxmox reported: {error}. The disks of {guest} were deleted, but its configuration remains on {node}. Remove the guest in Proxmox.',
  disksUnknown: 'The aggregator cannot determine which disks still exist.',
  allDisksDeleted:
    'Proxmox reported: {error}. All disks of {guest} on {node} were deleted ({deleted}), but its configuration remains. Remove the guest in Proxmox.',
  someDisksDeleted:
    'Proxmox reported: {error}. Some disks of {guest} on {node} were deleted ({deleted}). The others ({remaining}) and its configuration remain. Remove the guest in Proxmox.',

  dataLost: 'All data written to the disks since the snapshot will be lost.',
  runningWillRestart: outage(
    'Downtime',
    'Powered off without a shutdown, then started',
    'The running guest will be powered off without a clean shutdown, then started again.',
  ),
  runningWillResume: outage(
    'Downtime',
    'Powered off, then resumed from the snapshot',
    'The running guest will be powered off without a clean shutdown, then resumed from the memory state saved in the snapshot.',
  ),
  stoppedWillResume: weakens(
    'Power',
    'Will resume from the saved memory',
    'The guest is not running. It will resume from the memory state saved in the snapshot.',
  ),
  stoppedWillStayOff: informs('Power', 'Stays off', 'The guest is not running and will stay off.'),
  settingChanges: '{key} will change from {current} to {restored}.',
  settingRestored: '{key} will be set to {restored}.',
  networkRemoved: outage('Network', '{key} will be removed'),
  networkMoves: outage('Network', '{key} will move: {change}'),
  diskDetached: outage(
    'Disk',
    '{key} will be detached',
    '{key} ({current}) was added after the snapshot and will become an unused disk.',
  ),
  settingRemoved: '{key} ({current}) will be removed.',
  rolledBack: 'The guest was rolled back.',
  rollbackIncomplete: 'The rollback is still running or stopped partway.',
  partlyRolledBack:
    'Proxmox reported: {error}. {guest} is {status} and locked (rollback), and some of its disks may have been rolled back to {snapshot}. Unlock it in Proxmox and roll back again.',
  failedAfterRollback: 'The guest was rolled back, but a later step failed: {error}.',
  guestRunning: 'The guest is running.',
  guestStatus: 'The guest is {status}.',
  notRestarted: 'The guest was running before the rollback and is now {status}. Start it manually.',
  restartUnknown: 'The guest was running before the rollback, but its current state cannot be read: {error}.',
});
