import { formatAge, formatNameList } from '../../../base/format.ts';
import { formatDayAndTime } from '../../../base/formatTime.ts';
import { groupBy } from '../../../base/groupBy.ts';
import { joinSentences } from '../../../base/text.ts';
import { holdsNewerData, jobsWithProblems, noReplication } from '../../../contract/model/replicationOf.ts';
import { formatReplicationError, hasDiverged } from '../../../contract/model/storage/replicationError.ts';
import type { ReplicationJob } from '../../../contract/model/storage/replicationJob.ts';
import { hasJobFailed } from '../../../contract/model/storage/replicationJobState.ts';
import type { ActionButton } from '../../../contract/pages/pageElements.ts';
import { adviceForError } from '../../states/errorAdvice.ts';
import type { StateLabel } from '../../states/states.ts';
import { nameText } from '../../text/labels.ts';
import { operationButton, rootButton } from '../../text/operationButtons.ts';
import { type Alarm, clusterAlarm } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { alarmIdOf } from '../alarmIds.ts';
import type { AlarmKind } from '../alarmKinds.ts';
import { guestsWithVmids } from '../guestNames.ts';
import { dataProtectionAlarmMessages as messages } from './dataProtectionAlarmMessages.ts';
import { isExcusedByRestart } from './failedNodes.ts';
import { jobButtons, logButtons } from './replicationButtons.ts';

/** The alarm rules for storage replication jobs. */

const maxCauses = 4;

/** How an alarm describes the jobs to one target that have the same problem. */
interface Description {
  readonly kind: AlarmKind;
  readonly condition: StateLabel;
  /** The sentences about the data that is at risk. */
  readonly risk: readonly string[];
  readonly cause: string | null;
  readonly nextStep: string;
  readonly actions?: readonly ActionButton[];
}

/** Returns one alarm per target node and problem of replication jobs. An offline target has its own alarm. */
export function replicationAlarms(input: AlarmContext): Alarm[] {
  const { source, entry } = input;
  const reported = jobsWithProblems(entry.record).filter(
    (job) => !source.isOffline(entry.id, job.target) && !isExcusedByRestart(source, entry.id, job),
  );
  // The advice to get a job running would destroy the data that a failover has left on its target.
  const repairable = reported.filter((job) => !targetHasNewerData(input, job));
  const jobsWithProblem = (problem: ReplicationJob['delay']): ReplicationJob[] =>
    repairable.filter(({ delay }) => delay === problem);
  // Without HA, a guest is never started from its replica automatically.
  const disabled = repairable.filter(
    ({ vmid, isEnabled }) =>
      !isEnabled && source.guest(source.guestId(entry.id, vmid))?.haManaged === 'managed',
  );
  return [
    ...removedJobAlarms(input),
    ...alarmsByTarget(input, reported.filter(hasJobFailed), (jobs) => ({
      kind: 'replicationFailed',
      risk: describeRisk(input, jobs),
      condition: messages.failed,
      cause: describeCauses(jobs),
      nextStep: describeRepair(input, jobs),
      actions: [
        ...jobButtons(
          input,
          'repair_replication',
          jobs.filter((job) => hasDiverged(job) && repairable.includes(job)),
        ),
        ...jobButtons(
          input,
          'sync_replication',
          jobs.filter((job) => !hasDiverged(job) && repairable.includes(job)),
        ),
      ],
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
      actions: jobButtons(input, 'schedule_replication', jobs),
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
    ...alarmsByTarget(input, disabled, (jobs) => ({
      kind: 'replicationDisabled',
      risk: [messages.disabledRisk()],
      condition: messages.replicationDisabled,
      cause: null,
      nextStep: messages.replicationDisabledNextStep(),
      actions: jobButtons(input, 'enable_replication', jobs),
    })),
  ];
}

function alarmsByTarget(
  input: AlarmContext,
  allJobs: readonly ReplicationJob[],
  describe: (jobs: readonly ReplicationJob[]) => Description,
): Alarm[] {
  const { source, entry } = input;
  const targets = new Set(allJobs.map(({ target }) => target));
  return [...targets].map((target) => {
    const jobs = allJobs.filter((job) => job.target === target);
    const { kind, condition, risk, cause, nextStep, actions = [] } = describe(jobs);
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
      actions: [...actions, ...logButtons(input, jobs)],
      guests: guestsWithVmids(
        input,
        jobs.map(({ vmid }) => vmid),
      ),
    });
  });
}

function removedJobAlarms(input: AlarmContext): Alarm[] {
  const guests = guestsWithVmids(
    input,
    input.entry.record.replication?.unreplicatedVmids.toSorted((a, b) => a - b) ?? [],
  );
  if (guests[0] === undefined) return [];
  // Guests on different nodes need different targets.
  const replicate = operationButton('replicate', [guests[0].id]);
  return [
    clusterAlarm(input.entry, {
      kind: 'replicationRemoved',
      tone: 'warn',
      icon: 'sync-ignored',
      subject: formatNameList(
        guests.map(({ name }) => name),
        2,
      ),
      condition: messages.noLongerReplicated,
      explanation: messages.replicationRemoved({ count: guests.length }),
      nextStep: messages.replicationRemovedNextStep(),
      guests,
      actions: [replicate, rootButton(replicate)],
      headlineIncludesGuest: true,
    }),
  ];
}

function targetHasNewerData({ entry }: AlarmContext, job: ReplicationJob): boolean {
  return holdsNewerData(entry.record.replication ?? noReplication, job.vmid, job.target);
}

function jobParams(jobs: readonly ReplicationJob[]) {
  return {
    count: jobs.length,
    jobs: formatNameList(
      jobs.map(({ jobId }) => nameText(jobId)),
      5,
    ),
  };
}

function describeCauses(jobs: readonly ReplicationJob[]): string | null {
  const causes = [
    ...groupBy(jobs, ({ cause, error }) => formatReplicationError(cause ?? error ?? '')),
  ].filter(([error]) => error !== '');
  const others = causes.slice(maxCauses).flatMap(([, group]) => group);
  if (causes.length === 0) return null;
  return joinSentences(
    ...causes
      .slice(0, maxCauses)
      .map(([error, group]) => messages.replicationError({ ...jobParams(group), error })),
    others.length === 0 ? null : messages.otherReplicationErrors(jobParams(others)),
  );
}

function describeRepair(input: AlarmContext, jobs: readonly ReplicationJob[]): string {
  const holding = jobs.filter((job) => targetHasNewerData(input, job));
  const diverged = jobs.filter(hasDiverged);
  return joinSentences(
    holding.length === 0 ? null : messages.saveNewerDataFirst(jobParams(holding)),
    diverged.length === 0 ? null : messages.recreateJobs(jobParams(diverged)),
    ...new Set(jobs.map(({ cause, error }) => adviceForError(cause ?? error))),
    diverged.length === jobs.length ? null : messages.replicationNextStep(),
  );
}

function describeRisk(input: AlarmContext, jobs: readonly ReplicationJob[]): string[] {
  const { source, entry, nowMs } = input;
  const syncsMs = jobs.flatMap(({ lastSyncMs }) => lastSyncMs ?? []);
  const holding = jobs.filter((job) => targetHasNewerData(input, job));
  const unsynced = jobs.filter((job) => job.lastSyncMs === null && !holding.includes(job));
  // A restore or a failover resets a job's state, but leaves the volumes on its target.
  const outdated = unsynced.filter(
    (job) =>
      hasDiverged(job) ||
      (job.runningSinceMs === null && Object.values(job.targetVolumes).some((ids) => ids?.length)),
  );
  const risks = outdated.length === 0 ? [] : [messages.outdatedReplica(jobParams(outdated))];
  if (holding.length > 0) risks.push(messages.divergedByFailover(jobParams(holding)));
  if (outdated.length < unsynced.length) risks.push(messages.neverReplicated(), messages.noReplicaRisk());
  if (syncsMs.length === 0) return risks;
  const age = formatAge(nowMs - source.toLocalTime(entry.connection.id, Math.min(...syncsMs)));
  return [...risks, messages.oldestReplica({ age }), messages.replicationRisk()];
}
