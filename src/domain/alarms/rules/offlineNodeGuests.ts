import type { ClusterNode } from '../../../contract/model/node.ts';
import type { HaResource } from '../../../contract/model/placement.ts';
import type { ClusterEntry } from '../../model/fleetRecordLookup.ts';
import { intentionallyOffMarkOf } from '../../model/intentionallyOff.ts';
import type { NodeOutage } from '../../model/nodeOutages.ts';
import { RevisionCache } from '../../model/revisionCache.ts';
import { isRecoverable, requestedStateOf, shouldBeRunning } from '../../states/haResourceStates.ts';
import { isIsolated } from '../../states/nodeStates.ts';
import type { StateLabel } from '../../states/states.ts';
import { nameText } from '../../text/labels.ts';
import type { AlarmGuest } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { alarmMessages } from '../alarmMessages.ts';
import type { AlarmSource } from '../alarmSource.ts';
import { byVmid, namesOf, resourceNames, withUnknownStatus } from '../guestNames.ts';
import { failoverOf } from './failover.ts';
import { describeGuestStorages } from './guestStorages.ts';
import { nodeAlarmMessages as messages } from './nodeAlarmMessages.ts';
import { recoveryMessages } from './recoveryMessages.ts';
import type { RecoveryStatus } from './recoveryText.ts';
import { describeOutageReplicas } from './replicaText.ts';

/** Determines which guests are down because their node is offline. */

/** The guests affected by offline nodes. */
export interface OfflineNodeGuests extends RecoveryStatus {
  /** The guests that are down, sorted by VMID. */
  readonly down: readonly DownGuest[];
  /** The guests for which it is unknown whether they were running. */
  readonly unknown: readonly AlarmGuest[];
  /** The guests that an isolated node reports as running. */
  readonly stillRunning: readonly AlarmGuest[];
  /** The guests whose recovered copies have taken their place. */
  readonly replaced: readonly AlarmGuest[];
  /** The guests that are down, and that HA will not start. */
  readonly stranded: readonly AlarmGuest[];
  /** Whether HA still has to recover a resource from these nodes. */
  readonly isWaiting: boolean;
}

/** Whether an offline node is marked as intentionally off, and none of its guests is known to be down. */
export function isIntentionalOutage(input: AlarmContext, name: string): boolean {
  return (
    intentionallyOffMarkOf(input.entry.record, 'node', name) !== undefined &&
    offlineNodeGuests(input, [name]).down.length === 0
  );
}

/** Collects the guests of the named nodes and their predicted outcomes. Nodes that are online are skipped. */
export function offlineNodeGuests(
  { source, entry }: Pick<AlarmContext, 'source' | 'entry'>,
  names: readonly string[],
): OfflineNodeGuests {
  const nodes = names.flatMap((name) => {
    const id = source.nodeId(entry.id, name);
    const node = source.node(id);
    const outage = source.outageOf(id);
    if (node === undefined || outage === undefined) return [];
    const resources = resourcesOn(source, entry, node, outage);
    const unmoved = unmovedGuests(source, entry, node);
    return {
      id,
      resources,
      ...guestsOn(source, entry, unmoved, outage, resources, isIsolated(node)),
      ...countMovedGuests(source, entry, node, unmoved, outage),
    };
  });
  const sum = (field: 'all' | 'running'): number => nodes.reduce((count, node) => count + node[field], 0);
  const resources = nodes.flatMap((node) => node.resources);
  const remaining = nodes.flatMap((node) => node.down).sort(byVmid);
  const starting = nodes.flatMap((node) => node.starting);
  const notStarted = nodes.flatMap((node) => node.notStarted);
  const unknown = nodes.flatMap((node) => node.unknown);
  const managed = new Map(
    resources
      .filter((item) => !isFrozen(item))
      .map((item) => [
        item.sid,
        { name: nameText(item.name ?? item.sid), detailedName: nameWithBlockingState(item) },
      ]),
  );
  const predicted = source.recoveryPrediction(entry.id)?.outcomes;
  const outcomes =
    predicted === undefined ? null : [...predicted.values()].filter(({ sid }) => managed.has(sid));
  const recoveries = nodes.flatMap(({ id }) => failoverOf(source, entry, id)?.recovery.atMs ?? []);
  return {
    down: [...remaining, ...starting, ...nodes.flatMap((node) => node.failed), ...notStarted].sort(byVmid),
    stranded: [
      ...remaining.filter(({ id, isManaged }) => !isManaged || isFrozenGuest(source, id)),
      ...notStarted,
    ],
    isWaiting: resources.some(isRecoverable),
    outcomes,
    replicaNotes: describeOutageReplicas({ source, entry }, names, outcomes ?? []),
    managed,
    failingStorages: describeGuestStorages(
      { source, entry },
      remaining.filter(({ isManaged }) => isManaged).map(({ id }) => id),
      'fail',
    ),
    unmanaged: remaining.filter(({ isManaged }) => !isManaged).map(({ name }) => name),
    unknown,
    stillRunning: nodes.flatMap((node) => node.stillRunning),
    replaced: nodes.flatMap((node) => node.replaced),
    notStarted: notStarted.map(({ name }) => name),
    unknownCount: unknown.length,
    frozen: resources.filter(isFrozen).map(({ name, sid }) => nameText(name ?? sid)),
    moved: { all: sum('all'), running: sum('running'), starting: starting.length },
    // Use the latest time, by which the guests of all nodes will have been recovered.
    recoveryAtMs: recoveries.length === 0 ? null : Math.max(...recoveries),
  };
}

/** Returns the guests that an alarm names: those that are down, and those that may be. */
export function affectedGuests({ down, unknown }: OfflineNodeGuests): AlarmGuest[] {
  return [...down.map(({ id, label, name }) => ({ id, label, name })), ...withUnknownStatus(unknown)].sort(
    byVmid,
  );
}

/** Returns the impact of an alarm about offline nodes. */
export function describeGuestsDown(
  { source, entry }: AlarmContext,
  { down: { length: count }, unknownCount }: OfflineNodeGuests,
): StateLabel {
  const isListLoaded =
    entry.record.sections.resources.state === 'read' || source.index(entry.id).ids.guest.size > 0;
  if (count === 0 && unknownCount === 0)
    return isListLoaded ? messages.noGuestsDown : messages.guestStatusUnknown;
  if (count === 0) return messages.guestsUnknown.message({ count: unknownCount });
  if (unknownCount === 0)
    return (isListLoaded ? alarmMessages.guestsDown : messages.minimumGuestsDown).message({ count });
  return (isListLoaded ? messages.guestsDownAndUnknown : messages.minimumGuestsDownAndUnknown).message({
    count,
    unknown: unknownCount,
  });
}

function isFrozen(resource: HaResource): boolean {
  return resource.state === 'freeze' && shouldBeRunning(resource);
}

function isFrozenGuest(source: AlarmSource, id: string): boolean {
  return source.resource(source.resourceIdOf(id) ?? '')?.state === 'freeze';
}

/** Returns the name of a resource, with its actual or requested state if that keeps HA from starting it. */
function nameWithBlockingState(resource: HaResource): string {
  const name = nameText(resource.name ?? resource.sid);
  const requested = requestedStateOf(resource);
  if (isRecoverable(resource) || requested === null) return name;
  return requested === 'started'
    ? recoveryMessages.withState({ name, state: nameText(resource.state ?? '') })
    : recoveryMessages.withRequestedState({ name, state: nameText(requested) });
}

/** Returns the HA resources on an offline node that were or should be running. */
function resourcesOn(
  source: AlarmSource,
  entry: ClusterEntry,
  node: ClusterNode,
  outage: NodeOutage,
): HaResource[] {
  return [...source.index(entry.id).resourcesOn(node.name)].flatMap((item) => {
    const resource = source.resource(item);
    if (resource === undefined) return [];
    if (isRecoverable(resource)) return [resource];
    const { vmid } = resource;
    return vmid !== null && outage.runningGuests.has(source.guestId(entry.id, vmid)) ? [resource] : [];
  });
}

/**
 * Counts the guests that were running on an offline node and have been moved. Those that HA has not started yet are
 * still down, as are those that `root` has moved, until they run. Those whose storage is blocked do not count as running.
 */
function countMovedGuests(
  source: AlarmSource,
  entry: ClusterEntry,
  node: ClusterNode,
  unmoved: ReadonlyMap<string, UnmovedGuest>,
  { runningGuests, resumedGuests }: NodeOutage,
): {
  readonly all: number;
  readonly running: number;
  readonly starting: readonly DownGuest[];
  readonly failed: readonly DownGuest[];
  readonly notStarted: readonly DownGuest[];
} {
  const moved: string[] = [];
  const notStarted: DownGuest[] = [];
  for (const id of runningGuests) {
    if (unmoved.has(id)) continue;
    const guest = source.guest(id);
    const isElsewhere = guest !== undefined && guest.node !== node.name && guest.status !== 'running';
    if (isElsewhere && !resumedGuests.has(id) && !isFollowedByHa(source, id))
      notStarted.push({ id, ...namesOf(guest), isManaged: false });
    else if (nodeOf(source, id) !== node.name) moved.push(id);
  }
  const starting: DownGuest[] = [];
  const failed: DownGuest[] = [];
  let running = 0;
  for (const id of moved) {
    const resource = source.resource(source.resourceIdOf(id) ?? '');
    const guest = source.guest(id);
    if (isFollowedByHa(source, id) ? resource?.state === 'started' : guest?.status === 'running')
      running += source.index(entry.id).health(id)?.runState === 'frozen' ? 0 : 1;
    else if (resource !== undefined && guest !== undefined && isRecoverable(resource))
      starting.push({ id, ...namesOf(guest), isManaged: true });
    else if (resource?.state === 'error' && guest?.status === 'stopped')
      failed.push({ id, ...namesOf(guest), isManaged: true });
  }
  return { all: moved.length, running, starting, failed, notStarted };
}

/** Whether HA acts on a guest. It keeps a frozen one on the offline node, even after its configuration was moved. */
function isFollowedByHa(source: AlarmSource, id: string): boolean {
  const resource = source.resource(source.resourceIdOf(id) ?? '');
  return resource !== undefined && resource.state !== 'freeze' && requestedStateOf(resource) !== 'ignored';
}

interface UnmovedGuest extends AlarmGuest {
  readonly vmid: number;
  readonly status: string | null;
}

/** Caches the guests of each offline node, because the rules run at every tick during an outage. */
const unmovedByNode = new RevisionCache<ReadonlyMap<string, UnmovedGuest>>();

/** Returns the guests on a node, keyed by id. Templates and guests that HA has already moved are excluded. */
function unmovedGuests(
  source: AlarmSource,
  entry: ClusterEntry,
  { name }: ClusterNode,
): ReadonlyMap<string, UnmovedGuest> {
  const index = source.index(entry.id);
  return unmovedByNode.get(index, name, () => {
    const guests = new Map<string, UnmovedGuest>();
    for (const id of index.guestsOn(name)) {
      const guest = source.guest(id);
      if (guest !== undefined && !guest.template && nodeOf(source, id) === name)
        guests.set(id, { id, ...namesOf(guest), vmid: guest.vmid, status: guest.status });
    }
    return guests;
  });
}

/** Returns the node of a guest. The HA status reflects a move earlier than the guest list does. */
function nodeOf(source: AlarmSource, id: string): string | null {
  return source.resource(source.resourceIdOf(id) ?? '')?.node ?? source.guest(id)?.node ?? null;
}

interface DownGuest extends AlarmGuest {
  readonly isManaged: boolean;
}

/**
 * Returns the guests that are down with their node, and those whose status is unknown. HA resources whose guest is not
 * listed count too.
 */
function guestsOn(
  source: AlarmSource,
  { id: clusterId }: ClusterEntry,
  unmoved: ReadonlyMap<string, UnmovedGuest>,
  outage: NodeOutage,
  resources: readonly HaResource[],
  isNodeRunning: boolean,
): Pick<OfflineNodeGuests, 'down' | 'unknown' | 'stillRunning' | 'replaced'> {
  const replaced: AlarmGuest[] = [];
  const stillRunning: AlarmGuest[] = [];
  const down: DownGuest[] = [];
  const unknown: AlarmGuest[] = [];
  const managed = new Set(resources.map(({ vmid }) => vmid));
  for (const { id, label, name, vmid, status } of unmoved.values()) {
    const isManaged = managed.delete(vmid);
    const ownState = isNodeRunning ? source.health(id)?.runState : undefined;
    const wasRunning = isManaged || outage.runningGuests.has(id);
    if (ownState === 'running') stillRunning.push({ id, label, name });
    else if (source.guest(id)?.isReplaced) replaced.push({ id, label, name });
    else if (wasRunning && ownState !== 'unknown') down.push({ id, label, name, isManaged });
    else if (wasRunning || (ownState !== 'stopped' && status === 'unknown' && !outage.stoppedGuests.has(id)))
      unknown.push({ id, label, name });
  }
  // `managed` now holds only the VMIDs of HA resources whose guest is not listed on this node.
  for (const resource of resources.filter(({ vmid }) => managed.has(vmid))) {
    const id = resource.vmid === null ? resource.id : source.guestId(clusterId, resource.vmid);
    if (source.guest(id) !== undefined) continue;
    down.push({ id, ...resourceNames(resource), isManaged: true });
  }
  return { down, unknown, stillRunning, replaced };
}
