import { defineMessages } from '../../../base/messageCatalog.ts';

/** Texts of the reads behind the guided flows. */
export const guidedChangeMessages = defineMessages('guidedChange', {
  freeMemory: '{size} of memory free afterward',
  nodeUnreachable: 'The files on {node} are not listed, because the node is not online.',
  storageUnavailable: 'The files on {storage} are not listed, because it is not available on {node}.',
});
