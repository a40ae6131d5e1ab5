import { defineMessages } from '../../../base/messageCatalog.ts';

/** Texts of the reads behind the guided flows. */
export const guidedChangeMessages = defineMessages('guidedChange', {
  freeMemory: '{size} of memory will remain free',
  nodeUnreachable: 'The files on {node} cannot be listed because the node is not online.',
  storageUnavailable:
    'The files on {storage} cannot be listed because the storage is not available on {node}.',
});
