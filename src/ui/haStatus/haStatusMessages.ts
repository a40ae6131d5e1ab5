import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the HA status page. */
export const haStatusMessages = defineMessages('haStatus', {
  tab: 'HA status',
  clusterTab: 'HA status: {cluster}',
  titleAllClusters: 'HA status of all clusters',
  title: 'HA status of {cluster}',
  titleUnknownCluster: 'HA status (cluster not loaded)',
  show: 'Show',
  timeline: 'Timeline',

  mode: 'Mode',
  modeExplanation: "The mode reported by the cluster's nodes.",
  connection: 'Connection',
  dataSource: 'Data source',
  version: 'Proxmox VE {version}',
  versionExplanation: 'The version installed on the nodes.',
  versionNotReported: 'The Proxmox VE version was not reported.',

  votesCalculated:
    'Calculated from the cluster configuration and membership, because Proxmox does not report votes.',
  reportedByNode: 'Reported by {node}',
  quorate: 'Quorate',
  noQuorum: 'No quorum',

  failureTolerance: 'Failure tolerance',
  calculatingExplanation: 'The prediction is being calculated.',
  toleranceUnknown: 'Unknown',
  toleranceStale: 'No prediction is available because the data is stale.',

  scheduling: 'Scheduling',
  schedulerBasic: 'By number of HA resources',
  schedulerStatic: 'By static load',
  schedulerDynamic: 'By dynamic load',

  groups: 'Groups',
  notSupported: 'Not supported',
  lastKnownCount: '{count} (last known)',
  droppedCount: '{count} could not be parsed',

  alarmCounts: '{count} {count:alarm|alarms} ({counts})',
  alarmsUnknown: 'Unknown',
  noAlarms: 'None',
  noAlarmsExplanation: 'No nodes, HA resources, rules or guests need attention.',
});
