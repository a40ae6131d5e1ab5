import { defineMessages } from '../../base/messageCatalog.ts';

/** Reasons why I/O on a Ceph storage blocks or cannot be predicted. */
export const cephMessages = defineMessages('haCeph', {
  monitorsLoseQuorum:
    'The Ceph monitors will lose quorum ({left} of {total} left, {needed} needed), so all Ceph I/O will block.',
  monitorsHaveNoQuorum:
    'Ceph is not responding. Only {left} of its {total} monitors {left:is on an online node|are on online nodes} ({needed} required).',
  tooFewCopies:
    'Some data in Ceph pool {pool} will have only {left} of {size} copies ({needed} required), so I/O will block.',
  tooFewShards:
    'Some data in Ceph pool {pool} will have only {left} of {size} shards ({needed} required), so I/O will block.',
  probablyBlocks: 'I/O on Ceph pool {pool} will probably block, depending on which OSDs store its data.',
  mayBlock: 'I/O on Ceph pool {pool} may block, depending on which OSDs store its data.',
  tooFewCopiesNow: 'Ceph pool {pool} has too few running OSDs for its min_size of {needed}.',
  backfillUnfinished:
    'Ceph has not yet rebuilt the missing copies in pool {pool}, so I/O will block for some data.',
  recoveryUnfinished:
    'Ceph is still recovering pool {pool}. Stopping more OSDs is not safe until recovery has finished.',
  inactivePgs:
    '{count} Ceph placement {count:group is|groups are} inactive, which blocks I/O on pool {pool}.',
  poolFull: 'Ceph pool {pool} is full, which blocks all writes.',
  paused: 'The Ceph flag "pause" is set, which blocks all I/O.',
  noDownFlag:
    'The Ceph flag "nodown" is set, so I/O on pool {pool} will block until the stopped OSDs are back up.',
  filesystemDown: 'CephFS has no active metadata server.',
  noStandbyMetadataServer: 'CephFS will have no standby metadata server to take over.',

  unknownCheck:
    'The effect of Ceph health check {code} on I/O is unknown. Resolve or mute the check to get a prediction.',
  unexplainedHealth: 'Ceph is not reporting HEALTH_OK, and the reason is unknown.',
  external: 'Storage {storage} is on an external Ceph cluster, so its health status is not available.',
  notLoaded: 'The Ceph status has not been loaded yet.',
  notInstalled: 'Ceph is not set up on any online node, so its health is unknown. Proxmox reported: {error}',
  forbidden: 'The Ceph status is not visible because the credential lacks Sys.Audit on /.',
  failed: 'The Ceph status could not be loaded: {error}',
  noManager: 'Placement group states are not up to date because Ceph needs an active manager to report them.',
  pgsInTransition: 'Some Ceph placement groups are peering or have not reported their state.',
  storagesMissing: 'Cannot determine which Ceph pools storage {storage} uses.',
  poolsMissing: 'The Ceph pools have not been loaded.',
  poolMissing: 'Ceph does not list pool {pool}.',
  sizeMissing: 'The size or min_size of Ceph pool {pool} was not reported.',
  osdsMissing: 'The Ceph OSDs have not been loaded.',
  monitorsMissing: 'The Ceph monitors have not been loaded.',
  metadataServersMissing: 'The CephFS metadata servers have not been loaded.',
  crushMissing: 'The CRUSH map has not been loaded.',
  ruleNotSupported: 'The CRUSH rule "{rule}" of Ceph pool {pool} could not be interpreted.',
  hostsUnknown: 'Cannot determine which nodes some Ceph daemons are running on.',
  stretchMode: 'Ceph is in stretch mode and may lower the min_size of pool {pool} automatically.',
  requestFailed: 'The request failed: {error}',

  waitForCeph: 'Ceph cannot tolerate losing {node}. {reason}',
  effectUnknown: 'Cannot determine whether Ceph can tolerate losing {node}. {reason}',
});
