import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the What If page for lost data. */
export const dataLossPageMessages = defineMessages('dataLossPage', {
  tab: 'What If: Data Loss',
  title: 'What if {subject} is lost?',
  selectCluster: 'Select the cluster that loses data',
  clusterMissing: 'This cluster is not connected.',
  nodeSubject: 'node {node}',
  lastSeen: 'The cluster was last read at {time}.',
  clusterSubject: 'cluster {cluster}',
  storageSubject: 'storage {storage}',
  serverSubject: 'backup server {server}',
  failed: 'The prediction could not be loaded.',
  alsoLost: 'Lost with it',
  affected: 'Affected guests',
  outcome: 'Outcome',
  source: 'Restore from',
  changesLost: 'Changes lost',
  backupTime: 'Backup of {time}',
  limits: 'Limits of this prediction',
});
