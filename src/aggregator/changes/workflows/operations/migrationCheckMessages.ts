import { defineFindings, later } from '../../../../contract/operate/findingCatalog.ts';

/** Reasons why a guest cannot migrate, and details of migration targets and drain plans. */
export const migrationCheckMessages = defineFindings('migrationCheck', {
  alreadyMigrating: '{guest} is already migrating. Wait for the migration to finish.',
  haAlreadyMoving: 'HA is already moving {guest}. Wait for it to finish.',
  otherRunMigrating: '{guest} is already being migrated by another operation.',
  guestBlocked: '{guest} cannot be migrated. {reason}',
  targetBlocked: '{guest} cannot be migrated to {node}. {reason}',
  canceled: 'A partial copy of the local disks may remain on the target node. Check its storage.',
  startFailedOnTarget: 'HA could not start the guest on {node}.',
  leftStopped:
    'The guest was running before the migration but is now stopped. Fix the problem, then start the guest.',

  partnerBlocked: 'HA would also migrate {guest}, which cannot be moved to that node. {reason}',
  partnerAtRisk: 'HA would also migrate {guest}. {reason}',
  migratesWithPartner: 'HA will migrate it along with {guest}. {reason}',
  localDrive: 'A local ISO image or host drive is attached to {drives}. Eject it first.',
  mappedDevices:
    'The guest cannot be live-migrated because it uses a mapped device ({devices}). Shut down the guest first.',
  targetLacksMappedDevice: 'A required mapped device ({devices}) is not available on {node}.',
  targetViolatesNodeAffinity: "{node} is not allowed by the guest's HA node affinity rule.",
  targetRejected:
    'Proxmox does not allow {node} as the target ({reasons}). The migration dialog in Proxmox shows the details.',
  cannotReturn: later(
    'Way back',
    'Only after {node} is updated',
    '{guests} can return to {node} only after that node has been updated.',
  ),
  returnNeedsUpdate: 'The guest can return to {node} only after that node has been updated.',

  liveMigration: 'live migration',
  copiesDisks: 'local disks will be copied',
  copiesChanges: 'only changes since the last replication will be copied',
  memoryUnknown: 'free memory not checked',
  memoryInsufficient: 'needs {size} more memory',
  memoryFree: '{size} of memory left',

  drainNodeOffline: 'Node {node} is offline, so its guests cannot be migrated. Check its power and network.',
  targetsNotReported: 'Proxmox did not report which nodes the guest can migrate to.',
  sameForNodes: 'The same applies to {nodes}.',
  noOtherNode: 'No other nodes are available.',
  relocateOrShutDown:
    'Shut down the guest, or use HA to relocate it. Relocating restarts the guest on another node.',
  haRebalances: later(
    'HA',
    'Will move guests back to {node}',
    'Automatic rebalancing will move HA guests back to {node} unless the node is in maintenance mode.',
  ),
  haTargetUnknown: 'Cannot determine whether HA will move the guest when the node enters maintenance mode.',
  haTargetUnsafe: 'HA will select {node} as the target when maintenance mode is enabled. {reason}',
  haIgnoresStorage:
    '{guest} can be migrated to another storage only if HA does not manage it, because HA ignores the target storage. Omit the storage, or remove the guest from HA first.',
});
