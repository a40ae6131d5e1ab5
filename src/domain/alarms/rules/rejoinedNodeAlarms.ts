import { formatNameList } from '../../../base/format.ts';
import { joinSentences } from '../../../base/text.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import { flappingThreshold } from '../../model/nodeDepartures.ts';
import { readToleranceMs } from '../../model/nodeOutages.ts';
import { isStarting, type NodeRejoin } from '../../model/nodeRejoin.ts';
import { unexpectedStopReason } from '../../states/guestStates.ts';
import { isRecoverable, shouldBeRunning } from '../../states/haResourceStates.ts';
import { bootTimeOf, isNotReporting } from '../../states/nodeStates.ts';
import { nameText } from '../../text/labels.ts';
import { type Alarm, type AlarmGuest, clusterAlarm } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { alarmMessages } from '../alarmMessages.ts';
import { toAlarmGuests, vmidOf, withUnknownStatus } from '../guestNames.ts';
import { nodeAlarmMessages as messages } from './nodeAlarmMessages.ts';
import { startButtons } from './startObstacleAlarms.ts';

/** The alarm rule for a node that is back online while its guests are still stopped. */

const maxNames = 3;
const resetNoticeMs = 45_000;
/** How long after a boot Proxmox may list a guest's status from before the outage. */
const staleStatusMs = 60_000;

/**
 * Returns an alarm for each rejoined node whose guests are still stopped. It lasts until they start or get an
 * alarm of their own.
 */
export function rejoinedNodeAlarms(input: AlarmContext): Alarm[] {
  const { source, entry } = input;
  return [...source.index(entry.id).ids.node].flatMap((id) => {
    const node = source.node(id);
    const rejoin = source.recentRejoin(id);
    if (node === undefined || rejoin === undefined || source.nodeShutdown(id) !== undefined) return [];
    const guests = toAlarmGuests(source, guestsAwaitingStart(input, id));
    const count = guests.length;
    if (count === 0) return resetWhileFlappingAlarms(input, id, node, rejoin);
    const names = formatNameList(
      guests.map(({ name }) => name),
      maxNames,
    );
    return clusterAlarm(entry, {
      kind: 'guestsStarting',
      tone: 'warn',
      icon: 'sync',
      recordId: id,
      subject: nameText(node.name),
      condition: messages.backOnline,
      sinceMs: rejoin.atMs,
      impact: alarmMessages.guestsDown.message({ count }),
      explanation: messages.backOnlineExplanation({ count, names }),
      nextStep: messages.backOnlineNextStep(),
      textIncludesAllGuests: count <= maxNames,
      guests,
      ...(!isNotReporting(node) &&
        describeManualStarts(input, guests, messages.backOnlineExplanation({ count, names }))),
      ...(isNotReporting(node) && {
        impact: messages.guestsUnknown.message({ count }),
        explanation: messages.notReportedSinceReturn({ names }),
        guests: withUnknownStatus(guests),
      }),
    });
  });
}

/** Offers to start the guests that nothing else will start. Waiting is right only for the others. */
function describeManualStarts(
  input: AlarmContext,
  guests: readonly AlarmGuest[],
  explanation: string,
): Pick<Alarm, 'explanation' | 'nextStep' | 'actions'> | null {
  const stayingOff = new Set(input.entry.record.checks?.guestsStayingOff);
  const manual = guests.filter(({ id }) => stayingOff.has(vmidOf(id)) && !input.source.guest(id)?.isReplaced);
  if (manual.length === 0) return null;
  const names = formatNameList(
    manual.map(({ name }) => name),
    maxNames,
  );
  return {
    explanation: joinSentences(explanation, messages.willNotStart({ names, count: manual.length })),
    nextStep: messages.willNotStartNextStep({ names }),
    actions: startButtons(
      input,
      manual.map(({ id }) => id),
    ),
  };
}

/**
 * Reports a flapping node whose last outage was a reset, even if its guests were running again by its first report.
 * Channels have skipped that outage as another flap.
 */
function resetWhileFlappingAlarms(
  { source, entry, nowMs }: AlarmContext,
  id: string,
  node: ClusterNode,
  { atMs, leftAtMs = atMs }: NodeRejoin,
): Alarm[] {
  const bootMs = bootTimeOf(node, entry.record.sections.resources.readAtMs ?? 0);
  const hasRebooted =
    bootMs !== null && source.toLocalTime(entry.connection.id, bootMs) > leftAtMs - readToleranceMs;
  const isFlapping = (source.departuresOf(id)?.count ?? 0) >= flappingThreshold;
  if (!hasRebooted || !isFlapping || nowMs - atMs > resetNoticeMs) return [];
  return [
    clusterAlarm(entry, {
      kind: 'guestsStarting',
      tone: 'warn',
      icon: 'sync',
      recordId: id,
      subject: nameText(node.name),
      condition: messages.wasReset,
      sinceMs: atMs,
      explanation: messages.wasResetExplanation(),
      nextStep: messages.flappingNextStep(),
    }),
  ];
}

/**
 * Returns the fleet ids of the guests that a node's outage stopped, that have not run since it returned, and that have
 * no alarm of their own yet.
 */
export function guestsAwaitingStart({ source, entry, nowMs }: AlarmContext, nodeId: string): string[] {
  const rejoin = source.recentRejoin(nodeId);
  if (rejoin === undefined) return [];
  const node = source.node(nodeId);
  // The original of a recovered guest must stay off.
  const affected = [...rejoin.affectedGuests].filter((id) => source.guest(id)?.isReplaced !== true);
  if (isNotReporting(node)) return affected.filter((id) => source.guest(id)?.node === node?.name);
  return affected.filter((id) => {
    const guest = source.guest(id);
    if (guest?.status !== 'stopped' && guest?.status !== 'unknown') return false;
    // The guest has started and stopped again since its node rejoined.
    if ((source.transitionOf(id)?.sinceMs ?? 0) > rejoin.atMs + staleStatusMs) return false;
    const resourceId = source.resourceIdOf(id) ?? '';
    const resource = source.resource(resourceId);
    if (resource === undefined) return unexpectedStopReason(guest, entry.record) === null;
    const isInProgress = isStarting(rejoin, nowMs) || source.health(resourceId)?.state.tone === 'busy';
    return isInProgress && (shouldBeRunning(resource) || isRecoverable(resource));
  });
}
