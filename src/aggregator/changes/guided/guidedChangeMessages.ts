import { defineMessages } from '../../../base/messageCatalog.ts';

/** Texts of the read-only routes for the wizards that create and edit guests. */
export const guidedChangeMessages = defineMessages('guidedChange', {
  freeMemory: '{size} of memory free afterward',
  nodeUnreachable: 'The files on {node} are not listed, because the node is not online.',
  storageUnavailable: 'The files on {storage} are not listed, because it is not available on {node}.',
});
