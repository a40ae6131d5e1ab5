import type { HaResource } from '../../contract/model/placement.ts';
import type { StateView } from '../../contract/stateView.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { isRecoverable } from '../../domain/states/haResourceStates.ts';
import { stateView } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { downGuestMessages } from './downGuestMessages.ts';
import { quorumLossMessages as messages } from './quorumLossMessages.ts';

/** Whether a cluster currently reports that it has no quorum, and no partition with quorum is known. */
export function hasLostQuorum(model: FleetModel, clusterId: string): boolean {
  return model.lastKnown(clusterId) === 'noQuorum' && model.cluster(clusterId)?.quorum.state === 'notQuorate';
}

/**
 * Returns the state of an HA guest that is down or may be down in a cluster without quorum; `null` for any other. The
 * HA status is frozen then, but the nodes that respond still report their own guests.
 */
export function stateWithoutQuorum(
  model: FleetModel,
  clusterId: string,
  resource: HaResource | undefined,
): StateView | null {
  if (resource?.vmid == null || !isRecoverable(resource) || !hasLostQuorum(model, clusterId)) return null;
  const guest = model.guest(model.guestId(clusterId, resource.vmid));
  const name = guest?.node ?? resource.node;
  const cluster = model.cluster(clusterId);
  if (name === null || cluster === undefined) return null;
  const node = nameText(name);
  if (model.isOffline(clusterId, name))
    return stateView(messages.mayBeDown, 'warn', 'warning', messages.mayBeDownExplanation({ node }));
  if (guest?.status !== 'stopped' || cluster.sections.resources.state !== 'read') return null;
  const { votes, expectedVotes, neededVotes } = cluster.quorum;
  const mayOthersBeQuorate =
    votes === null || expectedVotes === null || neededVotes === null || expectedVotes - votes >= neededVotes;
  return mayOthersBeQuorate
    ? stateView(messages.downOnNode.message({ node }), 'fail', 'error', messages.restartUnseen({ node }))
    : stateView(downGuestMessages.down, 'fail', 'error', messages.downExplanation({ node }));
}

/** Returns the ids of the guests that {@link stateWithoutQuorum} reports as down. No alarm lists them as such. */
export function guestsDownWithoutQuorum(model: FleetModel, clusterId: string): string[] {
  if (!hasLostQuorum(model, clusterId)) return [];
  return [...model.index(clusterId).ids.ha].flatMap((id) => {
    const resource = model.resource(id);
    const isDown = stateWithoutQuorum(model, clusterId, resource)?.tone === 'fail';
    return isDown && resource?.vmid != null ? model.guestId(clusterId, resource.vmid) : [];
  });
}
