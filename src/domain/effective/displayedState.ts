import type { HaResource } from '../../contract/model/placement.ts';
import type { StateView } from '../../contract/stateView.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';
import { type Health, type MemberKind, Tally } from '../model/health.ts';
import { guestStateMessages } from '../states/guestStateMessages.ts';
import { rollUpMessages } from '../states/rollUpMessages.ts';
import { stateMessages } from '../states/stateMessages.ts';
import { withCephHealth } from './cephStorageState.ts';
import { displayedStateMessages as messages, quorumLossMessages } from './displayedStateMessages.ts';
import { downGuests, downState } from './downGuests.ts';
import { downResourceState } from './downResourceState.ts';
import { withNodeProblems } from './nodeAlarmState.ts';
import { hasLostQuorum, idleStateWithoutQuorum, outagesWithoutQuorum } from './quorumLoss.ts';

/** Derives the state that views display from a record's own state and the alarms that affect it. */

/*
 * The model derives a record's state from that record alone, and alarms are computed from those states. The displayed
 * state also reflects a node's alarms, a storage's Ceph health, an offline node and a loss of quorum. Views should get
 * states from this module rather than from the model.
 */

/** Adds the problems that a record's own state does not reflect. Returns `baseState` if there are none. */
export function withRelatedProblems(model: FleetModel, id: string, baseState: StateView): StateView {
  if (id.startsWith('node:')) return withNodeProblems(model, id, baseState);
  if (id.startsWith('storage:')) return withCephHealth(model, id, baseState);
  const clusterId = model.clusterIdOf(id) ?? '';
  const outages = outagesWithoutQuorum(model, clusterId);
  const down = downGuests(model, clusterId);
  if (down.size + outages.size === 0) return baseState;
  const resource = model.resource(id);
  const guestId = resource?.vmid == null ? id : model.guestId(clusterId, resource.vmid);
  // An HA state such as "Starting" or "Ignored by HA" says more than "Down".
  const tone =
    resource !== undefined && baseState.tone !== 'unknown' && resource.state !== 'started'
      ? undefined
      : down.get(guestId);
  const isOffline = model.isOffline(clusterId, (resource ?? model.guest(id))?.node ?? null);
  return outages.get(guestId) ?? (tone === undefined ? baseState : downState(baseState, tone, isOffline));
}

/** Whether a state is unknown because the node is offline. Proxmox drops a guest's last status after a few minutes. */
export function isOnOfflineNode(model: FleetModel, id: string, { code }: StateView): boolean {
  if (code === stateMessages.lastSeen.code) return true;
  return (
    code === guestStateMessages.unknown.code &&
    model.isOffline(model.clusterIdOf(id) ?? '', model.guest(id)?.node ?? null)
  );
}

/** Returns the state of a guest in a cluster without quorum if it is down, may be down, or was stopped on purpose. */
function stateWithoutQuorum(model: FleetModel, clusterId: string, id: string): StateView | undefined {
  if (!hasLostQuorum(model, clusterId)) return undefined;
  return outagesWithoutQuorum(model, clusterId).get(id) ?? idleStateWithoutQuorum(model, id);
}

/** Returns the state of a guest for a page that does not also show its HA state. An outage is shown as "Down". */
export function displayedGuestState(
  model: FleetModel,
  clusterId: string,
  id: string,
  reported: StateView,
): StateView {
  const tone = downGuests(model, clusterId).get(id);
  return (
    stateWithoutQuorum(model, clusterId, id) ??
    (tone === undefined
      ? reported
      : downState(reported, tone, model.isOffline(clusterId, model.guest(id)?.node ?? null)))
  );
}

/** Returns the state of an HA resource for a page. If the guest's node is offline, the state says what HA will do. */
export function displayedResourceState(
  model: FleetModel,
  clusterId: string,
  { sid, vmid }: HaResource,
  reported: StateView,
): StateView {
  if (vmid === null) return reported;
  const guestId = model.guestId(clusterId, vmid);
  const tone = downGuests(model, clusterId).get(guestId);
  return (
    outagesWithoutQuorum(model, clusterId).get(guestId) ??
    (tone === undefined ? reported : downResourceState(model, clusterId, sid, reported, tone))
  );
}

/** Returns the state to show for a record; `undefined` if it does not exist. */
export function displayedState(model: FleetModel, id: string): StateView | undefined {
  const baseState = model.state(id);
  return (
    baseState &&
    (stateWithoutQuorum(model, model.clusterIdOf(id) ?? '', id) ?? withRelatedProblems(model, id, baseState))
  );
}

/** Returns the health that is used to count, filter and rank a record. It ignores the age of the data. */
export function displayedHealth(
  model: FleetModel,
  id: string,
  baseHealth = model.health(id),
): Health | undefined {
  if (baseHealth === undefined) return undefined;
  const state = withRelatedProblems(model, id, baseHealth.state);
  return state === baseHealth.state
    ? baseHealth
    : { ...baseHealth, state, category: categoryOf(id, baseHealth, state) };
}

function categoryOf(id: string, baseHealth: Health, { tone, code }: StateView): string {
  if (code === quorumLossMessages.mayBeDown.code) return messages.mayBeDown();
  if (id.startsWith('node:')) return baseHealth.category ?? messages.withAlarms();
  if (!id.startsWith('storage:')) return messages.down();
  return tone === 'unknown' ? rollUpMessages.unknown() : messages.onUnhealthyCeph();
}

/** Counts a cluster's records of one kind by {@link displayedHealth}. */
export function displayedTally(model: FleetModel, clusterId: string, kind: MemberKind): Tally {
  const { ids, tallies } = model.index(clusterId);
  // Lists of guests and HA resources are long, and differ from the model's counts only during an outage.
  const hasOutage = hasLostQuorum(model, clusterId) || downGuests(model, clusterId).size > 0;
  if (kind !== 'node' && kind !== 'storage' && !hasOutage) return tallies[kind];
  return displayedTallyOf(model, clusterId, ids[kind]);
}

/** Counts some records of a cluster by {@link displayedHealth}. */
export function displayedTallyOf(model: FleetModel, clusterId: string, ids: Iterable<string>): Tally {
  const index = model.index(clusterId);
  const hasOutage = hasLostQuorum(model, clusterId) || downGuests(model, clusterId).size > 0;
  const tally = new Tally();
  for (const id of ids) {
    const baseHealth = index.health(id);
    if (baseHealth === undefined) continue;
    const isUnaffected = !hasOutage && !id.startsWith('node:') && !id.startsWith('storage:');
    tally.add(isUnaffected ? baseHealth : (displayedHealth(model, id, baseHealth) ?? baseHealth));
  }
  return tally;
}
