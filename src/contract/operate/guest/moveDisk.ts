import { guestOperationMessages } from './guestOperationMessages.ts';
import { declareGuestOperation } from './guestVerb.ts';

/** Moves a disk to another storage on the same node. VMs keep running during the move. */
export const moveDisk = declareGuestOperation({
  title: 'Move Disk',
  doing: guestOperationMessages.moveDiskProgress(),
  icon: 'move',
  command: 'proxbox.guest.moveDisk',
  privileges: ['VM.Config.Disk'],
  menu: '3_upkeep@4',
  takes: {
    disk: {
      type: 'text',
      means: guestOperationMessages.diskOption(),
      isListed: true,
      isClearAlone: true,
      fault: (key) => (/^[a-z]{2,10}\d{0,3}$/.test(key) ? null : guestOperationMessages.invalidDiskName()),
    },
    storage: { type: 'text', means: guestOperationMessages.diskStorageOption(), isListed: true },
    keep_original: {
      type: 'flag',
      means: guestOperationMessages.keepOriginalOption(),
      isOptional: true,
    },
  },
  oneAtATime: guestOperationMessages.moveDiskOneAtATime(),
  stops: null,
  done: ({ disk, storage }) => guestOperationMessages.diskMoved({ disk, storage }),
  already: ({ disk, storage }) => guestOperationMessages.diskAlreadyOnStorage({ disk, storage }),
  call: {
    path: { qemu: '{guest}/move_disk', lxc: '{guest}/move_volume' },
    parameters: ['disk', 'volume', 'storage', 'delete'],
    with: ({ disk, storage, keep_original: keepsOriginal }, { kind }) => ({
      [kind === 'lxc' ? 'volume' : 'disk']: disk,
      storage,
      ...(keepsOriginal === true ? {} : { delete: 1 }),
    }),
    tasks: ['qmmove', 'move_volume'],
  },
  isCancellable: true,
  // Only containers are locked during the copy.
  lock: 'disk',
});
