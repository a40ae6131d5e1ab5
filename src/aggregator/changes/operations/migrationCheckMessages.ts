import { defineMessages } from '../../../base/messageCatalog.ts';

/** Reasons why a guest cannot migrate, and details of migration targets and drain plans. */
export const migrationCheckMessages = defineMessages('migrationCheck', {
  alreadyMigrating: 'Guest {vmid} is already migrating. Wait for the migration to finish.',
  haAlreadyMoving: 'HA is already moving guest {vmid}. Wait for it to finish.',
  otherRunMigrating: 'Another run is migrating guest {vmid}.',
  guestBlocked: 'Guest {vmid} cannot be migrated. {reason}',
  targetBlocked: 'Guest {vmid} cannot be migrated to {node}. {reason}',
  canceled: 'A partial copy of the local disks may remain on the target node. Check its storage.',
  startFailedOnTarget: 'HA could not start the guest on {node}.',
  leftStopped: 'It was running before. Fix the cause, then start it.',

  partnerBlocked: 'HA would also migrate guest {vmid}, which cannot move there. {reason}',
  partnerAtRisk: 'HA would also migrate guest {vmid}. {reason}',
  movesWith: 'HA will migrate it along with {sid}. {reason}',
  localDrive: 'A local ISO image or host drive is attached to {drives}. Eject it first.',
  mappedDevices: 'It cannot be live-migrated because of the mapped device in {devices}. Shut it down first.',
  targetLacksMappedDevice: '{node} has no mapped device for {devices}.',
  targetViolatesNodeAffinity: "{node} is not allowed by the guest's HA node affinity rule.",

  liveMigration: 'live migration',
  copiesDisks: 'local disks will be copied',
  copiesChanges: 'only changes since the last replication will be copied',
  memoryUnknown: 'free memory unknown',
  memoryShort: '{size} short of memory',
  memoryFree: '{size} of memory left',

  drainNodeOffline: 'Node {node} is offline, so its guests cannot be migrated. Check its power and network.',
  targetsNotReported: 'Proxmox did not report the possible targets.',
  noOtherNode: 'There is no other node.',
  relocateOrShutDown: 'Shut it down, or relocate it with HA, which restarts it on another node.',
  haTargetUnknown: 'It is unknown whether HA will move it in maintenance mode.',
  haTargetUnsafe: 'In maintenance mode, HA will select {node}. {reason}',
});
