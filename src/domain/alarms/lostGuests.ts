import type { ClusterNode } from '../../contract/model/node.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import type { ClusterEntry } from '../model/connectedRecords.ts';
import type { NodeLoss } from '../model/nodeLosses.ts';
import { restartsElsewhere, wantedWord } from '../states/haResourceStates.ts';
import { nameText, resourceLabel } from '../text/labels.ts';
import type { AlarmSource } from './alarmSource.ts';
import type { ClusterScene } from './clusterScene.ts';
import { failoverOf } from './failover.ts';
import { byNumber, namesOf } from './guestNames.ts';
import { storagesText } from './guestStorages.ts';
import type { LossFacts } from './lossWords.ts';

/** What went with nodes that are lost. */
export interface LostGuests extends LossFacts {
  /** By number. */
  readonly down: readonly DownGuest[];
  /** HA has yet to take a resource from them. */
  readonly isWaiting: boolean;
}

/** What lay on these nodes, by their names, and what becomes of it. Nodes that are not lost add nothing. */
export function lostGuests({ source, entry }: ClusterScene, names: readonly string[]): LostGuests {
  const nodes = names.flatMap((name) => {
    const id = source.nodeId(entry.id, name);
    const [node, loss] = [source.node(id), source.lossOf(id)];
    if (node === undefined || loss === undefined) return [];
    const resources = resourcesOn(source, entry, node, loss);
    return {
      id,
      resources,
      ...guestsOn(source, entry, node, loss, resources),
      ...movedFrom(source, node, loss),
    };
  });
  const sum = (field: 'unsure' | 'all' | 'running'): number =>
    nodes.reduce((count, node) => count + node[field], 0);
  const resources = nodes.flatMap((node) => node.resources);
  const left = nodes.flatMap((node) => node.down).sort(byNumber);
  const starting = nodes.flatMap((node) => node.starting);
  const managed = new Map(
    resources.map((one) => [one.sid, { name: nameText(one.name ?? one.sid), hold: holdOf(one) }]),
  );
  const fates = source.lossFates(entry.id)?.fates;
  const recoveries = nodes.flatMap(({ id }) => failoverOf(source, entry, id)?.recovery.atMs ?? []);
  return {
    down: [...left, ...starting].sort(byNumber),
    isWaiting: resources.some(restartsElsewhere),
    fates: fates === undefined ? null : [...fates.values()].filter(({ sid }) => managed.has(sid)),
    managed,
    failingStorages: storagesText(
      { source, entry },
      left.filter(({ isManaged }) => isManaged).map(({ id }) => id),
      'fail',
    ),
    unmanaged: left.filter(({ isManaged }) => !isManaged).map(({ name }) => name),
    unsure: sum('unsure'),
    moved: { all: sum('all'), running: sum('running'), starting: starting.length },
    // The latest is the one that holds for all.
    recoveryAtMs: recoveries.length === 0 ? null : Math.max(...recoveries),
  };
}

/** What is asked of a resource, or its state, where that keeps HA from starting it. */
function holdOf(resource: HaResource): string | null {
  const wanted = wantedWord(resource);
  if (restartsElsewhere(resource) || wanted === null) return null;
  return nameText(wanted === 'started' ? `state: ${resource.state}` : `requested: ${wanted}`);
}

/** HA resources on a lost node that ran or are to run. */
function resourcesOn(
  source: AlarmSource,
  entry: ClusterEntry,
  node: ClusterNode,
  loss: NodeLoss,
): HaResource[] {
  return [...source.index(entry.id).resourcesOn(node.name)].flatMap((one) => {
    const resource = source.resource(one);
    const ran = resource?.vmid == null ? false : loss.ran.has(source.guestId(entry.id, resource.vmid));
    return resource !== undefined && (ran || restartsElsewhere(resource)) ? [resource] : [];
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
    else if (guest.status === 'unknown' && !loss.stopped.has(id)) unsure += 1;
  }
  for (const resource of resources) {
    const id = resource.vmid === null ? resource.id : source.guestId(clusterId, resource.vmid);
    if (source.guest(id) !== undefined) continue;
    const label = resourceLabel(resource);
    down.push({ id, label, name: nameText(resource.name ?? resource.sid), isManaged: true });
  }
  return { down: down.sort(byNumber), unsure };
}
