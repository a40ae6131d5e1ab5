import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { flappingThreshold, NodeDepartureTracker } from '../../../domain/model/nodeDepartures.ts';
import { fenceTimeSeconds } from '../../../ha/prediction/haTimings.ts';
import type { Incident } from '../../store/records/incident.ts';
import type { AlarmView } from './alarmView.ts';

/** Recognizes the brief outages of a flapping node or host, which belong to one incident. */

/** A node that is offline for this long is fenced, so its guests are down. */
export const maxFlapMs = fenceTimeSeconds * 1_000;

/** An outage of a flapping host that lasts this long is sent. */
export const maxHostFlapMs = 10 * 60_000;

/** A restart of Corosync, as in an update, takes a node out for about ten seconds. Its watchdog allows 60. */
const rejoinMs = 20_000;

/**
 * Whether a current alarm may report only a restart of Corosync. An outage that is over cannot be judged this way,
 * because its node responds again in any case.
 *
 * @param durationMs how long the alarm has lasted.
 */
export function isBriefIsolation(alarm: FleetAlarm, durationMs: number, view: AlarmView): boolean {
  return durationMs < rejoinMs && view.isOnlyIsolated(alarm);
}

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

/**
 * Counts the outages of single hosts and of other clusters that fail as a whole. No other node sees them leave, so they
 * never get a flapping warning. Only the outages of an incident count. Times are monotonic.
 */
export class HostFlaps {
  readonly #departures = new NodeDepartureTracker();

  /** Records whether the alarm of an open incident is raised. */
  observe(alarm: FleetAlarm, isRaised: boolean, nowMs: number): void {
    if (alarm.kind === 'unreachable') this.#departures.observe(alarm.id, isRaised, nowMs);
  }

  isFlapping({ id }: FleetAlarm, nowMs: number): boolean {
    return (this.#departures.get(id, nowMs)?.count ?? 0) >= flappingThreshold;
  }
}

/** Whether an alarm reports an outage of a flapping host that began after the last message. */
export function isRelapse({ sinceMs }: FleetAlarm, incident: Incident | undefined): boolean {
  return incident?.isFlapping === true && sinceMs > (incident.announcedAtMs ?? sinceMs);
}
