import { guestVerb } from './guestVerb.ts';

/** A disk goes to another storage of the same node. Virtual machines keep running meanwhile. */
export const moveDisk = guestVerb({
  title: 'Move Disk',
  doing: 'Moving a disk of',
  icon: 'move',
  command: 'proxbox.guest.moveDisk',
  privileges: ['VM.Config.Disk'],
  menu: '3_upkeep@4',
  takes: {
    disk: {
      type: 'text',
      means: 'Disk that moves.',
      isListed: true,
      isClearAlone: true,
      fault: (key) => (/^[a-z]{2,10}\d{0,3}$/.test(key) ? null : 'Name a disk of the guest, such as scsi0.'),
    },
    storage: { type: 'text', means: 'Storage that it moves to.', isListed: true },
    keep_original: {
      type: 'flag',
      means:
        'Leaves the original to the guest as an unused disk. Without it the original is deleted once the copy is complete.',
      isOptional: true,
    },
  },
  oneAtATime: 'each has its own disks.',
  stops: null,
  done: ({ disk, storage }) => `Disk ${disk} moved to ${storage}.`,
  already: ({ disk, storage }) => `Disk ${disk} is on ${storage} already.`,
  call: {
    path: { qemu: '{guest}/move_disk', lxc: '{guest}/move_volume' },
    parameters: ['disk', 'volume', 'storage', 'delete'],
    with: ({ disk, storage, keep_original: isKept }, { kind }) => ({
      [kind === 'lxc' ? 'volume' : 'disk']: disk,
      storage,
      ...(isKept === true ? {} : { delete: 1 }),
    }),
    tasks: ['qmmove', 'move_volume'],
  },
  isCancellable: true,
  // Of a container, while it is copied.
  lock: 'disk',
});
