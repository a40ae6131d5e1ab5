import { defineFindings, informs } from '../../../../../contract/operate/findingCatalog.ts';

/** Texts of the read-only routes for the wizards that create and edit guests. */
export const guidedChangeMessages = defineFindings('guidedChange', {
  freeMemory: '{size} of memory will remain free',
  copiedTwice: informs(
    'Disks',
    'Will be copied twice',
    "The clone will be made on the template's node and then migrated, which copies its disks twice.",
  ),
  nodeUnreachable: 'The files on {node} cannot be listed because the node is not online.',
  storageUnavailable:
    'The files on {storage} cannot be listed because the storage is not available on {node}.',
});
