import { defineMessages } from '../../../../../base/messageCatalog.ts';

/** Why a guest is not deleted, rolled back or overwritten. */
export const guestDataMessages = defineMessages('guestData', {
  guestProtected: '{guest} in {cluster} is protected from removal. Disable its protection in Proxmox first.',
  guestNotStopped: '{guest} in {cluster} is {status}. Stop it first.',
  snapshotMissing: '{guest} in {cluster} has no snapshot {snapshot}. Choose another snapshot.',
  snapshotRecreated:
    'Snapshot {snapshot} of {guest} in {cluster} was recreated after this request was submitted. Reject this request and create a new one.',
  snapshotIncomplete:
    'Snapshot {snapshot} of {guest} in {cluster} is incomplete ({state}). Choose another snapshot.',
  snapshotNotLatest:
    '{disk} of {guest} in {cluster} is on {storage}, which can only roll back to the latest snapshot. Delete {newer} first, or choose the latest snapshot.',
  vmidMismatch: 'Backup {volume} does not belong to VMID {vmid}. Restore it to a new VMID instead.',
  guestTypeMismatch:
    'The backup and {guest} are of different types. A VM cannot be overwritten with a container, or vice versa. Restore the backup to a new VMID instead.',
  overwriteProtected:
    '{guest} is protected and cannot be overwritten. Disable its protection in Proxmox first.',
  guestIsTemplate:
    '{guest} is a template, and linked clones may depend on its disks. Restore the backup to a new VMID instead.',
  haWouldStart: 'HA would start {guest} during the restore. Set its HA state to stopped first.',
  haUnknown: 'HA may start {guest} during the restore. Try again when its HA state can be read.',
  diskShared:
    'Disk {disk} of {guest} is owned by or shared with another guest. Moving it would delete the original, so choose to keep the original.',
});
