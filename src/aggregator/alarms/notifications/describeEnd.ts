import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { propertiesOf } from '../../../domain/alarms/alarmKinds.ts';
import { hasLeftItsJob } from '../../../domain/alarms/rules/backupAndCertificateAlarms.ts';
import type { IncidentEvent } from '../../store/records/incident.ts';
import type { AlarmView } from './alarmView.ts';
import { guestList } from './notificationText.ts';
import { notificationTextMessages as messages } from './notificationTextMessages.ts';

/** Adds to the end of an incident why it is no repair. Only an event that gets nothing added is sent as resolved. */
export function describeEnd(
  event: IncidentEvent,
  active: readonly FleetAlarm[],
  view: AlarmView,
): IncidentEvent {
  const { alarm } = event.incident;
  const harm = findHarm(event, active, view);
  if (harm !== undefined) return { ...event, harm };
  if (view.hasDismissedGuest(alarm)) return { ...event, isUnmonitored: true, wasDismissed: true };
  const uncheckedBecause = view.whyUnchecked(alarm);
  if (uncheckedBecause !== undefined) return { ...event, isUnmonitored: true, uncheckedBecause };
  if (hasLeftItsJob(alarm, active)) return { ...event, isUnmonitored: true, hasNoJob: true };
  return view.hasLeftBackupTarget(alarm) ? { ...event, isUnmonitored: true, hasLeftTarget: true } : event;
}

function findHarm(
  { incident: { alarm, startedAtMs, wasIsolated, hasStopped }, restartedNodes }: IncidentEvent,
  active: readonly FleetAlarm[],
  view: AlarmView,
): string | undefined {
  const lost = view.lostGuestsOf(alarm) ?? [];
  if (lost.length > 0) return messages.guestsVanished({ guests: guestList({ guests: lost }, 3) });
  if (hasStopped) return messages.stoppedWithoutDisk({ guests: guestList(alarm, 3) });
  const { harms = [] } = propertiesOf(alarm.kind);
  const vmids = new Set(alarm.guests.map(({ vmid }) => vmid));
  const reported = active.find(
    ({ kind, cluster, sinceMs, guests, subject, advisory }) =>
      harms.includes(kind) &&
      cluster === alarm.cluster &&
      // One advisory names all guests of its kind, so it can be older than the harm.
      (sinceMs >= startedAtMs || advisory !== undefined) &&
      (vmids.size === 0 ? subject === alarm.subject : guests.some(({ vmid }) => vmids.has(vmid))),
  );
  if (reported !== undefined) return reported.summary;
  if (restartedNodes === undefined || !wasIsolated || vmids.size === 0) return undefined;
  return messages.nodeReset({ node: alarm.subject });
}
