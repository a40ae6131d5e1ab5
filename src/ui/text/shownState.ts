import type { StateView } from '../../contract/stateView.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { type Health, type MemberKind, Tally } from '../../domain/model/health.ts';
import { rollUpMessages } from '../../domain/states/rollUpMessages.ts';
import { stateMessages } from '../../domain/states/stateMessages.ts';
import { withCephHealth } from './cephStorageState.ts';
import { downGuests, downState } from './downGuests.ts';
import { withNodeProblems } from './nodeAlarmState.ts';
import { shownStateMessages as messages } from './shownStateMessages.ts';

/*
 * The model evaluates a record from its own data, and the alarms build on that. Views show more: a node's alarms, a
 * storage's Ceph, and the outage of a guest's node. They read states here, and not from the model.
 */

/** Adds the problems that a record's own state does not reflect. Returns `own` itself if there are none. */
export function withRelatedProblems(model: FleetModel, id: string, own: StateView): StateView {
  if (id.startsWith('node:')) return withNodeProblems(model, id, own);
  if (id.startsWith('storage:')) return withCephHealth(model, id, own);
  if (own.code !== stateMessages.lastSeen.code) return own;
  const clusterId = model.clusterIdOf(id) ?? '';
  const vmid = model.resource(id)?.vmid;
  const tone = downGuests(model, clusterId).get(vmid == null ? id : model.guestId(clusterId, vmid));
  return tone === undefined ? own : downState(own, tone, true);
}

/** Returns the state to show for a record; `undefined` if it does not exist. */
export function shownState(model: FleetModel, id: string): StateView | undefined {
  const own = model.state(id);
  return own && withRelatedProblems(model, id, own);
}

/** Returns the health by which a record is counted, filtered and ranked. It ignores the age of the data. */
export function shownHealth(model: FleetModel, id: string, own = model.health(id)): Health | undefined {
  if (own === undefined) return undefined;
  const state = withRelatedProblems(model, id, own.state);
  return state === own.state ? own : { ...own, state, category: categoryOf(id, own, state) };
}

function categoryOf(id: string, own: Health, { tone }: StateView): string {
  if (id.startsWith('node:')) return own.category ?? messages.withAlarms();
  if (!id.startsWith('storage:')) return messages.down();
  return tone === 'unknown' ? rollUpMessages.unknown() : messages.onUnhealthyCeph();
}

/** Counts a cluster's records of one kind by {@link shownHealth}. */
export function shownTally(model: FleetModel, clusterId: string, kind: MemberKind): Tally {
  const { ids, tallies } = model.index(clusterId);
  // Lists of guests and HA resources are long, and differ from the model's counts only during an outage.
  if (kind !== 'node' && kind !== 'storage' && downGuests(model, clusterId).size === 0) return tallies[kind];
  const tally = new Tally();
  for (const id of ids[kind]) {
    const health = shownHealth(model, id);
    if (health !== undefined) tally.add(health);
  }
  return tally;
}
