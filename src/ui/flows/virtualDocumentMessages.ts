import { defineMessages } from '../../base/messageCatalog.ts';

/** Titles and placeholder contents of the extension's read-only documents. */
export const virtualDocumentMessages = defineMessages('virtualDocument', {
  connectionDisabled: 'This connection is disabled. Enable it and open this document again.',
  requestComparisonTitle: 'Approval request {id}: at request time ↔ now',
  configNotReported: 'Proxmox did not return the configuration. Run the comparison again.',
  clusterUnavailable: 'This cluster is unavailable because its connection is disabled or was removed.',
  netboxNotCompared: 'NetBox has not been compared with Proxmox yet.',
  expired: 'This text is no longer available. Run the command again.',
});
