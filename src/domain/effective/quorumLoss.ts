import type { StateView } from '../../contract/stateView.ts';
import type { Alarm } from '../alarms/alarm.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';
import { guestState } from '../states/guestStates.ts';
import { isRecoverable } from '../states/haResourceStates.ts';
import { lastKnownState, stateView } from '../states/states.ts';
import { nameText } from '../text/labels.ts';
import { downGuestMessages, quorumLossMessages as messages } from './displayedStateMessages.ts';

/** Determines the display states of the guests in a cluster without quorum. */

/** The states of guests, by guest id. */
export type GuestOutages = ReadonlyMap<string, StateView>;

const noOutages: GuestOutages = new Map();

/**
 * Cached because every guest row needs the result. The key is the cluster's alarm list, which is replaced when any of
 * the cluster's records changes.
 */
const outagesByAlarms = new WeakMap<readonly Alarm[], GuestOutages>();

/** Whether a cluster currently reports that it has no quorum, and no partition with quorum is known. */
export function hasLostQuorum(model: FleetModel, clusterId: string): boolean {
  return (
    model.staleReason(clusterId) === 'noQuorum' && model.cluster(clusterId)?.quorum.state === 'notQuorate'
  );
}

/**
 * Returns the guests that are down (`fail`) or may be down (`warn`) in a cluster without quorum. The HA status is
 * frozen then, but the nodes that respond still report their own guests.
 */
export function outagesWithoutQuorum(model: FleetModel, clusterId: string): GuestOutages {
  if (!hasLostQuorum(model, clusterId)) return noOutages;
  const alarms = model.alarms.forCluster(clusterId);
  const cached = outagesByAlarms.get(alarms);
  if (cached !== undefined) return cached;
  const outages = new Map<string, StateView>();
  const statesByNode = new Map<string, ReturnType<typeof outageStatesForNode>>();
  const isListCurrent = model.cluster(clusterId)?.sections.resources.state === 'read';
  // The quorum alarm lists the guests that should be running.
  for (const { id } of alarms.find(({ kind }) => kind === 'quorumLost')?.guests ?? []) {
    const guest = model.guest(id);
    const ownState = model.health(id)?.isFromOwnReport && model.health(id)?.runState;
    if (ownState === 'running') continue;
    if (
      !ownState &&
      guest?.node != null &&
      guest.status !== 'stopped' &&
      !model.isOffline(clusterId, guest.node)
    )
      continue;
    // The resource may be listed without its guest.
    const vmid = id.slice(id.lastIndexOf('/') + 1);
    const resource = ['vm', 'ct']
      .map((kind) => model.resource(model.resourceId(clusterId, `${kind}:${vmid}`)))
      .find((candidate) => candidate !== undefined);
    const node = guest?.node ?? resource?.node ?? null;
    // Skip resources in the error state. They were already down, and restoring quorum will not start them.
    if (node === null || resource?.state === 'error') continue;
    const states = statesByNode.get(node) ?? outageStatesForNode(model, clusterId, nameText(node));
    statesByNode.set(node, states);
    if (!ownState && model.isOffline(clusterId, node)) outages.set(id, states.mayBeDown);
    else if (ownState || (isListCurrent && guest?.status === 'stopped'))
      outages.set(id, resource !== undefined && isRecoverable(resource) ? states.downHaManaged : states.down);
  }
  outagesByAlarms.set(alarms, outages);
  return outages;
}

function outageStatesForNode(model: FleetModel, clusterId: string, node: string) {
  const { votes, expectedVotes, neededVotes } = model.cluster(clusterId)?.quorum ?? {};
  const othersMayBeQuorate =
    votes == null || expectedVotes == null || neededVotes == null || expectedVotes - votes >= neededVotes;
  const down = stateView(downGuestMessages.down, 'fail', 'error', messages.downExplanation({ node }));
  return {
    mayBeDown: stateView(messages.mayBeDown, 'warn', 'warning', messages.mayBeDownExplanation({ node })),
    down,
    downHaManaged: othersMayBeQuorate
      ? stateView(
          messages.downOnNode.message({ node }),
          'fail',
          'error',
          messages.mayHaveRestartedElsewhere({ node }),
        )
      : down,
  };
}

/**
 * Returns the state of a template, an intentionally stopped guest, or one that its node reports itself, in a cluster
 * without quorum; `undefined` for any other guest.
 * Proxmox reports no status for guests on unreachable nodes, so their last known status is used.
 */
export function idleStateWithoutQuorum(model: FleetModel, id: string): StateView | undefined {
  const guest = model.guest(id);
  if (guest?.template === true || model.health(id)?.isFromOwnReport) return model.health(id)?.state;
  if (guest === undefined || !model.isOffline(model.clusterIdOf(id) ?? '', guest.node)) return undefined;
  return model.transitionOf(id)?.status === 'stopped'
    ? lastKnownState(guestState({ ...guest, status: 'stopped' }, { isNodeOffline: false }))
    : undefined;
}

/** Returns the ids of the guests whose state differs between two results of {@link outagesWithoutQuorum}. */
export function changedOutages(before: GuestOutages | undefined, after: GuestOutages): string[] {
  if (before === after) return [];
  return [...new Set([...(before?.keys() ?? []), ...after.keys()])].filter(
    (id) => before?.get(id)?.explanation !== after.get(id)?.explanation,
  );
}

/** Counts outages, most severe first: "2 down", "4 may be down". */
export function outageCounts(outages: readonly StateView[]): { text: string; tone: 'fail' | 'warn' }[] {
  return (['fail', 'warn'] as const).flatMap((tone) => {
    const count = outages.filter((state) => state.tone === tone).length;
    const format = tone === 'fail' ? messages.downCount : messages.mayBeDownCount;
    return count === 0 ? [] : { text: format({ count }), tone };
  });
}
