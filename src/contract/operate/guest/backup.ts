import { guestVerb } from './guestVerb.ts';

export const backup = guestVerb({
  title: 'Back Up Now',
  doing: 'Backing up',
  icon: 'archive',
  command: 'proxbox.guest.backup',
  privileges: ['VM.Backup'],
  menu: '3_upkeep@1',
  hasButton: true,
  takes: {
    storage: { type: 'text', means: 'Storage that the backup goes to.', isListed: true, isClearAlone: true },
    mode: {
      type: 'word',
      of: ['snapshot', 'suspend', 'stop'],
      means:
        'How a running guest is backed up. Default `snapshot`: it keeps running, except that a container on a storage without snapshots is frozen briefly.',
      isOptional: true,
    },
    protected: {
      type: 'flag',
      means: 'Protects the backup from pruning. It does not count toward the backup limit of the storage.',
      isOptional: true,
    },
  },
  isForTemplates: true,
  stops: null,
  done: ({ storage }) => `Backed up to ${storage}.`,
  call: {
    path: '{node}/vzdump',
    parameters: ['vmid', 'storage', 'mode', 'remove', 'protected'],
    // Without `remove=0`, Proxmox prunes the guest's older backups by the retention of the storage.
    with: ({ storage, mode = 'snapshot', protected: isProtected }, { vmid }) => ({
      ...{ vmid, storage, mode, remove: 0 },
      ...(isProtected === true ? { protected: 1 } : {}),
    }),
    tasks: ['vzdump'],
  },
  isCancellable: true,
  lock: 'backup',
});
