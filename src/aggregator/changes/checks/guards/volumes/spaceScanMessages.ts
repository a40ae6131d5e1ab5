import { defineMessages } from '../../../../../base/messageCatalog.ts';

/** Errors and limits of the search for volumes to delete. */
export const spaceScanMessages = defineMessages('spaceScan', {
  storageUnknown:
    'Storage {storage} was not found on {place}. Check the names and the privileges of the token.',
  nodeRequired: 'Storage {storage} is local to each of {nodes}. Specify the node.',
  storageOffline: 'Storage {storage} is not available on an online node. Try again when it is.',
  notQuorate:
    'The use of volumes cannot be checked, because {cluster} does not report quorum. Try again when it does.',
  mayBeHidden:
    'Proxmox hides disks from a token without VM.Config.Disk, and backups from one without VM.Backup and Datastore.AllocateSpace. Run "{command}" as root to list them.',
  oldBackupsNeedPrivilege:
    'The token needs {privileges} to delete the backups of existing guests. "proxbox access" shows how to grant that.',
  backingUnchecked: 'A volume may be the backing file of a hidden disk. Grant VM.Config.Disk to check that.',
  snapshotOfGuest: '"{name}" of {guest}',
  recentSnapshots:
    '{count} {count:snapshot is|snapshots are} newer than {days} days and not offered: {snapshots}. Use Delete Snapshot if {count:it is|they are} no longer needed.',
  snapshotsUnread: 'The snapshots of {count} {count:guest|guests} were not checked.',
  deduplicated:
    'The backup server frees only the data that no other backup shares, at a garbage collection at least a day later.',
  thinningRefused:
    'The old backups of {vmids} are not listed, because the backup server refused the preview. Check there whether they belong to another user.',
  thinningUnread:
    'Old backups are not listed, because Proxmox could not preview the retention. Check that the storage holds backups. On a backup server, its user needs Datastore.Prune.',
  thin: 'Proxmox does not report how much space each volume occupies on this type of storage.',
});

/** Why a volume is not offered. The API reports each key as a code. */
export const keepReasons = defineMessages('keepReason', {
  protected: 'It is protected. Remove the protection in Proxmox first.',
  otherOwner:
    'It could not be confirmed as a backup of {guest}, and may belong to another guest with that VMID. Free Space shows whose it is.',
  newestUsable:
    '{guest} has no newer backup on this storage that is known to be usable. Back up the guest first.',
  newestTested:
    'It is the newest backup of {guest} on this storage that passed a test restore or a verification. Test or verify a newer one first.',
  guestProtected: '{guest} is protected. Disable its protection first.',
  guestLocked: '{guest} is locked ({lock}). Wait for the lock to be released.',
  pendingChanges:
    '{guest} has pending changes, which deleting the disk could apply. Apply or revert them first.',
  inSnapshot: 'Snapshot {snapshot} of {guest} uses it. Delete that snapshot first.',
  inUse: '{guest} uses it as {key}. Remove it from that guest first.',
  linkedClone: 'The linked clone {volume} depends on it. Move or delete that disk first.',
  storageUnlisted:
    'Disks on {storage} may depend on it. Check that {node} can list that storage, and that the token has VM.Config.Disk.',
  mayBeAlias:
    'It may be the same volume as {volume}, which {guest} uses. If it was created, written to or moved in the last hour, try again later. Otherwise, compare both paths on the node.',
  taskRunning: 'A task ({type}) that may use it is running on {node}. Wait for it to finish.',
  tasksHidden:
    'The tasks of {node} cannot be read, so its use is unknown. Check that the node responds, and that the token has Sys.Audit there.',
  guestsHidden: 'A guest that the token cannot see may use it. The token needs VM.Audit on all guests.',
  guestUnreadable: '{guest} cannot be read, and may use it. Try again when it can be read.',
  nodeOffline: '{node} is offline, and may need it. Try again when the node is online.',
  sharedStorage: 'The storage is shared, so another cluster may use it. If none does, delete it in Proxmox.',
  replicated:
    'Replication job {job} maintains it. To delete it, use Remove Replication in Proxbox, which first checks whether it has newer data than the guest.',
  mayBeNewest:
    'It may be the only or the newest copy of data of {guest}. Check its contents before you delete it in Proxmox.',
  notDeleted:
    'The task log has no deletion of VMID {vmid}. The guest may have been lost in a reinstallation, or belong to another cluster. Check its contents before you delete it in Proxmox.',
  originUnknown:
    'It may come from an earlier guest with VMID {vmid}, such as one that was lost in a reinstallation. Check its contents before you delete it in Proxmox.',
  adoptFirst:
    'It may come from an earlier guest with VMID {vmid}. If it belongs to the current one, "{command} --vmid {vmid}" makes it a detached disk.',
  unusualName:
    'Its name has a space or a special character, which the Proxmox API may not accept. Delete it on the node.',
  customName:
    'Its name was not chosen by Proxmox, so another program may use it. If none does, delete it in Proxmox.',
  recent:
    'It was created or changed in the last 24 hours, and may be part of unfinished work. Try again in a day.',
});

/** Why a backup is kept. The API reports each key as a code. */
export const backupKeepReasons = defineMessages('backupKeepReason', {
  notDeleted:
    'The task log has no deletion of VMID {vmid}. The guest may have been lost in a reinstallation, or belong to another cluster.',
  inUse: 'It is a backup of {guest}, which is in use.',
  inUseElsewhere: 'It is a backup of a guest of another cluster.',
  guestLost: 'It is a backup of the lost guest {guest}. Recover that guest, or mark it as not needed.',
});

/** What the requester and the approver accept when they delete a backup without proof that its guest was deleted. */
export const doubtMessages = defineMessages('backupDoubt', {
  foreignBackup:
    'The task log does not show that this cluster made the backups of {guest}. That guest may be lost, or in use on a host that is not monitored.',
  notDeleted:
    'The task log does not show that {guest} was deleted for good. That guest may be lost, or in use on a host that is not monitored.',
  vanished: '{guest} vanished without being deleted. These backups may be all that is left of it.',
  notNeeded: '{guest} was lost, not deleted. It was marked as not needed.',
});
