import { plural } from '../../base/format.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import type { ClusterEntry } from '../model/connectedRecords.ts';
import type { NodeLoss } from '../model/nodeLosses.ts';
import { isDeclared, isLossMomentKnown, isNodeLost } from '../states/nodeStates.ts';
import { nameText } from '../text/labels.ts';
import { verbButton } from '../text/verbButton.ts';
import { type Alarm, clusterAlarm } from './alarm.ts';
import type { AlarmSource } from './alarmSource.ts';
import type { ClusterScene } from './clusterScene.ts';
import { lossSentence } from './lossWords.ts';
import { lostGuests } from './lostGuests.ts';

/** Nodes that are lost, until they are back: what HA restarts elsewhere heals guests, not the node. */
export function nodeAlarms(scene: ClusterScene): Alarm[] {
  const { source, entry, context } = scene;
  const alarms = [...source.index(entry.id).ids.node].flatMap((id) => {
    const node = source.node(id);
    const loss = source.lossOf(id);
    if (node === undefined || loss === undefined || isNodeLost(node) !== true) return [];
    return isExpected(node, loss) || source.shutdownOf(entry.id, node.name) !== null
      ? []
      : [lostNode(scene, id, node, loss)];
  });
  const [first, ...others] = alarms;
  if (first === undefined || context.quorum.tone !== 'warn') return alarms;
  return [{ ...first, meaning: `${first.meaning} The cluster can lose no more votes.` }, ...others];
}

/** Whether the node was removed from the cluster or drained for maintenance. */
function isExpected(node: ClusterNode, loss: NodeLoss): boolean {
  if (node.haState === 'gone') return true;
  if (node.haState === 'fence') return false;
  return isDeclared(node) && loss.wasDrained;
}

function lostNode(scene: ClusterScene, id: string, node: ClusterNode, loss: NodeLoss): Alarm {
  const { source, entry, nowMs } = scene;
  const lost = lostGuests(scene, [node.name]);
  const { down, unsure, moved } = lost;
  return clusterAlarm(entry, {
    kind: 'nodeLost',
    tone: 'fail',
    icon: 'debug-disconnect',
    about: id,
    subject: nameText(node.name),
    what: isLossMomentKnown(node) || node.lostSinceMs === null ? 'lost' : 'lost at least',
    sinceMs:
      node.lostSinceMs === null ? loss.seenMs : source.toConsoleTime(entry.connection.id, node.lostSinceMs),
    cost: costText(down.length, unsure, isListKnown(source, entry)),
    meaning: lossSentence(lost, nowMs),
    nextStep: 'Check power and network.',
    guests: down.map(({ id: guestId, label }) => ({ id: guestId, label })),
    haIsDone: node.haState !== 'fence' && !lost.isWaiting && moved.all > 0 && moved.running === moved.all,
    actions: [{ label: 'What If…', action: { kind: 'whatIf', id } }, verbButton('wake_node', [id])],
  });
}

/** Whether the guests of a cluster were read at least once. */
function isListKnown(source: AlarmSource, { id, record }: ClusterEntry): boolean {
  return record.sections.resources.state === 'read' || source.index(id).ids.guest.size > 0;
}

function costText(down: number, unsure: number, isWhole: boolean): string {
  if (down === 0 && unsure === 0) return isWhole ? 'no guest down' : 'guests unknown';
  const known = down === 0 ? [] : [`${isWhole ? '' : 'at least '}${plural(down, 'guest')} down`];
  return [
    ...known,
    ...(unsure === 0 ? [] : [`${down === 0 ? plural(unsure, 'guest') : unsure} unknown`]),
  ].join(', ');
}
