import { defineMessages } from '../../base/messageCatalog.ts';

/** Errors from reading guest, storage and task details on demand. */
export const detailReadMessages = defineMessages('detailRead', {
  nodesUnknown: 'The nodes of this cluster have not been loaded yet.',
  guestNodeUnknown: "The guest's node is not known.",
  guestNotFound: 'VMID {vmid} was not found in {cluster}.',
  storageNodesOffline: 'All nodes with access to this storage are offline.',
  timedOut: 'no response within {seconds}s',
  malformedResponse: 'the response has an unexpected format',
});
