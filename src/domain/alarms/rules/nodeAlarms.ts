import { formatCoarseDuration } from '../../../base/format.ts';
import { joinSentences } from '../../../base/text.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import { timedText } from '../../../contract/timedText.ts';
import { fenceTimeSeconds } from '../../../ha/prediction/haTimings.ts';
import { flappingThreshold, stableAfterMs } from '../../model/nodeDepartures.ts';
import { isOutagePlanned, type NodeOutage, plannedOutageMs } from '../../model/nodeOutages.ts';
import { nodeStateMessages } from '../../states/nodeStateMessages.ts';
import {
  isIsolated,
  isMaintenanceRequested,
  isNodeOffline,
  isOutageStartKnown,
} from '../../states/nodeStates.ts';
import { stateMessages } from '../../states/stateMessages.ts';
import { nameText } from '../../text/labels.ts';
import { drainButton } from '../../text/operationButtons.ts';
import { type Alarm, type AlarmDetails, clusterAlarm } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { alarmMessages } from '../alarmMessages.ts';
import { vmidOf, withUnknownStatus } from '../guestNames.ts';
import { describeCephImpactOfOutage } from './cephAlarms.ts';
import { expectedGuests } from './expectedGuests.ts';
import { hasOtherOnlineNode } from './failedNodes.ts';
import { keepOffButtons } from './keepOffButtons.ts';
import { nodeAlarmMessages as messages } from './nodeAlarmMessages.ts';
import {
  affectedGuests,
  describeGuestsDown,
  isIntentionalOutage,
  type OfflineNodeGuests,
  offlineNodeGuests,
} from './offlineNodeGuests.ts';
import { recoverGuestsButton } from './recoverGuestsButton.ts';
import { describeRecovery } from './recoveryText.ts';
import { wakeButtons } from './replicationButtons.ts';
import { describeSelfFencing, selfFencingNodes } from './selfFencing.ts';
import { mayUseSharedDisks } from './sharedDiskGuests.ts';

/**
 * Returns an alarm for each node that has failed, or has not returned from a planned outage in time. It lasts until the
 * node is back, even after HA has recovered its guests.
 */
export function nodeAlarms(input: AlarmContext): Alarm[] {
  const { source, entry, context, nowMs } = input;
  const alarms = [...source.index(entry.id).ids.node].flatMap((id) => {
    const node = source.node(id);
    const outage = source.outageOf(id);
    if (node === undefined || outage === undefined || isNodeOffline(node) !== true) return [];
    return isRemoved(input, node) ||
      isIntentionalOutage(input, node.name) ||
      isOutagePlanned(outage, nowMs) ||
      isOnlyPartitioned(input, node)
      ? []
      : [offlineNodeAlarm(input, id, node, outage)];
  });
  const [first, ...others] = alarms;
  if (first === undefined || context.quorum.tone !== 'warn') return alarms;
  return [{ ...first, explanation: `${first.explanation} ${messages.noMarginLeft()}` }, ...others];
}

/** Whether the node was removed from the cluster and left no guests behind. */
function isRemoved(input: AlarmContext, node: ClusterNode): boolean {
  return node.haState === 'gone' && affectedGuests(offlineNodeGuests(input, [node.name])).length === 0;
}

/** Whether the alarm about the partition says everything, because the node's guests are running and will keep running. */
function isOnlyPartitioned(input: AlarmContext, node: ClusterNode): boolean {
  if (!isIsolated(node) || !respondsWithoutQuorum(input, node)) return false;
  const { stillRunning, down, unknown, moved } = offlineNodeGuests(input, [node.name]);
  return (
    stillRunning.length > 0 &&
    down.length + unknown.length + moved.all === 0 &&
    selfFencingNodes(input, [node.name]).length === 0
  );
}

function respondsWithoutQuorum({ entry }: AlarmContext, { name }: ClusterNode): boolean {
  return entry.record.quorum.views.some(({ node, quorate }) => node === name && quorate === false);
}

function offlineNodeAlarm(input: AlarmContext, id: string, node: ClusterNode, outage: NodeOutage): Alarm {
  const { source, entry, nowMs } = input;
  const affected = offlineNodeGuests(input, [node.name]);
  const { down, moved } = affected;
  const sinceMs =
    node.offlineSinceMs === null
      ? outage.seenMs
      : source.toLocalTime(entry.connection.id, node.offlineSinceMs);
  const isOverdue = outage.plannedUntilMs !== null;
  const isBeforeFencing = node.haState !== 'fence' && nowMs - sinceMs < fenceTimeSeconds * 1000;
  const mayBeRunning = !isOverdue && isBeforeFencing && isLikelyLinkFailure(input, id, node);
  // An isolated node without HA resources has no active watchdog, so it keeps running.
  const willBeFenced = affected.managed.size + moved.all > 0 || outage.wasMaster;
  const isUnverified =
    !isOverdue && down.length > 0 && (isBeforeFencing || !willBeFenced) && !hasEndpoint(input, node);
  // The outage was expected, but the node was switched off with non-HA guests still running.
  const isInMaintenanceWindow =
    !isOverdue && isMaintenanceRequested(node) && outage.wasDrained && nowMs - sinceMs < plannedOutageMs;
  const common = {
    kind: 'nodeLost',
    tone: isInMaintenanceWindow ? 'warn' : 'fail',
    icon: 'debug-disconnect',
    recordId: id,
    subject: nameText(node.name),
    sinceMs,
    isRecoveryFinished:
      node.haState !== 'fence' && !affected.isWaiting && moved.all > 0 && moved.running === moved.all,
  } as const;
  const { returnedOriginals = [], originalsWithUnknownCopy = [] } = entry.record.checks ?? {};
  // The alarm about returned originals offers the same command.
  const hasOwnAlarm = (guestId: string): boolean =>
    returnedOriginals.includes(vmidOf(guestId)) && !originalsWithUnknownCopy.includes(vmidOf(guestId));
  if (isIsolated(node))
    return clusterAlarm(entry, { ...common, ...describeIsolation(input, node, affected) });
  const offersRecovery = down.length > 0 && !mayBeRunning && !affected.isWaiting;
  const leadsWithRecovery = offersRecovery && mayUseSharedDisks(input, affected.stranded);
  return clusterAlarm(entry, {
    ...common,
    ...offlineCondition(node, isOverdue),
    impact:
      mayBeRunning && down.length > 0
        ? messages.guestsUnreachable.message({ count: down.length })
        : describeGuestsDown(input, affected),
    explanation: joinSentences(
      describeRecovery(affected, nowMs),
      describeCephImpactOfOutage(input, node.name),
      isUnverified ? messages.guestsMayStillBeRunning() : null,
    ),
    nextStep: leadsWithRecovery ? messages.recoverNextStep() : stateMessages.checkPowerAndNetwork(),
    guests: mayBeRunning ? withUnknownStatus(affectedGuests(affected)) : affectedGuests(affected),
    actions: [
      ...(leadsWithRecovery ? [recoverGuestsButton(id, true)] : []),
      { label: alarmMessages.whatIf(), action: { kind: 'whatIf', id } },
      ...keepOffButtons(
        input,
        node.name,
        affected.replaced.filter(({ id }) => !hasOwnAlarm(id)),
      ),
      ...wakeButtons(input, node.name),
      ...(offersRecovery && !leadsWithRecovery ? [recoverGuestsButton(id)] : []),
    ],
  });
}

function describeIsolation(
  input: AlarmContext,
  { name }: ClusterNode,
  affected: OfflineNodeGuests,
): Pick<AlarmDetails, 'condition' | 'impact' | 'explanation' | 'nextStep' | 'guests'> {
  const { stillRunning, down, unknown } = affected;
  const count = stillRunning.length;
  const willReset = count + unknown.length > 0 && selfFencingNodes(input, [name]).length > 0;
  return {
    condition: messages.isolated,
    impact:
      count > 0 && down.length + unknown.length === 0
        ? messages.guestsRunning.message({ count })
        : describeGuestsDown(input, affected),
    explanation: joinSentences(
      nodeStateMessages.isolatedExplanation(),
      ...(willReset ? describeSelfFencing(input, [name]) : []),
      count + down.length + unknown.length + affected.moved.all > 0
        ? describeRecovery(affected, input.nowMs)
        : null,
    ),
    nextStep: nodeStateMessages.isolatedNextStep(),
    guests: affectedGuests(willReset ? { ...affected, unknown: [...unknown, ...stillRunning] } : affected),
  };
}

function offlineCondition(
  node: ClusterNode,
  isOverdue: boolean,
): Pick<AlarmDetails, 'condition' | 'timedCondition' | 'mayHaveStartedEarlier'> {
  if (node.isJoining) return { condition: messages.notJoined };
  const condition = isOverdue ? messages.notReturned : messages.offline;
  if (node.offlineSinceMs !== null && !isOutageStartKnown(node))
    return {
      condition,
      mayHaveStartedEarlier: true,
      timedCondition: timedText((age) => messages.offlineWithMinimumAge({ age })),
    };
  return isOverdue
    ? { condition, timedCondition: timedText((age) => messages.notReturnedWithAge({ age })) }
    : { condition };
}

/** Whether an offline node is probably still running: it responds without quorum, or it has dropped out before. */
function isLikelyLinkFailure(input: AlarmContext, id: string, node: ClusterNode): boolean {
  return (input.source.departuresOf(id)?.count ?? 0) > 1 || respondsWithoutQuorum(input, node);
}

/**
 * Whether the node is a configured endpoint. If it is not, a broken network between the nodes cannot be distinguished from a power
 * failure.
 */
function hasEndpoint({ entry }: AlarmContext, { name }: ClusterNode): boolean {
  return entry.record.quorum.views.some(({ node }) => node === name);
}

/** Returns a warning for each node that keeps leaving its cluster. That often ends with the node being fenced. */
export function flappingAlarms(input: AlarmContext): Alarm[] {
  const { source, entry } = input;
  return [...source.index(entry.id).ids.node].flatMap((id) => {
    const node = source.node(id);
    const departures = source.departuresOf(id);
    if (node === undefined || departures === undefined || departures.count < flappingThreshold) return [];
    const { count, firstMs, lastMs } = departures;
    const guests = expectedGuests(input, [node.name]);
    return clusterAlarm(entry, {
      kind: 'nodeFlapping',
      tone: 'warn',
      icon: 'pulse',
      recordId: id,
      subject: nameText(node.name),
      condition: messages.flapping,
      sinceMs: firstMs,
      impact: guests.length === 0 ? null : alarmMessages.guestsAtRisk.message({ count: guests.length }),
      explanation: messages.flappingExplanation({
        count,
        duration: formatCoarseDuration(Math.max(60_000, lastMs - firstMs)),
        minutes: stableAfterMs / 60_000,
      }),
      nextStep: messages.flappingNextStep(),
      guests,
      actions: [
        { label: alarmMessages.openTimeline(), action: { kind: 'timeline', id: entry.id } },
        ...(guests.length > 0 && hasOtherOnlineNode(source, entry.id, id) ? [drainButton(id)] : []),
      ],
    });
  });
}
