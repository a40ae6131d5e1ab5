import { joinSentences } from '../../base/text.ts';
import type { StateView, Tone } from '../../contract/stateView.ts';
import { alarmKind } from '../../domain/alarms/alarmKinds.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { isProblemTone, stateView } from '../../domain/states/states.ts';
import { downGuestMessages as messages } from './downGuestMessages.ts';

/** Returns the guests that a cluster's alarms report as down. A planned outage is only a warning. */
export function downGuests(model: FleetModel, clusterId: string): Map<string, Tone> {
  const down = new Map<string, Tone>();
  for (const { kind, guests } of model.alarms.forCluster(clusterId)) {
    const { hasGuestsDown, isInformational } = alarmKind(kind);
    if (hasGuestsDown !== true) continue;
    for (const { id } of guests) down.set(id, isInformational === true ? (down.get(id) ?? 'warn') : 'fail');
  }
  return down;
}

/** Returns the entry of {@link downGuests} for one guest, without building the map. */
export function downToneOf(model: FleetModel, clusterId: string, guestId: string): Tone | undefined {
  const kinds = model.alarms
    .forCluster(clusterId)
    .filter(
      ({ kind, guests }) => alarmKind(kind).hasGuestsDown === true && guests.some(({ id }) => id === guestId),
    )
    .map(({ kind }) => alarmKind(kind));
  if (kinds.length === 0) return undefined;
  return kinds.every(({ isInformational }) => isInformational === true) ? 'warn' : 'fail';
}

/** Returns the state of a guest that is down. Proxmox often reports it as merely stopped, or as unknown. */
export function downState(reported: StateView, tone: Tone, isNodeOffline: boolean): StateView {
  if (isProblemTone(reported.tone)) return reported;
  const icon = tone === 'fail' ? 'error' : 'warning';
  const isUnknown = reported.tone === 'unknown';
  return isUnknown && isNodeOffline
    ? stateView(messages.nodeOffline, tone, icon, reported.explanation)
    : stateView(
        messages.down,
        tone,
        icon,
        joinSentences(messages.downExplanation(), isUnknown ? reported.explanation : null),
      );
}
