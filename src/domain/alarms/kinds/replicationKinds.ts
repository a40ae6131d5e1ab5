import { isRestarting } from '../rules/failedNodes.ts';
import { areAllNodesOnline, dataProtectionProblem, guestSections } from './commonProperties.ts';
import type { AlarmInputs, AlarmKindDefinitions, InputContext } from './kindDefinition.ts';

/** Whether the rules cover a target's jobs. They skip a target that is restarting, although its jobs may still have problems. */
function isTargetEvaluated(context: InputContext, target = ''): boolean {
  const { source, cluster, clusterId } = context;
  const problems = [cluster.failedReplications, cluster.delayedReplications, cluster.disabledReplications];
  const isSkipped =
    isRestarting(source, source.nodeId(clusterId, target)) &&
    problems.some((jobs) => jobs?.some((job) => job.target === target));
  return !isSkipped && areAllNodesOnline(context);
}

const delayedReplicationInputs: AlarmInputs = {
  sections: ['status'],
  isKnown: (context, _recordId, target) =>
    context.cluster.delayedReplications !== null && isTargetEvaluated(context, target),
};

/** The kinds of alarms about storage replication. */
export const replicationKinds = {
  replicationFailed: {
    name: 'Replication failed',
    description: 'The last attempt of a replication job failed.',
    severities: ['warning'],
    area: 'replication',
    order: 320,
    outageRole: 'sideEffect',
    inputs: {
      sections: ['status'],
      isKnown: (context, _recordId, target) =>
        context.cluster.failedReplications !== null && isTargetEvaluated(context, target),
    },
    isUrgentWarning: true,
    notification: { kind: 'backup', settleMs: 5_000 },
  },
  replicationStalled: {
    name: 'Replication stuck',
    description:
      'A sync has run for more than an hour and three times as long as the previous one. A first sync may run for 24 hours.',
    severities: ['warning'],
    area: 'replication',
    order: 370,
    outageRole: 'sideEffect',
    worsensInto: ['replicationFailed', 'replicationStale'],
    inputs: delayedReplicationInputs,
    ...dataProtectionProblem,
  },
  replicationStale: {
    name: 'Replication stale',
    description: 'A sync is more than 30 minutes overdue.',
    severities: ['warning'],
    area: 'replication',
    order: 380,
    outageRole: 'sideEffect',
    worsensInto: ['replicationFailed', 'replicationStalled'],
    inputs: delayedReplicationInputs,
    ...dataProtectionProblem,
  },
  replicationUnknown: {
    name: 'Replication not scheduled',
    shortLabel: 'No next sync',
    description:
      'Proxmox reports no next sync, and the schedule cannot be interpreted or never triggers again.',
    severities: ['warning'],
    area: 'replication',
    order: 390,
    outageRole: 'independent',
    worsensInto: ['replicationFailed', 'replicationStalled'],
    inputs: delayedReplicationInputs,
    ...dataProtectionProblem,
  },
  // Jobs are often disabled briefly for maintenance.
  replicationDisabled: {
    name: 'Replication off',
    description:
      'The replication job of an HA guest is disabled, so HA may restart the guest from an outdated replica.',
    severities: ['warning'],
    area: 'replication',
    order: 400,
    outageRole: 'independent',
    inputs: { ...delayedReplicationInputs, sections: guestSections },
    isRisk: true,
    notification: { kind: 'backup', settleMs: 30 * 60_000 },
  },
  // A new job needs time for its first sync.
  replicationIncomplete: {
    name: 'No replica',
    description: 'No sync of a replication job has completed.',
    severities: ['warning'],
    area: 'replication',
    order: 410,
    outageRole: 'sideEffect',
    worsensInto: ['replicationFailed', 'replicationStalled'],
    inputs: delayedReplicationInputs,
    notification: { kind: 'backup', settleMs: 30 * 60_000 },
    channelSettleMs: 30 * 60_000,
  },
} as const satisfies AlarmKindDefinitions;
