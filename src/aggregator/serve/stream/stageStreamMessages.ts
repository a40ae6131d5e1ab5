import { defineMessages } from '../../../base/messageCatalog.ts';

/** Summaries of a sync stage, shown in the job log of the NetBox plugin. */
export const stageStreamMessages = defineMessages('stageStream', {
  counts: '{created} created, {updated} updated, {deleted} deleted',
  rejected: '{count} rejected by NetBox',
  skippedClusters: '{count} {count:cluster|clusters} skipped',
  allRejected: 'NetBox rejected all changes in stage {stage}: {errors}',
});
