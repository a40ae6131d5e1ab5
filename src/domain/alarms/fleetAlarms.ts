import type { AdvisoryDetails, AlarmDisplay } from '../../contract/model/alarms/alarmUpdate.ts';
import type { AlarmAcknowledgement, FleetAlarm } from '../../contract/model/alarms/fleetAlarm.ts';
import type { PageAction } from '../../contract/pages/pageElements.ts';
import type { ClusterEntry } from '../model/fleetRecordLookup.ts';
import type { AdvisoryFields } from './advisories/advisory.ts';
import { type Alarm, severityOf } from './alarm.ts';
import { alarmKind } from './alarmKinds.ts';
import { staticHeadline } from './alarmText.ts';
import { vmidOf } from './guestNames.ts';
import { remediesFieldOf } from './remedies.ts';
import type { Acknowledgement } from './suppression/acknowledgement.ts';

/** Converts alarms between the domain model and the wire format. */

/** Removes the connection from a fleet id or an alarm id, because it differs between clients and servers. */
export function stripConnectionId(id: string, connectionId: string): string {
  return id.replace(`:${connectionId}.`, ':');
}

/**
 * Converts an alarm of a cluster to the wire format.
 *
 * @param firstSeenMs the start time for an alarm that has none of its own.
 * @param isImplied whether the views omit it, because another alarm implies it.
 */
export function toFleetAlarm(
  alarm: Alarm,
  entry: ClusterEntry,
  firstSeenMs: number,
  isImplied = false,
): FleetAlarm {
  const { record } = entry;
  const { remedies } = remediesFieldOf(entry, alarm);
  const { acknowledged, connectionId } = alarm;
  return {
    id: stripConnectionId(alarm.id, connectionId),
    kind: alarm.kind,
    severity: severityOf(alarm),
    cluster: record.key,
    subject: alarm.subject ?? record.name,
    summary: staticHeadline(alarm),
    explanation: alarm.explanation,
    nextStep: alarm.nextStep,
    // Since their release, the advisories among the alarms omit an empty list.
    ...(remedies && (remedies.length > 0 || !alarm.advisory) && { remedies }),
    guests: toWireGuests(alarm.guests),
    ...(alarm.explains && { explains: alarm.explains.map((id) => stripConnectionId(id, connectionId)) }),
    ...(alarm.advisory && {
      advisory: { subjects: [...alarm.advisory.subjects], ...(isImplied && { isImplied }) },
    }),
    sinceMs: Math.min(
      alarm.sinceMs ?? firstSeenMs,
      alarmKind(alarm.kind).startsWithEachLoss ? Number.POSITIVE_INFINITY : firstSeenMs,
    ),
    acknowledgement: acknowledged && toWireAcknowledgement(acknowledged, firstSeenMs),
  };
}

/** A dismissal has no time of its own, so it gets that of its advisory. */
function toWireAcknowledgement(
  { isDismissal, ...fields }: Acknowledgement,
  sinceMs: number,
): AlarmAcknowledgement {
  return isDismissal ? { ...fields, atMs: sinceMs } : fields;
}

/** Caches converted guest lists. An unchanged list is the same array instance, so it is converted only once. */
const wireGuests = new WeakMap<Alarm['guests'], FleetAlarm['guests']>();

function toWireGuests(guests: Alarm['guests']): FleetAlarm['guests'] {
  const converted =
    wireGuests.get(guests) ??
    guests
      .map(({ id, name, label, isStatusUnknown, isDown }) => ({
        vmid: vmidOf(id),
        name,
        label,
        ...(isStatusUnknown && { isStatusUnknown }),
        ...(isDown && { isDown }),
      }))
      .filter(({ vmid }) => Number.isInteger(vmid));
  wireGuests.set(guests, converted);
  return converted;
}

/** Returns the fields with which a client can display an alarm as if it had evaluated the rule itself. */
export function toAlarmDisplay(alarm: Alarm, hasStartTime: boolean): AlarmDisplay {
  const toRecordId = (id: string): string => stripConnectionId(id, alarm.connectionId);
  return {
    ...(alarm.advisory && { advisory: toAdvisoryDetails(alarm.advisory) }),
    tone: alarm.tone,
    icon: alarm.icon,
    recordId: toRecordId(alarm.recordId),
    subject: alarm.subject,
    condition: { code: alarm.code, params: alarm.params, text: alarm.condition },
    timedCondition: alarm.timedCondition ?? null,
    impact: alarm.impactMessage,
    hasStartTime,
    mayHaveStartedEarlier: alarm.mayHaveStartedEarlier === true,
    headlineIncludesGuest: alarm.headlineIncludesGuest === true,
    textIncludesAllGuests: alarm.textIncludesAllGuests === true,
    isRecoveryFinished: alarm.isRecoveryFinished,
    actions: alarm.actions.flatMap(({ label, action, isPremature }) => {
      const shared = mapActionIds(action, toRecordId);
      return shared === null ? [] : [{ label, action: shared, ...(isPremature && { isPremature }) }];
    }),
  };
}

function toAdvisoryDetails({ subjects: _subjects, ...details }: AdvisoryFields): AdvisoryDetails {
  return details;
}

/**
 * Converts the record ids in an action. Returns `null` for an action on the client's own settings or state, which a
 * server must not be able to offer.
 */
export function mapActionIds(action: PageAction, map: (id: string) => string): PageAction | null {
  if ('ids' in action) return { ...action, ids: action.ids.map(map) };
  if ('id' in action) return { ...action, id: map(action.id) };
  return action.kind === 'refresh' ? action : null;
}
