import { defineMessages } from '../../base/messageCatalog.ts';

/** The risks of taking a node out of service. */
export const outageRiskMessages = defineMessages('outageRisk', {
  shuttingDown: '{nodes} {count:is|are} shutting down.',
  countedAsFailed: '{node} is shutting down, so the prediction counts it as failed.',
  unconfirmed: '{nodes} could not be checked and may be shutting down.',
  quorumUnknown: 'Cannot determine whether the cluster will keep quorum without {node}.',
  incomingMigration: 'Guest {vmid} is being migrated to {node}.',
  outgoingMigration: 'Guest {vmid} is still being migrated away from {node}.',
  possibleMigration: 'Guest {vmid} is being migrated, possibly to {node}.',
  activityUnknown: 'Cannot determine whether a guest is being migrated to or from {node}.',
});
