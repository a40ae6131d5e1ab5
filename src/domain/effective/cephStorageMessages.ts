import { defineMessages } from '../../base/messageCatalog.ts';

/** States of a storage whose Ceph cluster has a problem. */
export const cephStorageMessages = defineMessages('cephStorage', {
  blocked: 'Ceph I/O blocked',
  degraded: 'Ceph degraded',
  recovering: 'Ceph recovering',
  warning: 'Ceph warning',
  error: 'Ceph error',
});
