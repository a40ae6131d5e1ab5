import type { ClusterNode } from '../../contract/model/node.ts';
import { timedText } from '../../contract/timedText.ts';
import type { ClusterEntry } from '../model/connectedRecords.ts';
import type { NodeOutage } from '../model/nodeOutages.ts';
import { isMaintenanceRequested, isNodeOffline, isOutageStartKnown } from '../states/nodeStates.ts';
import { stateMessages } from '../states/stateMessages.ts';
import type { StateLabel } from '../states/states.ts';
import { nameText } from '../text/labels.ts';
import { operationButton } from '../text/operationButtons.ts';
import { type Alarm, clusterAlarm } from './alarm.ts';
import type { AlarmContext } from './alarmContext.ts';
import { alarmMessages } from './alarmMessages.ts';
import type { AlarmSource } from './alarmSource.ts';
import { nodeAlarmMessages as messages } from './nodeAlarmMessages.ts';
import { offlineNodeGuests } from './offlineNodeGuests.ts';
import { describeRecovery } from './recoveryText.ts';

/**
 * Returns an alarm for each node that is unexpectedly offline. It lasts until the node is back, even after HA has
 * recovered its guests.
 */
export function nodeAlarms(input: AlarmContext): Alarm[] {
  const { source, entry, context } = input;
  const alarms = [...source.index(entry.id).ids.node].flatMap((id) => {
    const node = source.node(id);
    const outage = source.outageOf(id);
    if (node === undefined || outage === undefined || isNodeOffline(node) !== true) return [];
    return isExpected(node, outage) || source.shutdownOf(entry.id, node.name) !== null
      ? []
      : [offlineNodeAlarm(input, id, node, outage)];
  });
  const [first, ...others] = alarms;
  if (first === undefined || context.quorum.tone !== 'warn') return alarms;
  return [{ ...first, explanation: `${first.explanation} ${messages.noMarginLeft()}` }, ...others];
}

/** Whether the node was removed from the cluster or drained for maintenance. */
function isExpected(node: ClusterNode, outage: NodeOutage): boolean {
  if (node.haState === 'gone') return true;
  if (node.haState === 'fence') return false;
  return isMaintenanceRequested(node) && outage.wasDrained;
}

function offlineNodeAlarm(input: AlarmContext, id: string, node: ClusterNode, outage: NodeOutage): Alarm {
  const { source, entry, nowMs } = input;
  const affected = offlineNodeGuests(input, [node.name]);
  const { down, unknownCount, moved } = affected;
  const mayBeOlder = node.lostSinceMs !== null && !isOutageStartKnown(node);
  return clusterAlarm(entry, {
    kind: 'nodeLost',
    tone: 'fail',
    icon: 'debug-disconnect',
    recordId: id,
    subject: nameText(node.name),
    condition: messages.offline,
    ...(mayBeOlder
      ? { mayBeOlder, timedCondition: timedText((age) => messages.offlineWithMinimumAge({ age })) }
      : {}),
    sinceMs:
      node.lostSinceMs === null ? outage.seenMs : source.toLocalTime(entry.connection.id, node.lostSinceMs),
    impact: describeImpact(down.length, unknownCount, isGuestListLoaded(source, entry)),
    explanation: describeRecovery(affected, nowMs),
    nextStep: stateMessages.checkPowerAndNetwork(),
    guests: down.map(({ id: guestId, label, name }) => ({ id: guestId, label, name })),
    isRecoveryFinished:
      node.haState !== 'fence' && !affected.isWaiting && moved.all > 0 && moved.running === moved.all,
    actions: [
      { label: alarmMessages.whatIf(), action: { kind: 'whatIf', id } },
      operationButton('wake_node', [id]),
    ],
  });
}

/** Whether the guest list of a cluster has been loaded at least once. */
function isGuestListLoaded(source: AlarmSource, { id, record }: ClusterEntry): boolean {
  return record.sections.resources.state === 'read' || source.index(id).ids.guest.size > 0;
}

function describeImpact(count: number, unknown: number, isListComplete: boolean): StateLabel {
  if (count === 0 && unknown === 0)
    return isListComplete ? messages.noGuestsDown : messages.guestStatusUnknown;
  if (count === 0) return messages.guestsUnknown.message({ count: unknown });
  if (unknown === 0)
    return (isListComplete ? alarmMessages.guestsDown : messages.minimumGuestsDown).message({ count });
  return (isListComplete ? messages.guestsDownAndUnknown : messages.minimumGuestsDownAndUnknown).message({
    count,
    unknown,
  });
}
