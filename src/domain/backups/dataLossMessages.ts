import { defineMessages } from '../../base/messageCatalog.ts';

/** The prediction for a lost storage, backup server or cluster. */
export const dataLossMessages = defineMessages('dataLoss', {
  lost: 'Lost',
  partlyRestorable: 'Partly restorable',
  needsKey: 'Needs a saved key',
  unknown: 'Not checked',
  unprotected: 'No backup left',
  restorable: 'Restorable',
  protected: 'Backup remains',

  lostHeadline: '{count} {count:guest|guests} cannot be restored.',
  partlyRestorableHeadline: '{count} {count:guest|guests} can be restored only in part, without {disks}.',
  disksOfGuest: '{disks} of {guest}',
  replica: 'Replica on {node}',
  needsKeyHeadline: '{count} {count:guest|guests} can be restored only with a saved encryption key.',
  unknownHeadline: 'The result is unknown for {count} {count:guest|guests}.',
  lostAnywayHeadline: 'In any case, no backup contains {disks}.',
  unprotectedHeadline: '{count} {count:guest keeps|guests keep} running, but without a backup.',
  restorableHeadline: '{count} {count:guest|guests} can be restored, with up to {age} of changes lost.',
  protectedHeadline:
    '{count} {count:guest keeps|guests keep} running and {count:has|have} a backup elsewhere.',
  includesTemplates: 'This includes {count} {count:template|templates}.',
  notAffected: 'No guest has a disk or a backup there.',
  incomplete: 'Not all guests are known, so more may be affected.',

  sameHost: '{names} {count:is|are} on the same hardware and {count:is|are} lost too.',
  maybeSameHost:
    '{names} may be on the same hardware. Declare where {count:it is|they are} in the location settings.',
  backupsLost: 'The backups on {names} are on the lost hardware.',
  systemLost: 'The operating system of {names} is on the lost hardware, and must be installed again.',
  configurationLost:
    'The operating system of {names} is on the lost hardware, and with it the configuration of every guest.',
  node: 'node {node}',
  hostIs: 'The server {host} is {names} of this cluster.',
  hostMayBe:
    'The server {host} may be {names} of this cluster. Declare where it is in the location settings.',
  keyOnlyHere:
    'No other monitored cluster has the encryption key of {storage}. Keep a copy of /etc/pve/priv/storage/{storage}.enc outside this cluster.',

  noBackup: 'It has no usable backup.',
  noBackupElsewhere: 'It has no usable backup outside the lost hardware.',
  allCopiesLost: 'All of its usable backups are on the lost hardware.',
  unusableCopy: 'The backups on {place} are not usable.',
  uncheckedStorages: 'The backups on {storages} were not checked.',
  disksUnknown: 'The storages of its disks are not known.',
  needsKeyNote: 'The backup on {place} needs an encryption key that no remaining cluster has.',
  disksNotSaved: 'The data on {disks} is lost, because the source of the restore does not contain it.',
  sourceLacks: 'The source of the restore does not contain {disks}.',
  otherSource: 'The copy on {place} may hold that data.',
  disksMayBeLost: 'It is not known whether the lost hardware holds {disks}.',
  contentUnknown: 'It could not be confirmed that the backup contains {disks}.',
  copyMayBeLost: 'The backups on {place} may be on the lost hardware.',
  serverHasReplica:
    'The server of {place} has a replica on {node}, which should hold the backups that were complete at {time}. Start it there, and verify them.',
  serverMayHaveReplica: 'The server of {place} may have a replica that holds these backups.',
  mayBeDamaged: 'The remaining backups on {place} may be damaged. Verify them, or try a restore.',
  unsavedDisksMayBeLost:
    'The source of the restore lacks {disks}, and it is not known whether the lost hardware holds that data.',
  placeFailed: '{place} does not respond, so its backups may be lost too.',
  replicasUnknown: 'The replication jobs could not be read.',
  replicaUnconfirmed: 'The replica on {node} could not be confirmed. Check its job and its storage.',
  diskStranded: 'Its configuration was moved, but {disk} is still on {count:node|one of the nodes} {nodes}.',
  newerDataLost:
    'The data that {guests} wrote between the last sync and the failover is only on {node}, and will be lost.',
  fromReplica: 'It can be started from its replica on {node}.',
  sourceBehind: 'The copy on {place} is behind. Its newest usable backup is from {time}.',
  serverLost: 'The server of {place} is lost. Set up a new one with the existing data before you restore.',
  dataLocation: 'The data was in {location}.',
  olderBackups:
    'Only the newest usable backup in each place is considered. An older one may contain a disk that it lacks.',
  fallbackBackup: 'Its newest backup is {backup} on {place}.',
  newerBackup: '{place} has a newer backup, from {time}.',
  newerBackupLacks: 'It is not known to contain {disks}.',
  onlyDetached: 'Only detached disks are missing. They may be leftovers of a disk move.',
  fromBucket:
    '{place} is an S3 bucket. A new backup server can reuse it, given the credentials of the bucket.',
  fromUnplugged: '{place} is an unplugged drive, which is assumed to be kept in another place.',
  otherDisksRemain:
    'Its disks on {storages} remain. Restore it under a new VMID, so that they are not overwritten.',
  rootOnly: 'Only root@pam can restore or change {keys}.',
  privileged: 'It is a privileged container, so on Proxmox VE 9 its restore needs Sys.Modify on /.',
  hostDevices: 'Backups contain no data that is attached through {keys}.',
  disksSurvive: 'Its disks on {storages} may survive, but not its configuration.',
  lastKnown: 'The backups on {place} cannot be listed now, so this is their last known state.',

  notTested: 'Only a test restore proves that a guest starts from its backup.',
  otherCopies:
    'Copies on tape, and those that a backup server that is not monitored makes, are not considered.',
  location:
    'Proxbox cannot know whether the remaining storages and servers share a room or a power supply with the lost hardware.',
  hardwareUnknown:
    'Proxmox does not report which hardware holds {names}. The prediction assumes that it survives.',
  assumedSeparate:
    'Nothing shows that {names} {count:runs|run} in this cluster, so the prediction assumes {count:a separate machine|separate machines}. The location settings can correct that.',
  assumedOwnDisks:
    'Nothing shows that {names} {count:shares|share} a disk with the lost hardware, so the prediction assumes separate disks.',
  assumedRedundant:
    'The prediction assumes that {names} {count:keeps|keep} a copy of all data on another node.',
  invalidDeclaration:
    'The declared location "{on}" of {name} is ignored, because the cluster lacks one of the two. Correct the location settings.',
  otherCluster:
    'To restore on another cluster, add a storage for the backups there. A backup server requires the role DatastoreReader. Backups do not include HA rules, pools or jobs.',
  storagesUnknown: 'The storages of {cluster} have not been read, so their hardware is not known.',
  lastSeen: '{cluster} cannot be read. These are its guests as of {time}.',
});
