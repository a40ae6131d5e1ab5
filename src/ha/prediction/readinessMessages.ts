import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the maintenance readiness check. */
export const readinessMessages = defineMessages('haReadiness', {
  requiresCluster: 'Guests can be migrated only within a cluster.',
  noQuorumToMove: 'HA cannot move resources without quorum.',
  quorumStateUnknown: 'The quorum state of the cluster is unknown.',
  disarmed: 'HA is disarmed and will not accept maintenance requests until it is armed again.',
  onlineStateMissing: 'Proxmox did not report whether {node} is online.',
  nodeOffline: '{node} is offline, so its resources cannot be migrated.',

  alreadyMigrating: 'It is already being migrated. The target node was not reported.',
  movesToSatisfyRules: 'It will be moved to satisfy its rules.',
  restartMigration: 'It will restart because containers cannot be live-migrated.',
  liveMigration: 'It will be live-migrated.',
  canMigrateFirst: 'You can migrate it to {nodes} first.',
  migrationRisk: '{guest}: {risk}',
  migrationsAtRisk:
    'Live migration may fail for {count} {count:guest|guests} because the target node has a different CPU.',
  inError: 'HA does not move resources in the error state.',
  frozen: 'HA does not move frozen resources.',
  stopped: 'HA does not move stopped resources.',
  inRecovery: 'It is waiting to be recovered on another node.',
  ignored: 'HA is configured to ignore it.',
  notManaged: 'It is not managed by HA.',
  managementUnknown: 'Cannot determine whether this guest is managed by HA.',

  standalone: '{node} is a standalone node. All of its guests will stop, and no other node can take over.',
  noQuorum: 'The cluster has no quorum.',
  losesQuorum: 'Without {node}, the cluster will lose quorum ({votes} of {needed} required votes).',
  resourceCannotMove: '{guest} cannot be migrated. {reason}',
  resourceNeedsDrain: 'Maintenance mode alone will not move {guest}, so drain the node instead. {reason}',
  resourcesCannotMove: '{count} HA {count:resource|resources} cannot be migrated. {reason}',
  offlineBeforeDrained: '{node} went offline before it was drained. HA treats it as failed.',
  outcomeUnknown: 'The outcome for {count} HA {count:resource|resources} is unknown. {reason}',
  guestsWillStop:
    'Maintenance mode alone would leave {count} running {count:guest|guests} on {node}. Drain Node will try to migrate {count:it|them} and will shut down any guest that cannot be migrated.',
  guestLocked: '{guest} is locked ({lock}) and cannot be migrated until the lock is released.',
  noSpareVotes: 'Without {node}, the cluster cannot tolerate another failure.',
  isMaster: '{node} is the HA master. Another node will take over about two minutes after it is powered off.',
});

/** The risks of taking a node out of service. */
export const outageRiskMessages = defineMessages('outageRisk', {
  shuttingDown: '{nodes} {count:is|are} shutting down.',
  countedAsFailed: '{node} is shutting down, so the prediction counts it as failed.',
  unconfirmed: '{nodes} could not be checked and may be shutting down.',
  quorumUnknown: 'Cannot determine whether the cluster will keep quorum without {node}.',
  incomingMigration: 'VMID {vmid} is being migrated to {node}.',
  outgoingMigration: 'VMID {vmid} is still being migrated away from {node}.',
  possibleMigration: 'VMID {vmid} is being migrated, possibly to {node}.',
  activityUnknown: 'Cannot determine whether a guest is being migrated to or from {node}.',
});
