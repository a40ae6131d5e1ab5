import { defineMessages } from '../../base/messageCatalog.ts';

/** Reasons why local disks and devices prevent a guest from starting on, or migrating to, another node. */
export const localResourceMessages = defineMessages('haLocalResource', {
  configNotLoaded: 'Its disks and devices have not been loaded.',
  exceedsNodeMemory: 'It needs {memory} of memory, but {node} has only {available}.',
  moreReasons: '{count} more {count:reason is|reasons are} not shown.',
  unknownSourceNode: 'another node',

  storagesMissing: 'The storages of {node} were not reported.',
  sharedFlagMissing: 'It is unknown whether storage {storage} is shared.',
  diskStorageAbsent: 'Its disk is on storage {storage}, which {node} does not have.',
  cloudInitStorageAbsent: 'Its cloud-init drive is on storage {storage}, which {node} does not have.',
  fileStorageAbsent: 'It uses a file on storage {storage}, which {node} does not have.',
  volumeStorageAbsent: 'It uses a volume on storage {storage}, which {node} does not have.',
  storageUnavailable: 'Storage {storage} is unavailable on {node}.',
  storageStateMissing: 'The state of storage {storage} on {node} was not reported.',

  fileMayBeAbsent: 'It uses a file on storage {storage} that might not exist on {node}.',
  pathMayBeAbsent: '{path} might not exist on {node}.',
  replicationUnknown: 'It is unknown whether its disk on {storage} is replicated to {node}.',
  startsFromReplica: 'It will start from the last replica on {storage}.',
  diskOnlyOnSource: 'Its disk on {storage} exists only on {node}.',
  mappingMayBeAbsent: 'Mapping {mapping} ({device}) may have no device on {node}.',
  unmappedDevice: '{device} is passed through from {node} without a resource mapping.',
  deviceMayBeAbsent: 'The device passed through as {device} might not exist on {node}.',

  localFileMayBlock:
    'It uses a file on {storage}. A local ISO image prevents migration, and a snippet must also exist on {node}.',
  bindMount: '{path} is a bind mount on its node.',
  hostDisk: 'Its disk {path} is a device on its node.',
  storageTypeMissing: 'The type of storage {storage} was not reported, so its disks might not be migratable.',
  storageCannotMigrate: 'Its disk on {storage} ({type}) cannot be migrated.',
  linkedClone: 'It is a linked clone on {storages} and cannot be migrated.',
  templateMayHaveClones: 'It cannot be migrated if linked clones use its disks on {storages}.',
  snapshotNotReplicated: 'It has a snapshot, and its disks on {storages} are not replicated to {node}.',
  snapshotCannotMigrate: 'It has a snapshot, which storage {storage} ({type}) cannot migrate.',
  passthroughBlocksLive: '{device} is passed through from its node, which prevents live migration.',
  mappingMustSupportLive:
    '{device} allows live migration only if mapping {mapping} is marked as live-migration capable.',
  copiesChanges: 'Changes to its disks on {storages} since the last replication will be copied to {node}.',
  copiesWhileStopped:
    'Its disks on {storages} will be copied to {node} while it is stopped, which can take a long time.',
  copiesDisks: 'Its disks on {storages} will be copied to {node}, which can take a long time.',
});
