import { firstNames } from '../../base/format.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import { timedText } from '../../contract/timedText.ts';
import { isMeantToRun } from '../states/haResourceStates.ts';
import { plannedOffline, type ShutdownMode } from '../states/nodeStates.ts';
import { nameText } from '../text/labels.ts';
import { operationButton } from '../text/verbButton.ts';
import { type Alarm, type AlarmDetails, clusterAlarm } from './alarm.ts';
import { alarmMessages } from './alarmMessages.ts';
import type { AlarmContext } from './clusterScene.ts';
import { byNumber, namesOf } from './guestNames.ts';
import { lossSentence } from './lossWords.ts';
import { lostGuests } from './lostGuests.ts';
import { nodeAlarmMessages as messages } from './nodeAlarmMessages.ts';

const maxNames = 3;

/** Returns one alarm for each node whose clean shutdown or reboot keeps guests down. It ends when they run again. */
export function plannedOutageAlarms(input: AlarmContext): Alarm[] {
  const { source, entry } = input;
  return [...source.index(entry.id).ids.node].flatMap((id) => {
    const node = source.node(id);
    const mode = source.shutdownOf(entry.id, node?.name ?? null);
    if (node === undefined || mode === null) return [];
    const phase = source.lossOf(id) === undefined ? whileShuttingDown : whileOffline;
    const { guests, ...details } = phase(input, id, node, mode);
    if (guests.length === 0) return [];
    return clusterAlarm(entry, {
      ...details,
      kind: 'plannedOutage',
      about: id,
      subject: nameText(node.name),
      cost: alarmMessages.guestsDown.message({ count: guests.length }),
      guests: guests.map((guest) => ({ id: guest.id, label: guest.label, name: guest.name })),
    });
  });
}

/** The fields of the alarm that depend on whether the node is still shutting down or already offline. */
type Phase = Omit<AlarmDetails, 'kind'> & Pick<Alarm, 'guests'>;

function whileShuttingDown(
  { source, entry }: AlarmContext,
  _id: string,
  node: ClusterNode,
  mode: ShutdownMode,
): Phase {
  const guests = [...source.index(entry.id).resourcesOn(node.name)]
    .flatMap((resourceId) => {
      const [resource, guest] = [source.resource(resourceId), source.guestOf(resourceId)];
      if (resource === undefined || guest?.status !== 'stopped' || !isMeantToRun(resource)) return [];
      return { id: source.guestId(entry.id, guest.vmid), ...namesOf(guest) };
    })
    .sort(byNumber);
  const names = firstNames(
    guests.map(({ name }) => name),
    maxNames,
  );
  return {
    tone: 'warn',
    icon: 'debug-stop',
    what: messages.shuttingDown,
    sinceMs: null,
    meaning:
      mode === 'freeze'
        ? messages.shuttingDownFreezeExplanation({ names })
        : messages.shuttingDownFailoverExplanation({ names }),
    nextStep: mode === 'freeze' ? messages.waitForNode() : messages.waitForHa(),
    namesAllGuests: guests.length <= maxNames,
    guests,
    actions: [],
  };
}

function whileOffline(input: AlarmContext, id: string, node: ClusterNode, mode: ShutdownMode): Phase {
  const lost = lostGuests(input, [node.name]);
  const { icon, nextStep } = plannedOffline(mode, null);
  const isStranded = lost.outcomes?.some(({ fate }) => fate === 'stuck' || fate === 'fails') === true;
  const names = firstNames(
    lost.down.map(({ name }) => name),
    maxNames,
  );
  return {
    tone: isStranded ? 'fail' : 'warn',
    icon,
    what: messages.plannedOffline,
    timedWhat: timedText((age) => messages.plannedOfflineWithAge({ age })),
    sinceMs: input.source.health(id)?.state.sinceMs ?? null,
    meaning:
      mode === 'freeze' && !lost.isWaiting && lost.moved.all === 0
        ? messages.frozenGuests({ count: lost.down.length, names })
        : lossSentence(lost, input.nowMs),
    nextStep: nextStep ?? '',
    guests: lost.down,
    namesAllGuests: lost.down.length <= maxNames && lost.moved.starting === 0 && lost.outcomes !== null,
    actions: [operationButton('wake_node', [id])],
  };
}
