import { defineMessages } from '../../base/messageCatalog.ts';

/** The impact of a request to overwrite a guest with a backup. */
export const restoreImpactMessages = defineMessages('restoreImpact', {
  target: 'The guest will be replaced with backup {backup}, created {time} ({age} ago).',
  targetUnknownAge: 'The guest will be replaced with backup {backup}.',
  otherGuest: 'The backup appears to be of a different guest that had the same VMID.',
  otherNamedGuest: 'The backup appears to be of a different guest that had the same VMID, named {name}.',
  loss: 'All changes of the last {age} and all snapshots will be lost.',
  lossUnknownAge: 'All changes since the backup and all snapshots will be lost.',
  deletesFirst: 'Proxmox deletes the disks first, so a failed restore leaves no usable guest.',
  notVerified:
    'The backup is not verified, and Proxmox deletes the disks before it reads the data. To test the backup, restore it to a new VMID first.',
});
