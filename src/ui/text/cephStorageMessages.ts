import { defineMessages } from '../../base/messageCatalog.ts';

/** States of a storage whose Ceph cluster has a problem. */
export const cephStorageMessages = defineMessages('cephStorage', {
  condition: 'Ceph {condition}',
  warning: 'Ceph warning',
  error: 'Ceph error',
});
