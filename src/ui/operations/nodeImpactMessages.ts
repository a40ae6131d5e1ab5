import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts that describe the impact of draining, shutting down or rebooting a node, and of moving its guests back. */
export const nodeImpactMessages = defineMessages('nodeImpact', {
  nothingToMigrate: 'No guests can be migrated.',
  willMigrate: '{count} {count:guest|guests} will be migrated:',
  guestToNode: '{guest} to {node}',
  containersRestart: 'Containers will be stopped, moved and restarted.',
  targetUnchecked: 'The target node could not be fully checked for these guests:',
  alreadyMigrating: 'Already migrating: {guests}.',
  movedByHa:
    '{count} {count:guest|guests} will stay until the node is in maintenance mode, and HA will then migrate {count:it|them}. In this cluster, you have to enable that mode in the shell of a node.',
  movedByDrain:
    'HA will migrate {count} {count:guest|guests} in maintenance mode, which the drain enables after all other guests have left.',
  entersMaintenance: 'Maintenance mode will be enabled last, until you bring the guests back.',
  willShutDown: '{count} {count:guest|guests} cannot be migrated and will be shut down:',
  noSafeTarget:
    'No safe target node was found for {count} {count:guest|guests}. You can choose how to handle {count:it|them} in the next step:',
  stoppedRemain: '{count} stopped {count:guest|guests} will remain on the node.',
  noReason: 'No reason was reported.',

  incomplete: '{node} was not fully drained. {count} {count:guest is|guests are} still running on it.',
  unconfirmed: 'Could not verify that {node} was drained.',
  runningAgain: 'The guest is running on this node again.',
  stepFailed: 'The step failed.',
  notInPlan: 'The guest was not running on this node when the drain was planned.',
  awaitingMaintenance: 'HA will migrate the guest once the node is in maintenance mode.',
  leftRunning: 'The guest was left running.',
  remainingUnknown:
    'The guest list could not be loaded after the drain, so other guests may still be running on the node.',

  leavesMaintenance: 'Maintenance mode will be disabled, so HA will move its guests back.',
  cannotReturn: '{guest} cannot return yet. {reason}',
  willMigrateBack: '{count} {count:guest|guests} will be migrated back: {guests}.',
  willStart: '{count} {count:guest|guests} will be started: {guests}.',
  colocatedGuestsMove: 'Because of a keep-together rule, HA will also move {guests}.',
  migrationDowntime: 'VMs will keep running. Containers will be stopped and restarted.',

  noRunningGuests: 'No running guests were found on this node.',
  drainFirst: 'Drain the node first to keep its guests running.',
  unmanagedPoweredOff:
    '{count} {count:guest|guests} not managed by HA will be shut down. Any guest still running after {seconds}s (the default timeout) will be powered off.',
  unknownHaGuestsStopped: '{count} {count:guest|guests} with unknown HA status will be stopped.',
  haCannotRestart:
    '{count} HA {count:guest|guests} will be stopped, and HA cannot restart {count:it|them} on another node.',
  haWaitsForReboot:
    'With the default HA shutdown policy, {count} HA {count:guest|guests} will be stopped and will stay down until the node is back.',
  haRestartsElsewhere:
    'With the default HA shutdown policy, {count} HA {count:guest|guests} will be stopped. HA will restart {count:it on another node|them on other nodes} a minute or two later, if the HA rules allow.',
  shutdownPolicy: "The datacenter's HA shutdown policy can override this behavior.",
  noQuorumNow: 'The cluster currently has no quorum.',
  quorumUnknown: 'Could not determine whether the cluster will keep quorum without this node.',
  cephContinues: 'Ceph will keep serving I/O.',
  keepsQuorum: 'The cluster will keep quorum.',
  losesQuorum:
    'The cluster will lose quorum ({votes} {votes:vote|votes} left, {needed} needed) and will not accept changes.',
  movesDespite: 'Will be moved despite a risk. {reason}',
  shutDownBeforeServer: 'Will be shut down before the guest that serves its storage.',
  shutDownByChoice: 'Will be shut down',
  selfFence: '{nodes} will self-fence.',
});
