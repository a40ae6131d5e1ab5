import { defineMessages } from '../../base/messageCatalog.ts';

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
  unknownDomain: 'unknown',
});
