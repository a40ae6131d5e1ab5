import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts that describe the impact of a request to overwrite a guest with a backup. */
export const restoreImpactMessages = defineMessages('restoreImpact', {
  target: 'The guest will be replaced with backup {backup}, created {time} ({age} ago).',
  targetUnknownAge: 'The guest will be replaced with backup {backup}.',
  otherGuest: 'The backup appears to be from a different guest that had the same VMID.',
  otherNamedGuest: 'The backup appears to be from a different guest ({name}) that had the same VMID.',
  loss: 'All snapshots and all changes made in the last {age} will be lost.',
  lossUnknownAge: 'All snapshots and all changes made since the backup will be lost.',
  deletesFirst: 'Proxmox deletes the disks first, so a failed restore leaves no usable guest.',
  notVerified:
    'The backup has not been verified, and Proxmox deletes the existing disks before it reads the backup. To test the backup, restore it to a new VMID first.',
});
