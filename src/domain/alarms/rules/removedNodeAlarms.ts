import { formatNameList } from '../../../base/format.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { nameText } from '../../text/labels.ts';
import { type Alarm, clusterAlarm } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { alarmIdOf } from '../alarmIds.ts';
import { toAlarmGuests, withUnknownStatus } from '../guestNames.ts';
import { nodeAlarmMessages as messages } from './nodeAlarmMessages.ts';

/** Whether a complete member list lacks the node of a guest. `pvecm delnode` leaves the guests' configurations behind. */
export function isOnRemovedNode({ source, entry }: AlarmContext, { node }: Guest): boolean {
  const { state, droppedRows } = entry.record.sections.status;
  return (
    node !== null &&
    !entry.record.onlyMyGuests &&
    state === 'read' &&
    droppedRows === 0 &&
    source.node(source.nodeId(entry.id, node)) === undefined
  );
}

/** Returns an alarm for each node that was removed from the cluster and still has guests. */
export function removedNodeAlarms(input: AlarmContext): Alarm[] {
  const { source, entry } = input;
  const index = source.index(entry.id);
  const nodes = [...index.abnormalGuests].flatMap((id) => {
    const guest = source.guest(id);
    return guest?.node != null && isOnRemovedNode(input, guest) ? guest.node : [];
  });
  return [...new Set(nodes)].map((node) => {
    const guests = toAlarmGuests(source, index.guestsOn(node));
    const wasAnyRunning = guests.some(({ id }) => source.transitionOf(id) === undefined);
    return clusterAlarm(entry, {
      kind: 'nodeRemoved',
      id: alarmIdOf('nodeRemoved', entry.id, node),
      tone: wasAnyRunning ? 'fail' : 'warn',
      icon: 'circle-slash',
      subject: nameText(node),
      condition: messages.removed,
      impact: messages.guestsLeft.message({ count: guests.length }),
      explanation: messages.removedExplanation({
        names: formatNameList(
          guests.map(({ name }) => name),
          3,
        ),
      }),
      nextStep: messages.removedNextStep({ node: nameText(node) }),
      guests: withUnknownStatus(guests),
    });
  });
}
