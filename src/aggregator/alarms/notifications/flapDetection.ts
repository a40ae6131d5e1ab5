import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { fenceTimeSeconds } from '../../../ha/prediction/haTimings.ts';

/** Recognizes the brief outages of a flapping node. They belong to the incident of its flapping warning. */

/** A node that is offline for this long is fenced, so its guests are down. */
export const maxFlapMs = fenceTimeSeconds * 1_000;

/** Whether an alarm is the warning about a flapping node. */
export function isFlappingWarning({ kind }: FleetAlarm): boolean {
  return kind === 'nodeFlapping';
}

/**
 * Whether an alarm reports only that a flapping node has left its cluster again. A loss of quorum never counts, because
 * it may have an unrelated cause.
 *
 * @param durationMs how long the alarm has lasted.
 * @param warnings the flapping warnings of all clusters.
 */
export function isFlap(alarm: FleetAlarm, durationMs: number, warnings: readonly FleetAlarm[]): boolean {
  const clusterWarnings = warnings.filter(({ cluster }) => cluster === alarm.cluster);
  if (clusterWarnings.length === 0 || durationMs >= maxFlapMs) return false;
  if (alarm.kind === 'nodeLost') return clusterWarnings.some(({ subject }) => subject === alarm.subject);
  if (alarm.kind !== 'partitioned') return false;
  // The alarm does not list the isolated nodes, so compare its guests instead. If a node without guests is also
  // isolated, it is reported once it appears offline.
  const vmids = new Set(clusterWarnings.flatMap(({ guests }) => guests.map(({ vmid }) => vmid)));
  return alarm.guests.every(({ vmid }) => vmids.has(vmid));
}
