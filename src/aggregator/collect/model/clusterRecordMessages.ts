import { defineMessages } from '../../../base/messageCatalog.ts';

/** Texts in the records that are built from Proxmox responses. */
export const clusterRecordMessages = defineMessages('clusterRecord', {
  olderNode: 'the responding node runs an older Proxmox VE version that does not provide this list',
  noValidRows: 'the response has {count} malformed {count:row|rows} and no valid ones',
  emptyResponse: 'the response is empty',
  hiddenValue: 'set (hidden)',
});
