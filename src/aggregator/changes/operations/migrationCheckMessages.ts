import { defineMessages } from '../../../base/messageCatalog.ts';

/** Reasons why a guest cannot migrate, and details of migration targets and drain plans. */
export const migrationCheckMessages = defineMessages('migrationCheck', {
  alreadyMigrating: 'Guest {vmid} is already migrating. Wait for the migration to finish.',
  haAlreadyMoving: 'HA is already moving guest {vmid}. Wait for it to finish.',
  otherRunMigrating: 'Another run is migrating guest {vmid}.',
  hostDevices: 'Guest {vmid} uses host devices ({devices}). Remove them first.',
  hostMounts:
    'Guest {vmid} mounts a host path in {mounts}. Remove the mount point, or mark it as shared if the path exists on every node.',
  mappedDevices:
    'Guest {vmid} cannot be live-migrated because of the mapped device in {devices}. Shut it down first.',
  localImages: 'Guest {vmid} has a local ISO image in {drives}. Eject it first.',
  canceled: 'A partial copy of the local disks may remain on the target node. Check its storage.',
  startFailedOnTarget: 'HA could not start the guest on {node}.',
  leftStopped: 'It was running before. Fix the cause, then start it.',

  // `blocker` is one of the target phrases below.
  targetBlocked: 'Node {node} {blocker}.',
  targetsBlocked: 'Node {node} {blocker} (also applies to {others}).',
  targetOffline: 'is offline',
  targetInMaintenance: 'is in maintenance mode',
  targetLacksStorage: 'has no storage {names}',
  targetLacksMappedDevice: 'has no mapped device for {names}',
  targetLacksBridge: 'has no bridge {names}',
  targetLacksBridgeForPartner: 'has no bridge {names} for guest {vmid}, which HA would also migrate',
  targetHasConflictingResource: 'hosts {sids}, which an HA rule keeps apart from this guest',
  targetPlannedForConflictingGuest: 'will receive a guest that an HA rule keeps apart from this one',
  targetViolatesNodeAffinity: "is not allowed by the guest's HA node affinity rule",
  targetNotAllowed: 'is not allowed by {source}, so HA would move the guest back',
  targetHasLowerPriority: 'has a lower priority than {node} in {source}, so HA would move the guest back',

  bridgesUnchecked: 'bridge {names} not checked',
  liveMigration: 'live migration',
  copiesDisks: 'local disks will be copied',
  memoryUnknown: 'free memory unknown',
  memoryShort: '{size} short of memory',
  memoryFree: '{size} of memory left',

  drainNodeOffline: 'Node {node} is offline, so its guests cannot be migrated. Check its power and network.',
  targetsNotReported: 'Proxmox did not report the possible targets.',
  noOtherNode: 'There is no other node.',
  notEnoughMemory: 'No node has enough free memory.',
});
