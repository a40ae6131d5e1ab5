import { firstNames, plural } from '../../base/format.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import { isMeantToRun } from '../states/haResourceStates.ts';
import { plannedOffline, type ShutdownMode } from '../states/nodeStates.ts';
import { nameText } from '../text/labels.ts';
import { verbButton } from '../text/verbButton.ts';
import { type Alarm, clusterAlarm } from './alarm.ts';
import type { ClusterScene } from './clusterScene.ts';
import { byNumber, namesOf } from './guestNames.ts';
import { lossSentence } from './lossWords.ts';
import { lostGuests } from './lostGuests.ts';

const maxNames = 3;

/** Returns one alarm for each node whose clean shutdown or reboot keeps guests down. It ends when they run again. */
export function plannedOutageAlarms(scene: ClusterScene): Alarm[] {
  const { source, entry } = scene;
  return [...source.index(entry.id).ids.node].flatMap((id) => {
    const node = source.node(id);
    const mode = source.shutdownOf(entry.id, node?.name ?? null);
    if (node === undefined || mode === null) return [];
    const phase = source.lossOf(id) === undefined ? whileShuttingDown : whileOffline;
    const { guests, ...details } = phase(scene, id, node, mode);
    if (guests.length === 0) return [];
    return clusterAlarm(entry, {
      ...details,
      kind: 'plannedOutage',
      about: id,
      subject: nameText(node.name),
      cost: `${plural(guests.length, 'guest')} down`,
      guests: guests.map((guest) => ({ id: guest.id, label: guest.label })),
    });
  });
}

type Phase = Pick<
  Alarm,
  'tone' | 'icon' | 'what' | 'sinceMs' | 'meaning' | 'nextStep' | 'guests' | 'actions'
>;

function whileShuttingDown(
  { source, entry }: ClusterScene,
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
  const outlook =
    mode === 'freeze'
      ? 'They will stay down until the node is back.'
      : 'HA will look for other nodes about a minute after the node goes offline.';
  return {
    tone: 'warn',
    icon: 'debug-stop',
    what: 'shutting down',
    sinceMs: null,
    meaning: `The node stopped its HA guests (${names}). ${outlook}`,
    nextStep: mode === 'freeze' ? 'Wait for the node to return.' : 'Wait for HA.',
    guests,
    actions: [],
  };
}

function whileOffline(scene: ClusterScene, id: string, node: ClusterNode, mode: ShutdownMode): Phase {
  const lost = lostGuests(scene, [node.name]);
  const { icon, label, nextStep } = plannedOffline(mode, null);
  const isStranded = lost.fates?.some(({ fate }) => fate === 'stuck' || fate === 'fails') === true;
  const names = firstNames(
    lost.down.map(({ name }) => name),
    maxNames,
  );
  return {
    tone: isStranded ? 'fail' : 'warn',
    icon,
    what: label,
    sinceMs: scene.source.judgement(id)?.state.sinceMs ?? null,
    meaning:
      mode === 'freeze' && !lost.isWaiting && lost.moved.all === 0
        ? `${plural(lost.down.length, 'guest')} (${names}) will stay down until the node is back.`
        : lossSentence(lost, scene.nowMs),
    nextStep: nextStep ?? '',
    guests: lost.down,
    actions: [verbButton('wake_node', [id])],
  };
}
