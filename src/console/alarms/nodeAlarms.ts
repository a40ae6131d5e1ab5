import { plural } from '../../base/format.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import type { ClusterEntry } from '../model/connectedRecords.ts';
import type { NodeLoss } from '../model/nodeLosses.ts';
import { verbButton } from '../operate/verbButton.ts';
import { failoverOf } from '../quorum/failover.ts';
import { restartsElsewhere } from '../states/haResourceStates.ts';
import { isDeclared, isLossMomentKnown, isNodeLost } from '../states/nodeStates.ts';
import { nameText, resourceLabel } from '../tree/rowWords.ts';
import { type Alarm, clusterAlarm } from './alarm.ts';
import type { AlarmSource } from './alarmSource.ts';
import type { ClusterScene } from './clusterScene.ts';
import { byNumber, namesOf } from './guestNames.ts';
import { storagesText } from './guestStorages.ts';
import { lossSentence } from './lossWords.ts';

/** A planned restart that takes longer than this is a loss after all, milliseconds. */
const plannedLeaveMs = 5 * 60_000;

/** Nodes that are lost, until they are back: what HA restarts elsewhere heals guests, not the node. */
export function nodeAlarms({ source, entry, context, nowMs }: ClusterScene): Alarm[] {
  const alarms = [...source.index(entry.id).ids.node].flatMap((id) => {
    const node = source.node(id);
    const loss = source.lossOf(id);
    if (node === undefined || loss === undefined || isNodeLost(node) !== true) return [];
    return isExpected(node, loss, nowMs) ? [] : [lostNode(source, entry, id, node, loss, nowMs)];
  });
  const [first, ...others] = alarms;
  if (first === undefined || context.quorum.tone !== 'warn') return alarms;
  return [{ ...first, meaning: `${first.meaning} The cluster can lose no more votes.` }, ...others];
}

/** Whether somebody sent the node away: drained for maintenance, or restarting for a few minutes. */
function isExpected(node: ClusterNode, loss: NodeLoss, nowMs: number): boolean {
  if (node.haState === 'gone') return true;
  if (node.haState === 'fence') return false;
  // One that was seen in the future was seen before the machine's time was set back: nobody knows how long it takes.
  if (loss.isPlanned && nowMs >= loss.seenMs && nowMs - loss.seenMs < plannedLeaveMs) return true;
  return isDeclared(node) && loss.wasDrained;
}

function lostNode(
  source: AlarmSource,
  entry: ClusterEntry,
  id: string,
  node: ClusterNode,
  loss: NodeLoss,
  nowMs: number,
): Alarm {
  const resources = [...source.index(entry.id).resourcesOn(node.name)].flatMap((one) => {
    const resource = source.resource(one);
    const ran = resource?.vmid == null ? false : loss.ran.has(source.guestId(entry.id, resource.vmid));
    return resource !== undefined && (ran || restartsElsewhere(resource)) ? [resource] : [];
  });
  const { down: left, unsure } = guestsOn(source, entry, node, loss, resources);
  const managed = new Map(resources.map(({ sid, name }) => [sid, nameText(name ?? sid)]));
  const reported = source.lossFates(entry.id);
  const { starting, ...moved } = movedFrom(source, node, loss);
  const down = [...left, ...starting].sort(byNumber);
  const name = nameText(node.name);
  const meaning = lossSentence(
    {
      fates:
        reported === undefined ? null : [...reported.fates.values()].filter(({ sid }) => managed.has(sid)),
      managed,
      failingStorages: storagesText(
        { source, entry },
        left.filter(({ isManaged }) => isManaged).map((guest) => guest.id),
        'fail',
      ),
      unmanaged: down.filter(({ isManaged }) => !isManaged).map(({ name: guest }) => guest),
      unsure,
      moved: { ...moved, starting: starting.length },
      recoveryAtMs: failoverOf(source, entry, id)?.recovery.atMs ?? null,
    },
    nowMs,
  );
  return clusterAlarm(entry, {
    kind: 'nodeLost',
    tone: 'fail',
    icon: 'debug-disconnect',
    about: id,
    subject: name,
    what: isLossMomentKnown(node) || node.lostSinceMs === null ? 'lost' : 'lost at least',
    sinceMs:
      node.lostSinceMs === null ? loss.seenMs : source.toConsoleTime(entry.connection.id, node.lostSinceMs),
    cost: costText(down.length, unsure, isListKnown(source, entry)),
    meaning,
    nextStep: 'Check power and network.',
    guests: down.map(({ id: guestId, label }) => ({ id: guestId, label })),
    haIsDone:
      node.haState !== 'fence' &&
      !resources.some(restartsElsewhere) &&
      moved.all > 0 &&
      moved.running === moved.all,
    actions: [{ label: 'What If…', action: { kind: 'whatIf', id } }, verbButton('wake_node', [id])],
  });
}

/** Guests that ran on a lost node and lie on another one now; those that HA has yet to start there are down all the same. */
function movedFrom(
  source: AlarmSource,
  node: ClusterNode,
  { ran }: NodeLoss,
): { readonly all: number; readonly running: number; readonly starting: readonly DownGuest[] } {
  const moved = [...ran].filter((id) => placeOf(source, id) !== node.name);
  const starting: DownGuest[] = [];
  let running = 0;
  for (const id of moved) {
    const resource = source.resource(source.resourceIdOf(id) ?? '');
    const guest = source.guest(id);
    if (resource === undefined ? guest?.status === 'running' : resource.state === 'started') running += 1;
    else if (resource !== undefined && guest !== undefined && restartsElsewhere(resource))
      starting.push({ id, ...namesOf(guest), isManaged: true });
  }
  return { all: moved.length, running, starting };
}

/** Node of a guest. HA reports where it puts one before the list of guests does. */
function placeOf(source: AlarmSource, id: string): string | null {
  return source.resource(source.resourceIdOf(id) ?? '')?.node ?? source.guest(id)?.node ?? null;
}

interface DownGuest {
  readonly id: string;
  readonly label: string;
  readonly name: string;
  readonly isManaged: boolean;
}

/** Guests that are down with their node, by number, and how many may be. An HA resource counts where no list has its guest. */
function guestsOn(
  source: AlarmSource,
  { id: clusterId }: ClusterEntry,
  node: ClusterNode,
  loss: NodeLoss,
  resources: readonly HaResource[],
): { readonly down: readonly DownGuest[]; readonly unsure: number } {
  const down: DownGuest[] = [];
  let unsure = 0;
  const managed = new Set(resources.map(({ vmid }) => vmid));
  for (const id of source.index(clusterId).guestsOn(node.name)) {
    const guest = source.guest(id);
    if (guest === undefined || guest.template || placeOf(source, id) !== node.name) continue;
    const isManaged = managed.has(guest.vmid);
    if (loss.ran.has(id) || isManaged) down.push({ id, ...namesOf(guest), isManaged });
    else if (guest.status === 'unknown') unsure += 1;
  }
  for (const resource of resources) {
    const id = resource.vmid === null ? resource.id : source.guestId(clusterId, resource.vmid);
    if (source.guest(id) !== undefined) continue;
    const label = resourceLabel(resource);
    down.push({ id, label, name: nameText(resource.name ?? resource.sid), isManaged: true });
  }
  return { down: down.sort(byNumber), unsure };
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
