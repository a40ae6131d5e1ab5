import { formatUtc } from '../../../base/formatTime.ts';
import {
  failoverPrefix,
  replicationPrefix,
  replicationSchedulePrefix,
} from '../../../contract/model/fleetEvent.ts';
import type { ClusterReplication } from '../../../contract/model/storage/replicationJob.ts';
import { defaultReplicationSchedule } from '../../../contract/model/storage/replicationSchedule.ts';
import { historyEventMessages as messages } from './historyEventMessages.ts';
import type { KnownStates } from './knownStates.ts';
import type { Observation } from './observe.ts';

/** Extracts the timeline states of replication jobs and failovers. */

const defaults = { kind: 'guest', node: null, name: null } as const;

/**
 * Observes whether each job exists and is enabled. The target is only a detail, because every migration changes it.
 *
 * @param findsRemovals whether to search all known subjects for the jobs that are gone.
 */
export function observeJobs(
  { jobs }: ClusterReplication,
  known: KnownStates,
  findsRemovals: boolean,
): Observation[] {
  const observed = jobs.map(
    ({ jobId: id, vmid, target, isEnabled }): Observation => ({
      ...defaults,
      subject: replicationPrefix + id,
      state: isEnabled ? 'enabled' : 'disabled',
      vmid,
      detail: messages.jobWithTarget({ id, target }),
    }),
  );
  const listed = new Set(observed.map(({ subject }) => subject));
  for (const subject of findsRemovals ? known.subjects() : []) {
    if (!subject.startsWith(replicationPrefix) || listed.has(subject)) continue;
    const id = subject.slice(replicationPrefix.length);
    observed.push({
      ...defaults,
      subject,
      state: 'removed',
      vmid: Number.parseInt(id, 10) || null,
      detail: messages.job({ id }),
    });
  }
  return observed;
}

/** Observes the schedule of each job. */
export function observeSchedules({ jobs }: ClusterReplication): Observation[] {
  return jobs.map(({ jobId: id, vmid, target, schedule }) => ({
    ...defaults,
    subject: replicationSchedulePrefix + id,
    state: schedule ?? defaultReplicationSchedule,
    vmid,
    detail: messages.jobWithTarget({ id, target }),
  }));
}

/** Observes each guest's latest failover, and what has become of its newer data. */
export function observeFailovers({ failovers }: ClusterReplication): Observation[] {
  const latest = new Map(failovers.map((failover) => [failover.vmid, failover]));
  return [...latest.values()].map(({ vmid, from, replicaAtMs, isExact, newerData, endedAtMs }) => ({
    ...defaults,
    subject: `${failoverPrefix}${vmid}`,
    state: endedAtMs === null ? 'onReplica' : newerData === 'overwritten' ? 'overwritten' : 'abandoned',
    node: from,
    vmid,
    detail:
      replicaAtMs === null
        ? messages.unknownReplica()
        : (isExact ? messages.replica : messages.replicaOrLater)({ time: formatUtc(replicaAtMs) }),
  }));
}
