import { deepEqual } from '../../../base/deepEqual.ts';
import { formatNameList } from '../../../base/format.ts';
import { joinSentences } from '../../../base/text.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { operationBlocker, toOperationConditions } from '../../../contract/operate/preconditions.ts';
import type { ActionButton, PageAction } from '../../../contract/pages/pageElements.ts';
import type { ClusterEntry } from '../../model/fleetRecordLookup.ts';
import type { Alarm } from '../alarm.ts';
import type { AlarmSource } from '../alarmSource.ts';
import { staticHeadline } from '../alarmText.ts';
import { placeOf } from '../futileRemedies.ts';
import { namesOf } from '../guestNames.ts';
import { isRemedy } from '../remedies.ts';
import { checkAlarmMessages } from '../rules/checkAlarmMessages.ts';
import { causeMessages as messages } from './causeMessages.ts';
import type { StorageFault, StorageFaults } from './storageFaults.ts';

type GuestAction = Extract<PageAction, { kind: 'operate' | 'rootCommand' | 'recover' }>;

/**
 * Marks the remedies that a precondition, a failed storage or a second copy would defeat, and leads with the fix of that
 * obstacle's alarm. A remedy for several guests keeps those for which it can work. It uses only the cached records.
 */
export function withCheckedRemedies(
  source: AlarmSource,
  entry: ClusterEntry,
  alarm: Alarm,
  faults: StorageFaults,
  obstacles: readonly Alarm[],
): Alarm {
  const blockedBy = new Map<Guest, Alarm>();
  let hasOthers = false;
  const actions = alarm.actions.map((button): ActionButton => {
    const { action } = button;
    if (
      button.isFutile ||
      (action.kind !== 'operate' && action.kind !== 'rootCommand' && action.kind !== 'recover')
    )
      return button;
    const ids = action.ids.filter((id) => {
      const guest = source.guest(id);
      if (guest === undefined) return true;
      const isPossible = meetsPreconditions(entry, action, guest);
      const cause =
        obstacles.find((other) => isObstacleTo(other, action, isPossible) && hasGuest(other, id)) ??
        findFault(action, guest, faults)?.alarm;
      if (cause !== undefined && cause.id !== alarm.id) blockedBy.set(guest, cause);
      return cause === undefined && isPossible;
    });
    if (ids.length === action.ids.length) return button;
    hasOthers ||= ids.length > 0;
    return ids.length > 0 ? { ...button, action: { ...action, ids } } : { ...button, isPremature: true };
  });
  if (actions.every((button, index) => button === alarm.actions[index])) return alarm;
  // Beside a premature remedy, views lead with the first other button.
  const isOrdered = alarm.actions.some(({ isPremature }) => isPremature);
  const ordered = isOrdered ? actions : actions.toSorted((a, b) => Number(canLead(b)) - Number(canLead(a)));
  const [cause] = blockedBy.values();
  if (cause === undefined) return { ...alarm, actions: ordered };
  const problem = staticHeadline({ ...cause, impact: null });
  const names = [...blockedBy].flatMap(([guest, own]) => (own === cause ? namesOf(guest).name : []));
  const lead = hasOthers ? undefined : (cause.actions.find(canLead) ?? cause.actions[0]);
  return {
    ...alarm,
    nextStep: hasOthers
      ? joinSentences(alarm.nextStep, messages.fixFirstFor({ guests: formatNameList(names, 3), problem }))
      : joinSentences(messages.fixFirst({ problem }), alarm.nextStep),
    actions:
      lead === undefined
        ? ordered
        : [lead, ...ordered.filter(({ action }) => !deepEqual(action, lead.action))],
  };
}

/** Whether an alarm is about a state of its guests that can defeat another alarm's remedy. */
export function isGuestObstacle({ kind, code }: Alarm): boolean {
  return kind === 'staleLock' || code === checkAlarmMessages.mayRunOnFormerNode.code;
}

function isObstacleTo({ kind }: Alarm, action: GuestAction, meetsPreconditions: boolean): boolean {
  return kind === 'staleLock'
    ? !meetsPreconditions
    : action.kind === 'recover' || action.operation === 'start';
}

function hasGuest({ guests }: Alarm, id: string): boolean {
  return guests.some((guest) => guest.id === id);
}

function canLead(button: ActionButton): boolean {
  return isRemedy(button) && button.isPremature !== true;
}

function meetsPreconditions({ record }: ClusterEntry, action: GuestAction, guest: Guest): boolean {
  // The buttons for an offline node are futile, and a recovery takes several operations.
  if (action.kind === 'recover') return record.quorum.state !== 'notQuorate';
  return operationBlocker(action.operation, toOperationConditions(record, guest, false)) === null;
}

function findFault(action: GuestAction, guest: Guest, faults: StorageFaults): StorageFault | undefined {
  if (faults.all.length === 0) return undefined;
  switch (action.kind === 'recover' ? 'start' : action.operation) {
    case 'start':
    case 'resume':
    case 'sync_replication':
      return faults.ofGuest(guest);
    case 'backup': {
      const own = faults.ofGuest(guest);
      const target = faults.ofStorage(placeOf('options' in action ? action.options : undefined), guest.node);
      return target ?? (own?.isFull === false ? own : undefined);
    }
    default:
      return undefined;
  }
}
