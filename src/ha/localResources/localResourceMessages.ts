import { defineFindings, outage } from '../../contract/operate/findingCatalog.ts';

/** Findings of the placement check: why a guest cannot start on, or migrate to, another node. */
export const localResourceMessages = defineFindings('haLocalResource', {
  configNotLoaded: "The guest's configuration has not been checked yet.",
  moreReasons: '{count} more {count:reason is|reasons are} not shown.',
  unknownSourceNode: 'another node',
  nodeOffline: '{node} is offline.',
  nodeUpdating: 'A rolling update has taken {node} out of service and may reboot it.',
  nodeShuttingDown: '{node} is shutting down.',
  nodeInMaintenance: '{node} is in maintenance mode.',

  storagesMissing: 'The storages on {node} were not reported.',
  storageHidden: 'Storage {storage} is not listed on any node. The token may lack Datastore.Audit on it.',
  sharedFlagMissing: 'Cannot determine whether storage {storage} is shared.',
  diskStorageAbsent: 'Its disk is on storage {storage}, which does not exist on {node}.',
  cloudInitStorageAbsent: 'Its cloud-init drive is on storage {storage}, which does not exist on {node}.',
  fileStorageAbsent: 'It uses a file on storage {storage}, which does not exist on {node}.',
  volumeStorageAbsent: 'It uses a volume on storage {storage}, which does not exist on {node}.',
  storageUnavailable: 'Storage {storage} is unavailable on {node}.',
  cephBlocked: 'Ceph is not serving I/O for storage {storage}. Repair Ceph first.',
  cephUnresponsive: outage(
    'Storage',
    'May hang, because {storage} is not responding',
    'Ceph is not responding, so I/O on storage {storage} may hang.',
  ),
  storageStateMissing:
    '{node} did not report the status of storage {storage}, so the storage may be unreachable from that node.',
  contentTypeNotAllowed: 'Storage {storage} on {node} does not allow this content type.',
  freeSpaceMissing: 'The free space of storage {storage} on {node} was not reported.',
  insufficientSpace: 'Its disks need {size} of space, but storage {storage} on {node} has only {free} free.',
  copyMayFillStorage:
    'Its disks need up to {size} of space, but storage {storage} on {node} has only {free} free. Copying them could fill the storage.',
  fileMayBeAbsent: 'It uses a file on storage {storage} that might not exist on {node}.',
  localImage: 'It has an ISO image attached from local storage {storage}. Eject the image first.',

  replicationUnknown: "Cannot determine whether the guest's disk on {storage} is replicated to {node}.",
  diskOnlyOnSource: 'Its disk on {storage} exists only on {node}.',
  diskNotReplicated:
    'A disk on {storage} is excluded from replication (replicate=0) or named after another VMID, and exists only on {node}.',
  replicaIncomplete: 'Its disk on {storage} has never been fully replicated to {node}.',
  replicaMissing: 'Storage {storage} on {node} has no replica of its disks.',
  volumeNotReplicated: 'Its disk {volume} has not been replicated to {node} yet.',
  volumeUnconfirmed: 'Its disk {volume} is new, and may not have been replicated to {node} yet.',
  replicaDiverged:
    'Storage {storage} on {node} has disks from before a restore, or of an earlier guest with this VMID. HA would start the guest from that old data.',
  replicaUnconfirmed:
    'Its replication to {node} is failing, and storage {storage} could not be checked for its replica there.',
  replicaAgeUnknown:
    'Storage {storage} on {node} has its disks, but no completed sync is recorded. They may be old or incomplete.',
  guestHung: "The VM's QEMU process is not responding. A live migration will fail until it responds again.",
  replicaStorageFull: 'Storage {storage} is full on {node}, so the guest may be unable to write there.',
  jobFailing:
    'Replication job {job} to {node} is failing, and a migration must run it first. Repair the job, and select "Schedule now" in Proxmox.',
  jobError: 'Its last error was "{error}".',
  jobBeingRemoved:
    'Proxmox will refuse the migration to {node} until replication job {job} has been removed.',
  syncStalled:
    'Replication job {job} to {node} is stalled. A migration will fail while that sync is running.',
  sourcePoolFailed: 'Its disks on {storage} cannot be read, because the pool on {node} is not working.',
  cloudInitExists:
    'Its cloud-init volume {volume} already exists on {node}. Run "pvesm free {volume}" on {node}.',
  startsFromReplica: 'It will start from the last replica on {storages}, and newer data will be lost.',
  startsFromReplicaWithAge:
    'It will start from the last replica on {storages}, and data written in the last {age} will be lost.',

  storageTypeMissing: 'The type of storage {storage} was not reported, so its disks might not be migratable.',
  cannotTransfer:
    'A migration cannot copy the {format} volume {key} from {source} to {target}. Choose a storage of the same type, or first move the volume to a shared storage.',
  storageCannotMigrate: 'Its disk on {storage} ({type}) cannot be migrated.',
  linkedClone: 'It is a linked clone on {storages} and cannot be migrated.',
  templateMayHaveClones: 'The template cannot be migrated if linked clones use its disks on {storages}.',
  snapshotNotReplicated: 'It has a snapshot, and its disks on {storages} are not replicated to {node}.',
  snapshotCannotMigrate: 'It has a snapshot, and snapshots on storage {storage} ({type}) cannot be migrated.',
  copiesChanges:
    'Changes made to its disks on {storages} since the last replication will be copied to {node}.',
  copiesWhileStopped:
    'Its disks on {storages} will be copied to {node} while the guest is stopped. This can take a long time.',
  copiesDisks: 'Its disks on {storages} will be copied to {node}, which can take a long time.',

  pathMayBeAbsent: '{path} might not exist on {node}.',
  bindMount:
    'It has a bind mount of the host path {path}. Remove the mount point, or mark it as shared if the path exists on every node.',
  hostDisk: 'Its disk {path} is a physical device on its current node.',
  unmappedDevice: '{device} is passed through from {node} without a resource mapping.',
  deviceMayBeAbsent: 'The device passed through as {device} might not exist on {node}.',
  passthroughBlocksMigration:
    'It uses the host device {device}, which prevents migration. Remove the device first.',
  settingBlocksLiveMigration: 'Its {key} setting prevents live migration.',
  mappingAbsent: 'Resource mapping {mapping} (used by {device}) has no device on {node}.',
  mappingMayBeAbsent:
    'Cannot determine whether resource mapping {mapping} (used by {device}) has a device on {node}. The token may lack Mapping.Audit on the mapping.',
  mappingBlocksLiveMigration:
    'It cannot be live-migrated because it uses a mapped device ({device}, mapping {mapping}). Shut down the guest first.',

  bridgeAbsent: 'It uses bridge {bridge}, which does not exist on {node}.',
  bridgeInactive: 'Bridge {bridge} is configured on {node} but is not active.',
  bridgesMissing:
    'Bridge {bridge} was not checked because the network configuration of {node} could not be read.',
  bridgeHidden:
    'Bridge {bridge} was not checked because it is not listed on any node. The token may lack SDN.Audit on it.',

  tooManyVcpus: 'It has {vcpus} vCPUs, but {node} allows at most {cpus} per VM.',
  cpuCountMissing: 'The number of CPUs on {node} was not reported.',
  cpuMissing: "Cannot determine whether {node} supports the guest's CPU type ({type}).",
  cpuLacksFeatures: 'Its CPU type ({type}) requires {features}, which the CPU in {node} does not support.',
  cpuTypeVendorMismatch:
    'It currently runs on an {source} CPU, and its CPU type ({type}) might not be supported by the {target} CPU in {node}.',
  otherCpuVendor:
    'Live migration to {node} may crash the guest because it uses CPU type {type} and the CPU vendor would change from {source} to {target}.',
  targetOutdated:
    "{node} would drop the guest's unique ID, so Proxmox refuses the migration. Update {node} to Proxmox VE {required} or newer first.",
  qemuMissing: 'Cannot determine whether QEMU on {node} supports machine version {required}.',
  pinnedMachineTooNew:
    'It requires machine version {required}, but QEMU on {node} supports only up to {supported}. Update {node} first.',
  runningMachineTooNew:
    'It is running with machine version {required}, but QEMU on {node} supports only up to {supported}. Update {node}, or shut the guest down before you migrate it.',
  olderQemu: 'Live migration to {node} may fail because that node has an older QEMU version ({supported}).',
  olderCpu:
    'Live migration to {node} may crash the guest because it uses CPU type {type} and the target CPU lacks {features}.',

  exceedsNodeMemory: 'It needs {memory} of memory, but {node} has only {available}.',
  insufficientMemory: '{node} may need {size} more memory to run this guest.',

  negativeAffinityConflict: 'An HA rule keeps this guest apart from {sids} on {node}.',
  nodeNotAllowed: '{node} is not allowed by {rule}, so HA would move the guest back.',
  lowerPriority: '{node} has a lower priority than {preferred} in {rule}, so HA would move the guest back.',
  foreignVolume:
    'Proxmox cannot migrate the local volume {volume}, because it belongs to VMID {owner}. Detach it first.',
  notReplicationTarget:
    'A replicated VM can be migrated live only to a replication target. Add a replication job for {node}.',
});
