import type { ClusterNode } from '../../contract/model/node.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import type { ClusterEntry } from '../model/connectedRecords.ts';
import type { NodeLoss } from '../model/nodeLosses.ts';
import { restartsElsewhere, requestedStateOf } from '../states/haResourceStates.ts';
import { nameText } from '../text/labels.ts';
import type { AlarmGuest } from './alarm.ts';
import type { AlarmSource } from './alarmSource.ts';
import type { AlarmContext } from './clusterScene.ts';
import { failoverOf } from './failover.ts';
import { byNumber, namesOf, resourceNames } from './guestNames.ts';
import { storagesText } from './guestStorages.ts';
import type { LossFacts } from './lossWords.ts';
import { recoveryMessages } from './recoveryMessages.ts';

/** The guests affected by offline nodes. */
export interface LostGuests extends LossFacts {
  /** The guests that are down, sorted by VMID. */
  readonly down: readonly DownGuest[];
  /** Whether HA still has to recover a resource from these nodes. */
  readonly isWaiting: boolean;
}

/** Collects the guests of the named nodes and their predicted outcomes. Nodes that are online are skipped. */
export function lostGuests({ source, entry }: AlarmContext, names: readonly string[]): LostGuests {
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
    resources.map((one) => [
      one.sid,
      { name: nameText(one.name ?? one.sid), detailedName: nameWithBlockingState(one) },
    ]),
  );
  const outcomes = source.recoveryPrediction(entry.id)?.outcomes;
  const recoveries = nodes.flatMap(({ id }) => failoverOf(source, entry, id)?.recovery.atMs ?? []);
  return {
    down: [...left, ...starting].sort(byNumber),
    isWaiting: resources.some(restartsElsewhere),
    outcomes: outcomes === undefined ? null : [...outcomes.values()].filter(({ sid }) => managed.has(sid)),
    managed,
    failingStorages: storagesText(
      { source, entry },
      left.filter(({ isManaged }) => isManaged).map(({ id }) => id),
      'fail',
    ),
    unmanaged: left.filter(({ isManaged }) => !isManaged).map(({ name }) => name),
    unsure: sum('unsure'),
    moved: { all: sum('all'), running: sum('running'), starting: starting.length },
    // Only the latest time holds for all nodes.
    recoveryAtMs: recoveries.length === 0 ? null : Math.max(...recoveries),
  };
}

/** Returns the name of a resource, with its actual or requested state if that keeps HA from starting it. */
function nameWithBlockingState(resource: HaResource): string {
  const name = nameText(resource.name ?? resource.sid);
  const requested = requestedStateOf(resource);
  if (restartsElsewhere(resource) || requested === null) return name;
  return requested === 'started'
    ? recoveryMessages.withState({ name, state: nameText(resource.state ?? '') })
    : recoveryMessages.withRequestedState({ name, state: nameText(requested) });
}

/** Returns the HA resources on an offline node that were or should be running. */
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

/**
 * Counts the guests that were running on an offline node and have been moved. Those that HA has not started yet are
 * still down.
 */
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

/** Returns the node of a guest. The HA status reflects a move earlier than the guest list does. */
function placeOf(source: AlarmSource, id: string): string | null {
  return source.resource(source.resourceIdOf(id) ?? '')?.node ?? source.guest(id)?.node ?? null;
}

interface DownGuest extends AlarmGuest {
  readonly isManaged: boolean;
}

/**
 * Returns the guests that are down with their node, and the number that may be. HA resources whose guest is not
 * listed count too.
 */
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
    down.push({ id, ...resourceNames(resource), isManaged: true });
  }
  return { down: down.sort(byNumber), unsure };
}
