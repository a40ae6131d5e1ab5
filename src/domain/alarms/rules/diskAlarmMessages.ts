import { defineMessages } from '../../../base/messageCatalog.ts';

/** Alarms about ZFS pools, thin pools and physical disks. A condition in lowercase follows its subject. */
export const diskAlarmMessages = defineMessages('diskAlarm', {
  pool: 'ZFS pool {pool} on {node}',
  poolDegraded: 'degraded',
  poolFailing: 'is failing',
  poolFailingExplanation: 'More disks are failing than the pool can lose, so its data is at immediate risk.',
  poolFailingNextStep: 'Back up or move the data now. Add new disks before you remove any.',
  bootDiskNextStep:
    'A new boot disk also needs the boot partitions and "proxmox-boot-tool". Follow "Changing a failed bootable device" in the Proxmox manual.',
  poolFailed: 'not working ({health})',
  poolMissing: 'is missing',
  poolMissingExplanation: 'The pool had a problem, and the node no longer lists it.',
  poolMissingNextStep:
    'Run "zpool import" on the node. If you removed the pool on purpose, remove its storages or silence this alarm.',
  suspendedNextStep: 'Reconnect the disks, and run "zpool clear {pool}" on the node.',
  resilvering: 'is resilvering',
  recoveringExplanation: 'Its redundancy is reduced until the resilver ends.',
  resilverProgress: 'The resilver is {percent} done.',
  resilverNextStep: 'Wait for the resilver to end. Do not remove any disk until then.',
  noRedundancy: 'Another disk failure may destroy the pool.',
  redundancyLeft: 'The pool can lose {count} more {count:disk|disks}.',
  severalFailed: 'has {count} failed devices',
  spareInUse: 'is using a spare',
  deviceFailed: 'has a failed device',
  onlinePoolExplanation: 'The pool is online, but a disk has failed or was replaced by a spare.',
  onlinePoolNextStep: 'Run "zpool status {pool}" on the node, and replace or detach the affected disk.',
  dataErrors: 'has corrupt data',
  dataErrorsExplanation: 'ZFS reports "{errors}" that it could not repair.',
  dataErrorsNextStep:
    'Run "zpool status -v {pool}" on the node, and restore the affected files or guests from a backup.',
  deviceErrors: 'has device errors',
  deviceErrorsExplanation: 'Read, write or checksum errors occurred on {devices}.',
  deviceErrorsNextStep:
    'Check the disks and cables. Then run "zpool scrub {pool}", and "zpool clear {pool}" if it finds no errors.',
  member: '{name} ({state})',
  failedMembers: 'The affected {count:device is|devices are} {members}.',
  guestsBlocked: '{count} {count:guest|guests} cannot use {count:its|their} disks',
  metadataFull: 'metadata {percent} full',

  disk: 'Disk {disk} on {node}',
  identity: 'Model: {model}. Serial number: {serial}.',
  smartFailed: 'failed its SMART check',
  smartFailedExplanation: 'The disk reports "{result}" and is likely to fail soon.',
  smartFailedNextStep: 'Check that its data is redundant or backed up, and replace the disk.',
  diskMissingExplanation: 'The node no longer lists the disk, so it may have failed completely.',
  diskMissingNextStep: 'Replace the disk. If you removed it on purpose, silence this alarm.',
  wornOut: 'worn out ({percent} life left)',
  wornOutExplanation: 'The SSD is at or near its rated write endurance and may fail or become read-only.',
  ifBootDisk: 'If the node boots from it, the new disk also needs the boot partitions.',
  wornOutNextStep: 'Plan to replace the SSD.',
});
