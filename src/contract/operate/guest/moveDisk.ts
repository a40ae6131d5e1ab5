import { declareGuestOperation } from './guestOperationDeclaration.ts';
import { guestOperationMessages } from './guestOperationMessages.ts';

/** Moves a disk to another storage on the same node. VMs keep running during the move. */
export const moveDisk = declareGuestOperation({
  title: 'Move Disk',
  progressTitle: guestOperationMessages.moveDiskProgress(),
  icon: 'move',
  command: 'proxbox.guest.moveDisk',
  preview: 'placement',
  privileges: ['VM.Config.Disk'],
  menu: 'manage@4',
  options: {
    disk: {
      type: 'text',
      description: guestOperationMessages.diskOption(),
      hasServerChoices: true,
      autoSelectsOnlyChoice: true,
      validate: (key) => (/^[a-z]{2,10}\d{0,3}$/.test(key) ? null : guestOperationMessages.invalidDiskName()),
    },
    storage: {
      type: 'text',
      description: guestOperationMessages.diskStorageOption(),
      hasServerChoices: true,
    },
    keep_original: {
      type: 'flag',
      description: guestOperationMessages.keepOriginalOption(),
      isOptional: true,
    },
  },
  singleGuestReason: guestOperationMessages.moveDiskOneAtATime(),
  successMessage: ({ disk, storage }) => guestOperationMessages.diskMoved({ disk, storage }),
  noOpMessage: ({ disk, storage }) => guestOperationMessages.diskAlreadyOnStorage({ disk, storage }),
  effects: ({ disk, keep_original }) => (keep_original ? [] : [{ kind: 'removeDisk', disk: String(disk) }]),
  call: {
    path: { qemu: '{guest}/move_disk', lxc: '{guest}/move_volume' },
    parameters: ['disk', 'volume', 'storage', 'delete'],
    buildParams: ({ disk, storage, keep_original: keepsOriginal }, { kind }) => ({
      [kind === 'lxc' ? 'volume' : 'disk']: disk,
      storage,
      ...(keepsOriginal === true ? {} : { delete: 1 }),
    }),
    taskTypes: ['qmmove', 'move_volume'],
  },
  isCancellable: true,
  // Only containers are locked during the copy.
  lock: 'disk',
});
