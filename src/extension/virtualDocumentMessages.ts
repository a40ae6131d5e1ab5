import { defineMessages } from '../base/messageCatalog.ts';

/** Titles and placeholder contents of the extension's read-only documents. */
export const virtualDocumentMessages = defineMessages('virtualDocument', {
  connectionDisabled: 'This connection is disabled. Enable it and open this document again.',
  requestComparisonTitle: 'Approval request {id}: at request time ↔ now',
  comparisonExpired: 'This comparison is no longer available. Run the comparison again.',
  planExpired: 'This plan is no longer available. Create a new plan, then run the comparison again.',
  invalidTask: 'This document does not refer to a valid task.',
  invalidSnapshot: 'This document does not refer to a valid snapshot.',
  configNotReported: 'Proxmox did not return the configuration. Run the comparison again.',
  clusterUnavailable: 'This cluster is unavailable because its connection is disabled or was removed.',
  netboxNotCompared: 'NetBox has not been compared with Proxmox yet.',
});
