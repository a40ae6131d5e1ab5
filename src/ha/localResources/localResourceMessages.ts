import { defineMessages } from '../../base/messageCatalog.ts';

/** Findings of the placement check: why a guest cannot start on, or migrate to, another node. */
export const localResourceMessages = defineMessages('haLocalResource', {
  configNotLoaded: 'Its configuration has not been checked yet.',
  moreReasons: '{count} more {count:reason is|reasons are} not shown.',
  unknownSourceNode: 'another node',
  nodeOffline: '{node} is offline.',
  nodeInMaintenance: '{node} is in maintenance mode.',

  storagesMissing: 'The storages of {node} were not reported.',
  storageHidden: 'No node lists storage {storage}. The token may lack Datastore.Audit on it.',
  sharedFlagMissing: 'It is unknown whether storage {storage} is shared.',
  diskStorageAbsent: 'Its disk is on storage {storage}, which {node} does not have.',
  cloudInitStorageAbsent: 'Its cloud-init drive is on storage {storage}, which {node} does not have.',
  fileStorageAbsent: 'It uses a file on storage {storage}, which {node} does not have.',
  volumeStorageAbsent: 'It uses a volume on storage {storage}, which {node} does not have.',
  storageUnavailable: 'Storage {storage} is unavailable on {node}.',
  storageStateMissing: '{node} reports no state for storage {storage}, which may be unreachable from there.',
  storageHoldsNoDisks: 'Storage {storage} on {node} does not accept disks of this kind.',
  freeSpaceMissing: 'The free space of storage {storage} on {node} was not reported.',
  tooLittleSpace: 'Its disks need {size} of space, but storage {storage} on {node} has only {free} free.',
  copyMayFillStorage:
    'Its disks need up to {size} of space, but storage {storage} on {node} has only {free} free. The copy can fill it.',
  fileMayBeAbsent: 'It uses a file on storage {storage} that might not exist on {node}.',
  localImage: 'It has a local ISO image from storage {storage}. Eject the image first.',

  replicationUnknown: 'It is unknown whether {node} has a replica of its disk on {storage}.',
  diskOnlyOnSource: 'Its disk on {storage} exists only on {node}.',
  diskNotReplicated:
    'A disk on {storage} is excluded from replication (replicate=0) and exists only on {node}.',
  replicaIncomplete: 'The replication of its disk on {storage} to {node} has never completed.',
  startsFromReplica: 'It will start from the last replica on {storages}, and newer data will be lost.',
  startsFromReplicaOfAge:
    'It will start from the last replica on {storages}, and the data of the last {age} will be lost.',

  storageTypeMissing: 'The type of storage {storage} was not reported, so its disks might not be migratable.',
  storageCannotMigrate: 'Its disk on {storage} ({type}) cannot be migrated.',
  linkedClone: 'It is a linked clone on {storages} and cannot be migrated.',
  templateMayHaveClones: 'It cannot be migrated if linked clones use its disks on {storages}.',
  snapshotNotReplicated: 'It has a snapshot, and its disks on {storages} are not replicated to {node}.',
  snapshotCannotMigrate: 'It has a snapshot, which storage {storage} ({type}) cannot migrate.',
  copiesChanges: 'Changes to its disks on {storages} since the last replication will be copied to {node}.',
  copiesWhileStopped:
    'Its disks on {storages} will be copied to {node} while it is stopped, which can take a long time.',
  copiesDisks: 'Its disks on {storages} will be copied to {node}, which can take a long time.',

  pathMayBeAbsent: '{path} might not exist on {node}.',
  bindMount:
    'It has a bind mount of the host path {path}. Remove the mount point, or mark it as shared if the path exists on every node.',
  hostDisk: 'Its disk {path} is a device on its node.',
  unmappedDevice: '{device} is passed through from {node} without a resource mapping.',
  deviceMayBeAbsent: 'The device passed through as {device} might not exist on {node}.',
  passthroughBlocksMigration:
    'It uses the host device {device}, which prevents migration. Remove the device first.',
  settingBlocksLive: 'Its setting {key} prevents live migration.',
  mappingAbsent: '{node} has no mapped device for {device} (mapping {mapping}).',
  mappingMayBeAbsent:
    'It is unknown whether mapping {mapping} ({device}) has a device on {node}. The token may lack Mapping.Audit on it.',
  mappingBlocksLive:
    'It cannot be live-migrated because of the mapped device in {device} (mapping {mapping}). Shut it down first.',

  bridgeAbsent: 'It uses bridge {bridge}, which does not exist on {node}.',
  bridgeInactive: 'Bridge {bridge} is configured on {node}, but is not active.',
  bridgesMissing: 'Bridge {bridge} was not checked, because the network of {node} could not be read.',
  bridgeHidden:
    'Bridge {bridge} was not checked, because no node lists it. The token may lack SDN.Audit on it.',

  tooManyVcpus: 'It has {vcpus} vCPUs, but {node} allows at most {cpus} per VM.',
  cpuCountMissing: 'The number of CPUs of {node} was not reported.',
  cpuMissing: 'It is unknown whether the CPU of {node} supports its CPU type {type}.',
  cpuLacksFeatures: 'Its CPU type {type} needs {features}, which the CPU of {node} lacks.',
  cpuTypeOfOtherVendor:
    'Its CPU type {type} runs on an {source} CPU now, and might not be supported by the {target} CPU of {node}.',
  otherCpuVendor:
    'A live migration to {node} can crash it, because it uses CPU type {type} and the CPU vendor changes from {source} to {target}.',
  olderCpu:
    'A live migration to {node} can crash it, because it uses CPU type {type} and the CPU there lacks {features}.',

  exceedsNodeMemory: 'It needs {memory} of memory, but {node} has only {available}.',
  memoryShort: '{node} may be {size} short of memory for it.',

  keptApart: '{node} hosts {sids}, which an HA rule keeps apart from this guest.',
  nodeNotAllowed: '{node} is not allowed by {rule}, so HA would move the guest back.',
  lowerPriority: '{node} has a lower priority than {preferred} in {rule}, so HA would move the guest back.',
});
