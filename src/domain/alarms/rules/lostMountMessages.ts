import { defineMessages } from '../../../base/messageCatalog.ts';

/** Texts about a directory storage that has lost its mount. Lowercase entries follow a subject. */
export const lostMountMessages = defineMessages('lostMount', {
  storage: 'Storage {storage}',
  notMounted: 'is not mounted on {nodes}',
  impact: 'writes go to the system disk',
  explanation:
    'It was on a file system of {size}, and is now a directory on the system disk. Its earlier files are not visible until that file system is mounted again.',
  nextStep:
    'Mount its disk or share again. If all of its nodes mount it, set is_mountpoint on the storage, so that Proxmox stops using it while it is not mounted. Files that were written meanwhile stay on the system disk, hidden below the mount, so move them away first.',
  mount: 'Mount',
  hiddenBackups:
    'The backups of {count:this guest|these guests} are not visible, because {storage} is not mounted.',
  mountFirst: 'Mount {storage} again before you back up to it.',
});
