import { formatAge } from '../../../base/format.ts';
import { formatDayAndTime } from '../../../base/formatTime.ts';
import type { DelayedReplication } from '../../../contract/model/storage/replication.ts';
import { formatReplicationError } from '../../../contract/model/storage/replicationError.ts';
import type { StateLabel } from '../../states/states.ts';
import { nameText } from '../../text/labels.ts';
import { type Alarm, clusterAlarm } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { alarmIdOf } from '../alarmIds.ts';
import type { AlarmKind } from '../alarmKinds.ts';
import { guestsWithVmids } from '../guestNames.ts';
import { dataProtectionAlarmMessages as messages } from './dataProtectionAlarmMessages.ts';
import { isRestarting } from './failedNodes.ts';

/** The alarm rules for storage replication jobs. */

type Job = Pick<DelayedReplication, 'vmid' | 'target'>;
type SyncedJob = Pick<DelayedReplication, 'lastSyncMs'>;

/** How an alarm describes the jobs to one target that have the same problem. */
interface Description {
  readonly kind: AlarmKind;
  readonly condition: StateLabel;
  /** The sentences about the data that is at risk. */
  readonly risk: readonly string[];
  readonly cause: string | null;
  readonly nextStep: string;
}

/**
 * Returns one alarm per target node and problem of replication jobs. Targets that are offline or have just returned are
 * skipped, because the outage has its own alarm, and Proxmox retries a job only after several minutes.
 */
export function replicationAlarms(input: AlarmContext): Alarm[] {
  const { source, entry } = input;
  const jobsWithProblem = (problem: DelayedReplication['problem']): DelayedReplication[] =>
    (entry.record.delayedReplications ?? []).filter((job) => job.problem === problem);
  // Without HA, a guest is never started from its replica automatically.
  const disabled = (entry.record.disabledReplications ?? []).filter(
    ({ vmid }) => source.guest(source.guestId(entry.id, vmid))?.haManaged === 'managed',
  );
  return [
    ...alarmsByTarget(input, entry.record.failedReplications ?? [], (jobs) => ({
      kind: 'replicationFailed',
      risk: describeRisk(input, jobs),
      condition: messages.failed,
      cause:
        jobs[0]?.error == null
          ? null
          : messages.replicationError({ error: formatReplicationError(jobs[0].error) }),
      nextStep: messages.replicationNextStep(),
    })),
    ...alarmsByTarget(input, jobsWithProblem('stalled'), (jobs) => ({
      kind: 'replicationStalled',
      risk: describeRisk(input, jobs),
      condition: messages.replicationStalled,
      cause:
        jobs[0]?.runningSinceMs == null
          ? null
          : messages.syncRunningSince({
              time: formatDayAndTime(source.toLocalTime(entry.connection.id, jobs[0].runningSinceMs)),
            }),
      nextStep: messages.replicationStalledNextStep(),
    })),
    ...alarmsByTarget(input, jobsWithProblem('stale'), (jobs) => ({
      kind: 'replicationStale',
      risk: describeRisk(input, jobs),
      condition: messages.replicationStale,
      cause: messages.syncOverdue(),
      nextStep: messages.schedulerNextStep(),
    })),
    ...alarmsByTarget(input, jobsWithProblem('unknown'), (jobs) => ({
      kind: 'replicationUnknown',
      risk: describeRisk(input, jobs),
      condition: messages.replicationNotScheduled,
      cause: messages.noNextSync(),
      nextStep: messages.noNextSyncNextStep(),
    })),
    ...alarmsByTarget(input, jobsWithProblem('neverCompleted'), (jobs) => {
      const isRunning = jobs.some(({ runningSinceMs }) => runningSinceMs !== null);
      return {
        kind: 'replicationIncomplete',
        risk: describeRisk(input, jobs),
        condition: messages.replicationIncomplete,
        cause: isRunning ? messages.firstSyncRunning() : null,
        nextStep: isRunning ? messages.firstSyncNextStep() : messages.schedulerNextStep(),
      };
    }),
    ...alarmsByTarget(input, disabled, () => ({
      kind: 'replicationDisabled',
      risk: [messages.disabledRisk()],
      condition: messages.replicationDisabled,
      cause: null,
      nextStep: messages.replicationDisabledNextStep(),
    })),
  ];
}

function alarmsByTarget<T extends Job>(
  input: AlarmContext,
  allJobs: readonly T[],
  describe: (jobs: readonly T[]) => Description,
): Alarm[] {
  const { source, entry } = input;
  const targets = new Set(allJobs.map(({ target }) => target));
  return [...targets]
    .filter(
      (target) =>
        !source.isOffline(entry.id, target) && !isRestarting(source, source.nodeId(entry.id, target)),
    )
    .map((target) => {
      const jobs = allJobs.filter((job) => job.target === target);
      const { kind, condition, risk, cause, nextStep } = describe(jobs);
      return clusterAlarm(entry, {
        kind,
        id: alarmIdOf(kind, entry.id, target),
        tone: 'warn',
        icon: 'sync-ignored',
        recordId: source.nodeId(entry.id, target),
        subject: messages.replication({ node: nameText(target) }),
        condition,
        impact: messages.notReplicated.message({ count: jobs.length }),
        explanation: [...risk, ...(cause === null ? [] : [cause])].join(' '),
        nextStep,
        guests: guestsWithVmids(
          input,
          jobs.map(({ vmid }) => vmid),
        ),
      });
    });
}

function describeRisk({ source, entry, nowMs }: AlarmContext, jobs: readonly SyncedJob[]): string[] {
  const oldestMs = jobs.reduce(
    (oldest, { lastSyncMs }) => Math.min(oldest, lastSyncMs ?? 0),
    Number.POSITIVE_INFINITY,
  );
  if (oldestMs === 0) return [messages.neverReplicated(), messages.noReplicaRisk()];
  const age = formatAge(nowMs - source.toLocalTime(entry.connection.id, oldestMs));
  return [messages.oldestReplica({ age }), messages.replicationRisk()];
}
