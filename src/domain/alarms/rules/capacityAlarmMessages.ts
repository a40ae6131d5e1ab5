import { defineMessages } from '../../../base/messageCatalog.ts';

/** Alarms about storages and overloaded nodes. A condition in lowercase follows the storage or the node. */
export const capacityAlarmMessages = defineMessages('capacityAlarm', {
  storage: 'Storage {storage}',
  storageFull: '{percent} full',
  storageUnavailable: 'unavailable',
  storageUnavailableOnNodes: 'unavailable on {nodes}',
  unavailableBlocksStart:
    '{guests} cannot start, because {count:it needs|they need} an image or script on this storage.',
  storageDisabled: 'Storage {storage} disabled',
  disabledWithGuests:
    '{count} running {count:guest has|guests have} disks on this storage, and cannot be restarted, migrated or backed up.',
  disabledBlocksStart: '{count} {count:guest needs|guests need} this storage to start.',
  disabledBlocksMore: '{count} more {count:guest needs|guests need} it to start.',
  disabledWithJobs: 'The next run of the backup {count:job|jobs} {jobs} will fail.',
  disabledNextStep:
    'Enable the storage in Proxmox (Datacenter > Storage). If it is enabled only for its backups, mark it as intentionally off in the configuration.',
  containersNotReserved:
    'ZFS reserves no space for containers, so they will get write errors when the storage is full.',
  inPool:
    '{count:Storage|Storages} {storages} {count:shares|share} the free space of ZFS pool {pool} with its other datasets and snapshots.',
  systemInPool: "The node's system is in the same pool, so tasks and logins will also fail when it is full.",
  poolNextStep:
    'Run "zfs list -r -o space {pool}" on the node to see which datasets and snapshots use the space. Remove some, or extend the pool or quota.',
  backupsAtRisk: 'backups at risk',
  newDisksAtRisk: 'new disks may not fit',
  writesAtRisk: 'writes at risk',
  guestsMayFreeze: '{count} {count:guest|guests} may freeze',
  maxGuestsMayFreeze: 'up to {count} {count:guest|guests} may freeze',
  guestsAboutToStop: '{count} {count:guest|guests} may stop',
  maxGuestsAboutToStop: 'up to {count} {count:guest|guests} may stop',
  maxGuestsAtRisk: 'up to {count} {count:guest|guests} at risk',
  guestsWithDisks: '{count} running {count:guest has|guests have} disks on this storage.',
  possibleGuests: '{count} {count:guest|guests} may have disks on this storage.',
  morePossibleGuests: '{count} more {count:guest|guests} may have disks on it.',

  systemDisk: 'System disk of {node}',
  nodeAtRisk: 'node at risk',
  systemDiskExplanation:
    'The database behind /etc/pve and the task logs are on this disk. When it is full, tasks, logins and configuration changes fail.',
  storageOnSystemDisk: 'Storage {storage} is on the same disk.',
  systemDiskNextStep:
    'Remove old backups, ISO images, kernels or logs. Run "du -xh -d 2 /" on the node to find them.',
  outOfMemory: 'low on memory',
  outOfMemoryExplanation: 'The kernel will kill guests when the node runs out of memory.',
  cpuOverloaded: 'CPU overloaded',
  cpuOverloadedExplanation:
    'Guests on this node are running slowly. HA may fence the node if its services are starved of CPU time.',
  migrateGuests: 'Migrate guests to other nodes.',
  stopGuests: 'Shut down or limit the guests that use the most.',
});
