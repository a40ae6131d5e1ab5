import { formatNameList } from '../../../base/format.ts';
import { joinSentences } from '../../../base/text.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import { timedText } from '../../../contract/timedText.ts';
import {
  guestsStoppedSince,
  isOutagePlanned,
  type NodeOutage,
  type NodeShutdown,
  readToleranceMs,
} from '../../model/nodeOutages.ts';
import { shouldBeRunning } from '../../states/haResourceStates.ts';
import { isMaintenanceRequested, plannedOfflineState } from '../../states/nodeStates.ts';
import { intentionallyOffMessages } from '../../states/stateMessages.ts';
import { nameText } from '../../text/labels.ts';
import { type Alarm, type AlarmDetails, type AlarmGuest, clusterAlarm } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { alarmMessages } from '../alarmMessages.ts';
import { toAlarmGuests } from '../guestNames.ts';
import { describeCephImpactOfOutage } from './cephAlarms.ts';
import { nodeAlarmMessages as messages } from './nodeAlarmMessages.ts';
import {
  affectedGuests,
  describeGuestsDown,
  isIntentionalOutage,
  offlineNodeGuests,
} from './offlineNodeGuests.ts';
import { describeRecovery } from './recoveryText.ts';
import { guestsAwaitingStart } from './rejoinedNodeAlarms.ts';
import { wakeButtons } from './replicationButtons.ts';

/** The alarm rules for nodes that are shutting down, rebooting or powered off for maintenance. */

const maxNames = 3;
/** A shutdown that keeps guests down for this long without taking the node offline is stuck. */
const stuckShutdownMs = 10 * 60_000;

/** The fields of the alarm that depend on whether the node is still shutting down or already offline. */
type PhaseDetails = Omit<AlarmDetails, 'kind'> & Pick<Alarm, 'guests'>;

const joiningDetails: PhaseDetails = {
  tone: 'warn',
  icon: 'sync',
  condition: messages.joining,
  impact: null,
  explanation: messages.joiningExplanation(),
  nextStep: messages.joiningNextStep(),
  guests: [],
};

/**
 * Returns one alarm for each node in a clean shutdown, a reboot or offline maintenance. It lasts from the first stopped
 * guest until the node is back. If the node does not return in time, the alarm for an offline node replaces it.
 */
export function plannedOutageAlarms(input: AlarmContext): Alarm[] {
  const { source, entry } = input;
  return [...source.index(entry.id).ids.node].flatMap((id) => {
    const node = source.node(id);
    const details = node === undefined ? null : phaseDetails(input, id, node);
    if (node === undefined || details === null) return [];
    return clusterAlarm(entry, {
      kind: 'plannedOutage',
      recordId: id,
      subject: nameText(node.name),
      impact: alarmMessages.guestsDown.message({ count: details.guests.length }),
      ...details,
    });
  });
}

function phaseDetails(input: AlarmContext, id: string, node: ClusterNode): PhaseDetails | null {
  const { source, nowMs } = input;
  const outage = source.outageOf(id);
  const shutdown = source.nodeShutdown(id);
  if (outage !== undefined && isIntentionalOutage(input, node.name))
    return intentionallyOffDetails(input, node);
  if (outage !== undefined && node.isJoining) return isOutagePlanned(outage, nowMs) ? joiningDetails : null;
  if (outage !== undefined)
    return isOutagePlanned(outage, nowMs) && node.haState !== 'gone'
      ? offlineDetails(input, id, node, outage)
      : null;
  return shutdown === undefined ? null : shuttingDownDetails(input, id, node, shutdown);
}

function namesText(guests: readonly AlarmGuest[]): string {
  return formatNameList(
    guests.map(({ name }) => name),
    maxNames,
  );
}

function shuttingDownDetails(
  input: AlarmContext,
  nodeId: string,
  node: ClusterNode,
  { mode, seenMs }: NodeShutdown,
): PhaseDetails | null {
  const { source, entry, nowMs } = input;
  const managed = [...source.index(entry.id).resourcesOn(node.name)].flatMap((id) => {
    const resource = source.resource(id);
    const guest = source.guestOf(id);
    const isDown = resource !== undefined && guest?.status === 'stopped' && shouldBeRunning(resource);
    return isDown ? source.guestId(entry.id, guest.vmid) : [];
  });
  const startMs =
    node.shutdownSinceMs === null ? seenMs : source.toLocalTime(entry.connection.id, node.shutdownSinceMs);
  const unmanaged = [
    ...guestsStoppedSince(source, entry.id, node.name, Math.min(startMs, seenMs) - readToleranceMs),
    ...guestsAwaitingStart(input, nodeId),
  ].filter((id) => source.resourceIdOf(id) === undefined);
  const guests = toAlarmGuests(source, [...managed, ...unmanaged]);
  if (guests.length === 0) return null;
  const isStuck = nowMs - seenMs >= stuckShutdownMs;
  const willFailOver = mode === 'failover' && managed.length > 0;
  const names = namesText(guests);
  return {
    tone: isStuck ? 'fail' : 'warn',
    icon: 'debug-stop',
    condition: isStuck ? messages.shutdownStuck : messages.shuttingDown,
    explanation: willFailOver
      ? messages.shuttingDownFailoverExplanation({ names })
      : messages.shuttingDownFreezeExplanation({ names }),
    nextStep: isStuck
      ? messages.shutdownStuckNextStep()
      : willFailOver
        ? messages.waitForHa()
        : messages.waitForNode(),
    textIncludesAllGuests: guests.length <= maxNames,
    guests,
  };
}

function offlineDetails(
  input: AlarmContext,
  id: string,
  node: ClusterNode,
  outage: NodeOutage,
): PhaseDetails {
  const { source, entry, nowMs } = input;
  const mode = isMaintenanceRequested(node)
    ? 'failover'
    : (source.shutdownMode(entry.id, node.name) ?? 'freeze');
  const affected = offlineNodeGuests(input, [node.name]);
  const { down, unknown, outcomes, moved } = affected;
  const { icon, nextStep } = plannedOfflineState(mode, null);
  const hasUnrecoverableGuest =
    outcomes?.some(({ outcome }) => outcome === 'stuck' || outcome === 'fails') === true;
  const isFrozen = down.length > 0 && mode === 'freeze' && !affected.isWaiting && moved.all === 0;
  return {
    tone: hasUnrecoverableGuest ? 'fail' : 'warn',
    icon,
    condition: messages.plannedOffline,
    timedCondition: timedText((age) => messages.plannedOfflineWithAge({ age })),
    sinceMs: source.health(id)?.state.sinceMs ?? outage.seenMs,
    impact: describeGuestsDown(input, affected),
    explanation: joinSentences(
      isFrozen
        ? messages.frozenGuests({ count: down.length, names: namesText(down) })
        : describeRecovery(affected, nowMs),
      describeCephImpactOfOutage(input, node.name),
    ),
    nextStep: nextStep ?? '',
    guests: affectedGuests(affected),
    textIncludesAllGuests:
      down.length <= maxNames && unknown.length + moved.starting === 0 && outcomes !== null,
    actions: wakeButtons(input, node.name),
  };
}

/** A node that is intentionally off has an alarm only if it has guests that may have been running. */
function intentionallyOffDetails(input: AlarmContext, node: ClusterNode): PhaseDetails | null {
  const affected = offlineNodeGuests(input, [node.name]);
  const guests = affectedGuests(affected);
  if (guests.length === 0) return null;
  return {
    tone: 'warn',
    icon: 'circle-slash',
    condition: intentionallyOffMessages.condition,
    impact: describeGuestsDown(input, affected),
    explanation: intentionallyOffMessages.unknownGuestsExplanation({ names: namesText(guests) }),
    nextStep: intentionallyOffMessages.unknownGuestsNextStep(),
    textIncludesAllGuests: guests.length <= maxNames,
    guests,
  };
}
