import { formatNameList } from '../../base/format.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import { timedText } from '../../contract/timedText.ts';
import { shouldBeRunning } from '../states/haResourceStates.ts';
import { plannedOfflineState, type ShutdownMode } from '../states/nodeStates.ts';
import { nameText } from '../text/labels.ts';
import { operationButton } from '../text/operationButtons.ts';
import { type Alarm, type AlarmDetails, clusterAlarm } from './alarm.ts';
import type { AlarmContext } from './alarmContext.ts';
import { alarmMessages } from './alarmMessages.ts';
import { byVmid, namesOf } from './guestNames.ts';
import { nodeAlarmMessages as messages } from './nodeAlarmMessages.ts';
import { offlineNodeGuests } from './offlineNodeGuests.ts';
import { describeRecovery } from './recoveryText.ts';

const maxNames = 3;

/** Returns one alarm for each node whose clean shutdown or reboot keeps guests down. It ends when they run again. */
export function plannedOutageAlarms(input: AlarmContext): Alarm[] {
  const { source, entry } = input;
  return [...source.index(entry.id).ids.node].flatMap((id) => {
    const node = source.node(id);
    const mode = source.shutdownOf(entry.id, node?.name ?? null);
    if (node === undefined || mode === null) return [];
    const phase = source.outageOf(id) === undefined ? shuttingDownDetails : offlineDetails;
    const { guests, ...details } = phase(input, id, node, mode);
    if (guests.length === 0) return [];
    return clusterAlarm(entry, {
      ...details,
      kind: 'plannedOutage',
      recordId: id,
      subject: nameText(node.name),
      impact: alarmMessages.guestsDown.message({ count: guests.length }),
      guests: guests.map((guest) => ({ id: guest.id, label: guest.label, name: guest.name })),
    });
  });
}

/** The fields of the alarm that depend on whether the node is still shutting down or already offline. */
type PhaseDetails = Omit<AlarmDetails, 'kind'> & Pick<Alarm, 'guests'>;

function shuttingDownDetails(
  { source, entry }: AlarmContext,
  _id: string,
  node: ClusterNode,
  mode: ShutdownMode,
): PhaseDetails {
  const guests = [...source.index(entry.id).resourcesOn(node.name)]
    .flatMap((resourceId) => {
      const [resource, guest] = [source.resource(resourceId), source.guestOf(resourceId)];
      if (resource === undefined || guest?.status !== 'stopped' || !shouldBeRunning(resource)) return [];
      return { id: source.guestId(entry.id, guest.vmid), ...namesOf(guest) };
    })
    .sort(byVmid);
  const names = formatNameList(
    guests.map(({ name }) => name),
    maxNames,
  );
  return {
    tone: 'warn',
    icon: 'debug-stop',
    condition: messages.shuttingDown,
    sinceMs: null,
    explanation:
      mode === 'freeze'
        ? messages.shuttingDownFreezeExplanation({ names })
        : messages.shuttingDownFailoverExplanation({ names }),
    nextStep: mode === 'freeze' ? messages.waitForNode() : messages.waitForHa(),
    namesAllGuests: guests.length <= maxNames,
    guests,
    actions: [],
  };
}

function offlineDetails(
  input: AlarmContext,
  id: string,
  node: ClusterNode,
  mode: ShutdownMode,
): PhaseDetails {
  const affected = offlineNodeGuests(input, [node.name]);
  const { icon, nextStep } = plannedOfflineState(mode, null);
  const hasUnrecoverableGuest =
    affected.outcomes?.some(({ fate: outcome }) => outcome === 'stuck' || outcome === 'fails') === true;
  const names = formatNameList(
    affected.down.map(({ name }) => name),
    maxNames,
  );
  return {
    tone: hasUnrecoverableGuest ? 'fail' : 'warn',
    icon,
    condition: messages.plannedOffline,
    timedCondition: timedText((age) => messages.plannedOfflineWithAge({ age })),
    sinceMs: input.source.health(id)?.state.sinceMs ?? null,
    explanation:
      mode === 'freeze' && !affected.isWaiting && affected.moved.all === 0
        ? messages.frozenGuests({ count: affected.down.length, names })
        : describeRecovery(affected, input.nowMs),
    nextStep: nextStep ?? '',
    guests: affected.down,
    namesAllGuests:
      affected.down.length <= maxNames && affected.moved.starting === 0 && affected.outcomes !== null,
    actions: [operationButton('wake_node', [id])],
  };
}
