import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts on how a storage outage affects guests. Unlike `cephMessages`, they are not loaded at activation. */
export const storageOutageMessages = defineMessages('storageOutage', {
  storageBlocks: 'It cannot start because I/O on storage {storage} will block. {reason}',
  storageUncertain: 'Cannot determine whether storage {storage} will accept I/O. {reason}',
  guestsFreeze: '{count} running {count:guest|guests} will freeze: {guests}.',
  guestsProbablyFreeze: '{count} running {count:guest|guests} will probably freeze: {guests}.',
  guestFreezeUnknown:
    'Cannot determine whether {count} running {count:guest|guests} will freeze, because {count:its configuration has|their configurations have} not been loaded.',
  hasErrors: 'Ceph is reporting errors. Fix them before you stop the Ceph daemons on {node}.',
});
