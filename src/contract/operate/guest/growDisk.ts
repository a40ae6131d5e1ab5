import { noEffects } from '../effects.ts';
import { declareGuestOperation } from './guestOperationDeclaration.ts';
import { guestOperationMessages } from './guestOperationMessages.ts';
import { moveDisk } from './moveDisk.ts';

/** Enlarges a disk, also while its guest is running. Proxmox also grows the file system of a container. */
export const growDisk = declareGuestOperation({
  title: 'Resize Disk',
  progressTitle: guestOperationMessages.growDiskProgress(),
  icon: 'arrow-both',
  command: 'proxbox.guest.growDisk',
  privileges: ['VM.Config.Disk'],
  menu: null,
  options: {
    disk: { ...moveDisk.options.disk, description: guestOperationMessages.diskToGrowOption() },
    // A relative size would grow the disk again if the call were repeated.
    size: {
      type: 'text',
      description: guestOperationMessages.newSizeOption(),
      hasServerChoices: true,
      validate: (size: string) =>
        /^[1-9]\d{0,5}$/.test(size) ? null : guestOperationMessages.invalidDiskSize(),
    },
  },
  singleGuestReason: guestOperationMessages.growDiskOneAtATime(),
  warning: guestOperationMessages.growDiskWarning(),
  confirmsWithNotes: true,
  successMessage: ({ disk, size }) => guestOperationMessages.diskGrown({ disk, size }),
  noOpMessage: ({ disk, size }) => guestOperationMessages.diskAlreadyHasSize({ disk, size }),
  effects: noEffects,
  call: {
    method: 'PUT',
    path: '{guest}/resize',
    parameters: ['disk', 'size'],
    buildParams: ({ disk, size }) => ({ disk, size: `${size}G` }),
    taskTypes: ['resize'],
  },
});
