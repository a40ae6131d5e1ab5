import type { StateView } from '../../contract/stateView.ts';
import type { Alarm } from '../../domain/alarms/alarm.ts';
import { alarmKind, shortAlarmLabel } from '../../domain/alarms/alarmKinds.ts';
import { downGuestMessages } from '../../domain/effective/displayedStateMessages.ts';
import { guestStateMessages } from '../../domain/states/guestStateMessages.ts';
import { haResourceStateMessages } from '../../domain/states/haResourceStateMessages.ts';
import { nodeStateMessages } from '../../domain/states/nodeStateMessages.ts';
import { stateMessages } from '../../domain/states/stateMessages.ts';
import { storageStateMessages } from '../../domain/states/storageStateMessages.ts';
import { commonMessages } from '../text/commonMessages.ts';
import type { DetailedFact } from './rowDescription.ts';
import { treeMessages } from './treeMessages.ts';

/** Short forms of alarms and states, for tree rows in which the full text does not fit. */

/**
 * Returns the short forms of an alarm's headline, longest first.
 *
 * @param count the number of offline nodes that the alarm covers.
 */
export function briefAlarmTexts({ kind, subject, params }: Alarm, count = 1): string[] {
  const { scope, hasGuestsDown } = alarmKind(kind);
  const label = shortAlarmLabel(kind, { percent: '', ...params, count });
  return scope === 'guests' && hasGuestsDown === true && subject !== null
    ? [treeMessages.subjectDown({ subject }), label]
    : [label];
}

const briefStates: ReadonlyMap<unknown, () => string> = new Map<unknown, () => string>([
  [guestStateMessages.stoppedUnexpectedly.code, downGuestMessages.down],
  [guestStateMessages.notStartedAtBoot.code, treeMessages.notStarted],
  [guestStateMessages.prelaunch.code, haResourceStateMessages.starting],
  [guestStateMessages.frozen.code, treeMessages.frozen],
  [guestStateMessages.ioError.code, treeMessages.ioError],
  [guestStateMessages.internalError.code, haResourceStateMessages.error],
  [guestStateMessages.unknown.code, commonMessages.unknown],
  [guestStateMessages.locked.code, treeMessages.locked],
  [haResourceStateMessages.notStartedByHa.code, treeMessages.notRunning],
  [haResourceStateMessages.rebalancing.code, haResourceStateMessages.starting],
  [haResourceStateMessages.stoppedByNodeShutdown.code, haResourceStateMessages.stopped],
  [haResourceStateMessages.ignored.code, treeMessages.ignored],
  [haResourceStateMessages.migratingFromNode.code, haResourceStateMessages.migrating],
  [haResourceStateMessages.relocatingFromNode.code, haResourceStateMessages.relocating],
  [haResourceStateMessages.awaitingFencing.code, treeMessages.fencing],
  [haResourceStateMessages.noEligibleNode.code, treeMessages.noTarget],
  [haResourceStateMessages.removing.code, treeMessages.leavingHa],
  [nodeStateMessages.rejoining.code, treeMessages.rejoining],
  [nodeStateMessages.starting.code, haResourceStateMessages.starting],
  [nodeStateMessages.noLrmStatus.code, treeMessages.noLrmStatus],
  [nodeStateMessages.inMinority.code, () => shortAlarmLabel('quorumLost')],
  [storageStateMessages.unavailableOnNodes.code, storageStateMessages.unavailable],
]);

const briefLastKnownStates: ReadonlyMap<unknown, () => string> = new Map<unknown, () => string>([
  [guestStateMessages.running.code, treeMessages.wasRunning],
  [guestStateMessages.stopped.code, commonMessages.wasStopped],
  [haResourceStateMessages.started.code, treeMessages.wasStarted],
  [haResourceStateMessages.stopped.code, commonMessages.wasStopped],
  [nodeStateMessages.online.code, treeMessages.wasOnline],
]);

/** Converts a state to a part of a row's description, with shorter variants for narrow rows. */
export function stateFact(state: StateView, text = state.label): DetailedFact {
  const { code, params, label, shortLabel } = state;
  const brief =
    code === stateMessages.lastKnown.code
      ? (briefLastKnownStates.get(params.stateCode) ?? treeMessages.lastKnown)
      : briefStates.get(code);
  return { text, shorterTexts: [label, shortLabel, ...(brief === undefined ? [] : [brief()])] };
}

/** Formats the count of a problem category, such as "2 waiting for fencing", with a shorter variant for narrow rows. */
export function categoryFact({ category, count }: { category: string; count: number }): DetailedFact {
  return { text: `${count} ${category}`, shorterTexts: [treeMessages.affected({ count })] };
}
