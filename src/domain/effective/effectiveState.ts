import { type EffectiveState, effectiveStates } from '../../contract/model/guests/effectiveState.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';
import { staleRecordScope } from '../model/missingSections.ts';
import { displayedStateMessages, quorumLossMessages } from './displayedStateMessages.ts';
import { downGuests } from './downGuests.ts';
import { outagesWithoutQuorum } from './quorumLoss.ts';

/** Decides what each guest is really doing. Every count, filter, route and metric takes its answer from here. */

export type GuestStateCounts = Record<EffectiveState, number>;

/** Returns the effective state of a guest. `displayedState` has its label and cause. */
export function effectiveState(model: FleetModel, guestId: string): EffectiveState {
  if (downGuests(model, model.clusterIdOf(guestId) ?? '').has(guestId)) return 'down';
  return fromRecords(model.health(guestId)?.runState, model.isStale(guestId));
}

function fromRecords(state: EffectiveState = 'unknown', isStale = false): EffectiveState {
  return isStale && state !== 'template' ? 'unknown' : state;
}

/**
 * Counts the guests of a cluster by {@link effectiveState}. With quorum, the cost grows only with those that are down.
 * An HA resource that is down counts even if the token cannot see its guest.
 */
export function countGuestStates(model: FleetModel, clusterId: string): GuestStateCounts {
  const index = model.index(clusterId);
  const cluster = model.cluster(clusterId);
  const isStale =
    cluster === undefined ||
    model.staleReason(clusterId) !== null ||
    staleRecordScope('guest', cluster) !== 'none';
  const counts = { ...noGuests(), unknown: cluster?.unreadGuestCount ?? 0 };
  if (model.staleReason(clusterId) === 'noQuorum') {
    // Only the guests of the nodes that respond are current.
    for (const id of new Set([...index.ids.guest, ...downGuests(model, clusterId).keys()]))
      counts[effectiveState(model, id)] += 1;
    return counts;
  }
  for (const state of effectiveStates)
    counts[fromRecords(state, isStale)] += index.tallies.guest.countRunState(state);
  for (const id of downGuests(model, clusterId).keys()) {
    const state = index.health(id)?.runState;
    if (state !== undefined) counts[fromRecords(state, isStale)] -= 1;
    counts.down += 1;
  }
  return counts;
}

/** Counts the guests of one node by {@link effectiveState}. */
export function countGuestStatesOn(model: FleetModel, clusterId: string, node: string): GuestStateCounts {
  const counts = noGuests();
  for (const id of model.index(clusterId).guestsOn(node)) counts[effectiveState(model, id)] += 1;
  return counts;
}

function noGuests(): GuestStateCounts {
  return { running: 0, frozen: 0, down: 0, stopped: 0, paused: 0, unknown: 0, template: 0 };
}

/** Formats the numbers of a node's guests that are down, frozen or possibly down, most severe first. */
export function outageCountsOn(
  model: FleetModel,
  clusterId: string,
  node: string,
): { readonly text: string; readonly tone: 'fail' | 'warn'; readonly count: number }[] {
  const { down, frozen } = countGuestStatesOn(model, clusterId, node);
  const outages = outagesWithoutQuorum(model, clusterId);
  const mayBeDown = [...model.index(clusterId).guestsOn(node)].filter(
    (id) => outages.get(id)?.tone === 'warn',
  ).length;
  const counts = [
    [down, quorumLossMessages.downCount, 'fail'],
    [frozen, displayedStateMessages.frozenCount, 'fail'],
    [mayBeDown, quorumLossMessages.mayBeDownCount, 'warn'],
  ] as const;
  return counts.flatMap(([count, format, tone]) =>
    count === 0 ? [] : { text: format({ count }), tone, count },
  );
}
