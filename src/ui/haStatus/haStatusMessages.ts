import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the HA tab. */
export const haStatusMessages = defineMessages('haStatus', {
  highAvailability: 'High availability',
  mode: 'Mode',
  modeExplanation: "The mode reported by the cluster's nodes.",
  connection: 'Proxbox connection',
  dataSource: 'Data source',
  versionLabel: 'Version',
  version: 'Proxmox VE {version}',
  versionExplanation: 'The Proxmox VE version installed on the nodes.',
  versionNotReported: 'The Proxmox VE version was not reported.',

  votesCalculated:
    'Proxmox does not report votes, so they are calculated from the cluster configuration and membership.',
  reportedByNode: 'Reported by {node}',
  quorate: 'Quorate',
  noQuorum: 'No quorum',

  failureTolerance: 'Guest failover',
  calculatingExplanation: 'The prediction is being calculated.',
  toleranceUnknown: 'Not checked',
  toleranceNeedsQuorum: 'No prediction is available until the connected node reports quorum.',
  toleranceStale: 'No prediction is available because the data is stale.',

  scheduling: 'Scheduling',
  schedulerBasic: 'By number of HA resources',
  schedulerStatic: 'By static load',
  schedulerDynamic: 'By dynamic load',

  groups: 'Groups',
  notSupported: 'Not supported',
  totalWithStates: '{total} ({states})',
  lastKnownCount: '{count} (last known)',
  droppedCount: '{count} could not be parsed',
  notSetUp: 'HA does not manage any guest yet. To set it up, select guests and choose Add to HA under More.',
  selectGuests: 'Select Guests',
});

/** Texts of the Ceph status cards. */
export const cephCardMessages = defineMessages('cephCard', {
  ceph: 'Ceph',
  monitors: 'Monitors',
  monitorCounts: '{count} of {total} in quorum',
  osds: 'OSDs',
  osdCounts: '{up} of {total} up, {in} in',
  downOsds: 'OSDs down',
  osdsOnNode: '{osds} on {node}',
  pgs: 'Placement groups',
  pgCounts: '{active} of {total} active, {degraded} degraded',
  flags: 'Flags',
  pool: 'Pool {name}',
  replicatedPool: '{size} {size:copy|copies}, {minSize} needed (failure domain: {domain})',
  erasurePool: '{size} erasure-coded shards, {minSize} needed (failure domain: {domain})',
  unknownDomain: 'not checked',
});
