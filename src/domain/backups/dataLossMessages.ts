import { defineMessages } from '../../base/messageCatalog.ts';

/** The prediction for a lost storage, backup server or cluster. */
export const dataLossMessages = defineMessages('dataLoss', {
  lost: 'Lost',
  needsKey: 'Needs a saved key',
  unknown: 'Unknown',
  unprotected: 'No backup left',
  restorable: 'Restorable',
  protected: 'Backup remains',

  lostHeadline: '{count} {count:guest|guests} cannot be restored.',
  needsKeyHeadline: '{count} {count:guest|guests} can be restored only with a saved encryption key.',
  unknownHeadline: 'The result is unknown for {count} {count:guest|guests}.',
  unprotectedHeadline: '{count} {count:guest keeps|guests keep} running, but without a backup.',
  restorableHeadline: '{count} {count:guest|guests} can be restored, with up to {age} of changes lost.',
  protectedHeadline:
    '{count} {count:guest keeps|guests keep} running and {count:has|have} a backup elsewhere.',
  includesTemplates: 'This includes {count} {count:template|templates}.',
  notAffected: 'No guest has a disk or a backup there.',
  incomplete: 'Not all guests are known, so more may be affected.',

  sameHost: '{storages} {count:is|are} on the same hardware and {count:is|are} lost too.',
  backupsLost: 'The backups on {storages} are on the lost hardware.',
  serverIsGuest:
    '{address} appears to be {guest} of this cluster, so its backups count as lost. They may survive if its datastore is on other hardware.',
  serverIsNode: '{address} is node {node} of this cluster, so its data counts as lost.',
  keyOnlyHere:
    'No other monitored cluster has the encryption key of {storage}. Keep a copy of /etc/pve/priv/storage/{storage}.enc outside this cluster.',

  noBackup: 'It has no usable backup.',
  allCopiesLost: 'All of its usable backups are on the lost hardware.',
  unusableCopy: 'The backups on {place} are not usable.',
  uncheckedStorages: 'The backups on {storages} were not checked.',
  disksUnknown: 'The storages of its disks are not known.',
  needsKeyNote: 'The backup on {place} needs an encryption key that no remaining cluster has.',
  excludedDisks: 'Backups exclude {disks}, so that data is lost.',
  disksSurvive: 'Its disks on {storages} may survive, but not its configuration.',
  sameNode: '{place} is on the same node, and may share a physical disk with the lost storage.',
  lastKnown: 'The backups on {place} cannot be listed now, so this is their last known state.',

  notTested: 'Only a test restore proves that a guest starts from its backup.',
  otherCopies:
    'Copies on tape, on backup servers that are not monitored and on replication targets are not considered.',
  location:
    'Proxbox cannot know whether the remaining storages and servers share a room or a power supply with the lost hardware.',
  hardwareUnknown:
    'Proxmox does not report which hardware holds {storages}. The prediction assumes that it survives.',
  otherCluster:
    'To restore on another cluster, add a storage for the backups there. A backup server requires the role DatastoreReader. Backups do not include HA rules, pools or jobs.',
  storagesUnknown: 'The storages of {cluster} have not been read, so their hardware is not known.',
  lastSeen: '{cluster} cannot be read. These are its guests as of {time}.',
});
