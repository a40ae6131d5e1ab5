import { jobsWithProblems } from '../../../contract/model/replicationOf.ts';
import { isExcusedByRestart } from '../rules/failedNodes.ts';
import { areAllNodesOnline, dataProtectionProblem, guestSections } from './commonProperties.ts';
import type { AlarmInputs, AlarmKindDefinitions, InputContext } from './kindDefinition.ts';
import { remedy } from './kindDefinition.ts';

/** Whether the rules cover a target's jobs. A problem that a restart excuses may still exist. */
function isTargetEvaluated(context: InputContext, target = ''): boolean {
  const { source, cluster, clusterId } = context;
  const isSkipped = jobsWithProblems(cluster).some(
    (job) => job.target === target && isExcusedByRestart(source, clusterId, job),
  );
  return !isSkipped && areAllNodesOnline(context);
}

const delayedReplicationInputs: AlarmInputs = {
  sections: ['status'],
  isKnown: (context, _recordId, target) =>
    context.cluster.delayedReplications !== null && isTargetEvaluated(context, target),
};

const jobListInputs: AlarmInputs = {
  sections: guestSections,
  isKnown: ({ cluster }) => cluster.replication !== undefined,
};

/** The kinds of alarms about storage replication. */
export const replicationKinds = {
  replicationFailed: {
    name: 'Replication failed',
    description: 'The last attempt of a replication job failed.',
    severities: ['warning'],
    remedy: remedy.operation(
      'Fix the cause that the alarm quotes, and sync now. Repair a job that has no common snapshot.',
    ),
    area: 'replication',
    order: 320,
    outageRole: 'sideEffect',
    inputs: {
      sections: ['status'],
      isKnown: (context, _recordId, target) =>
        context.cluster.failedReplications !== null && isTargetEvaluated(context, target),
    },
    worsensInto: ['replicationRemoved'],
    isUrgentWarning: true,
    notification: { kind: 'backup', settleMs: 5_000 },
  },
  replicationStalled: {
    name: 'Replication stuck',
    description:
      'A sync has run for more than an hour and three times as long as the previous one. A first sync may run for 24 hours.',
    severities: ['warning'],
    remedy: remedy.command('Check the connection between the nodes, and the pools on both.', 'pvesr status'),
    area: 'replication',
    order: 370,
    outageRole: 'sideEffect',
    worsensInto: ['replicationRemoved', 'replicationFailed', 'replicationStale'],
    inputs: delayedReplicationInputs,
    ...dataProtectionProblem,
  },
  replicationStale: {
    name: 'Replication stale',
    description: 'A sync is more than 30 minutes overdue.',
    severities: ['warning'],
    remedy: remedy.command('Check the scheduler.', 'systemctl status pvescheduler'),
    area: 'replication',
    order: 380,
    outageRole: 'sideEffect',
    worsensInto: ['replicationRemoved', 'replicationFailed', 'replicationStalled'],
    inputs: delayedReplicationInputs,
    ...dataProtectionProblem,
  },
  replicationUnknown: {
    name: 'Replication not scheduled',
    shortLabel: 'No next sync',
    description:
      'Proxmox reports no next sync, and the schedule cannot be interpreted or never triggers again.',
    severities: ['warning'],
    remedy: remedy.operation('Change the schedule of the job.'),
    area: 'replication',
    order: 390,
    outageRole: 'independent',
    worsensInto: ['replicationRemoved', 'replicationFailed', 'replicationStalled'],
    inputs: delayedReplicationInputs,
    ...dataProtectionProblem,
  },
  // Jobs are often disabled briefly for maintenance.
  replicationDisabled: {
    name: 'Replication off',
    description:
      'The replication job of an HA guest is disabled, so HA may restart the guest from an outdated replica.',
    severities: ['warning'],
    remedy: remedy.operation('Enable the job.'),
    area: 'replication',
    order: 400,
    outageRole: 'independent',
    inputs: { ...delayedReplicationInputs, sections: guestSections },
    worsensInto: ['replicationRemoved'],
    isRisk: true,
    notification: { kind: 'backup', settleMs: 30 * 60_000 },
  },
  // A new job needs time for its first sync.
  replicationIncomplete: {
    name: 'No replica',
    description: 'No sync of a replication job has completed.',
    severities: ['warning'],
    remedy: remedy.command('Wait for the first sync, or fix its cause.', 'pvesr status'),
    area: 'replication',
    order: 410,
    outageRole: 'sideEffect',
    worsensInto: ['replicationRemoved', 'replicationFailed', 'replicationStalled'],
    inputs: delayedReplicationInputs,
    notification: { kind: 'backup', settleMs: 30 * 60_000 },
    channelSettleMs: 30 * 60_000,
  },
  // Repairing a job means removing it and creating it again.
  replicationRemoved: {
    name: 'Replication job removed',
    shortLabel: 'Not replicated',
    description: 'The last replication job of an HA guest with local disks was removed.',
    severities: ['warning'],
    remedy: remedy.operation('Replicate the guest again.'),
    area: 'replication',
    order: 405,
    outageRole: 'independent',
    inputs: jobListInputs,
    isRisk: true,
    notification: { kind: 'backup', settleMs: 90_000 },
    channelSettleMs: 90_000,
  },
  replicaFailover: {
    name: 'Failover to a replica',
    shortLabel: 'Older data',
    description: 'A guest failed over to its replica, and its former node still has newer data.',
    severities: ['warning'],
    remedy: remedy.operation(
      'To keep the newer data, disable the job before the former node returns, and copy its volumes.',
    ),
    area: 'replication',
    order: 312,
    outageRole: 'independent',
    inputs: jobListInputs,
    ...dataProtectionProblem,
    reportsLostData: true,
  },
  // A node runs its jobs one after another, and one message should cover them all.
  failoverDataLost: {
    name: 'Data lost in a failover',
    shortLabel: 'Data lost',
    description:
      'In the last 24 hours, replication has overwritten the newer data that a failover had left behind.',
    severities: ['warning'],
    remedy: remedy.step('Restore the lost data from a backup, if one has it.'),
    area: 'replication',
    order: 314,
    outageRole: 'independent',
    inputs: jobListInputs,
    notification: { kind: 'backup', settleMs: 90_000 },
    channelSettleMs: 90_000,
    reportsLostData: true,
  },
} as const satisfies AlarmKindDefinitions;
