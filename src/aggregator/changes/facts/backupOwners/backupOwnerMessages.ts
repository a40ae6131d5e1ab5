import { defineMessages } from '../../../../base/messageCatalog.ts';

/** Why a backup does not count as that of a deleted guest. The API reports each key as a code. */
export const backupOwnerMessages = defineMessages('backupOwner', {
  foreignBackup:
    "The task log does not show that this cluster created it. It may be a lost guest's or another cluster's.",
  earlierGuest: 'It may belong to an earlier guest with VMID {vmid}, whose deletion is not in the task log.',
  backupUnreadable:
    'It or a later backup of its VMID cannot be read, so its guest is unknown. Check the storage, and that the token has VM.Backup.',
  guestNotDeleted: 'It may belong to {guest}, which was not deleted.',
  mayBeSameGuest:
    'It looks like a backup of {guest}, but nothing proves that this is the same guest. If it is, confirm that with "proxbox confirm-guest {vmid}".',
  otherCluster: 'Another monitored cluster made it, and has not deleted its guest.',
  ownerUnknown:
    'Its guest may have been restored elsewhere. If that is not the case, try again when all monitored guests can be read.',
});
