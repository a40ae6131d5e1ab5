import { compareNatural } from '../../base/text.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import type { CountdownMilestone } from '../../contract/pages/countdown.ts';
import { isFailingOutcome } from '../../ha/prediction/failingOutcomes.ts';
import { failoverOf } from '../alarms/rules/failover.ts';
import type { ClusterEntry, FleetModel } from '../fleet/fleetModel.ts';
import { isRecoverable } from '../states/haResourceStates.ts';
import { downGuests } from './downGuests.ts';
import { effectiveState } from './effectiveState.ts';
import { outagesWithoutQuorum } from './quorumLoss.ts';

/** Follows each guest of an offline node through its failover. */

/** The stages of a failover, in order. */
export const failoverStages = ['nodeLost', 'fencing', 'restarting', 'running'] as const;

/**
 * A stage of a failover, or why a guest has none. `unmanaged`: HA does not manage it. `staysDown`: HA will not restart
 * it. `other`: its displayed state says why, as without quorum.
 */
export type FailoverStage = (typeof failoverStages)[number] | 'unmanaged' | 'staysDown' | 'other';

/** A guest that an outage affects. */
export interface GuestFailover {
  readonly guestId: string;
  readonly stage: FailoverStage;
  /** The node that it ran on before the outage. */
  readonly from: string | null;
  /** Its new node, which is a prediction until HA has moved it. */
  readonly to: string | null;
  /** When HA is expected to restart it. */
  readonly restart: CountdownMilestone | null;
  /** The reason for the predicted outcome. */
  readonly reason: string | null;
  /** The age of the replica that it will start from, if it has one. */
  readonly dataLossSeconds?: number | undefined;
}

const noPlan = { to: null, restart: null, reason: null } as const;

/**
 * Lists the guests that offline nodes or a loss of quorum affect, and with them all others that are down. The guests
 * that are running again come last. The list is empty without an outage, and while the data is stale.
 */
export function failoverProgress(model: FleetModel, entry: ClusterEntry): GuestFailover[] {
  const isCurrent = model.staleReason(entry.id) === null;
  const offline = isCurrent ? model.offlineNodes(entry.id) : [];
  const byGuest = new Map<string, GuestFailover>();
  // A guest that has lost two nodes in a row is listed with the later one.
  const seenMs = (node: string): number => model.outageOf(model.nodeId(entry.id, node))?.seenMs ?? 0;
  for (const node of [...offline].sort((a, b) => seenMs(a) - seenMs(b)))
    for (const guest of guestsOfOfflineNode(model, entry, node)) byGuest.set(guest.guestId, guest);
  const others = [
    ...outagesWithoutQuorum(model, entry.id).keys(),
    ...(offline.length === 0 ? [] : downGuests(model, entry.id).keys()),
  ];
  for (const guestId of others)
    if (!byGuest.has(guestId))
      byGuest.set(guestId, { guestId, stage: 'other', from: model.guest(guestId)?.node ?? null, ...noPlan });
  return [...byGuest.values()].sort((a, b) => rankOf(a) - rankOf(b) || compareNatural(a.guestId, b.guestId));
}

/** Guests that HA will not restart come first, because they need the user. */
function rankOf({ stage }: GuestFailover): number {
  return stage === 'staysDown' ? 0 : stage === 'running' ? 3 : stage === 'unmanaged' ? 2 : 1;
}

/** Returns the HA resource of a guest, even if the token cannot see the guest. */
export function resourceOfGuest(
  model: FleetModel,
  clusterId: string,
  guestId: string,
): HaResource | undefined {
  const vmid = guestId.slice(guestId.lastIndexOf('/') + 1);
  return (
    model.resource(model.resourceId(clusterId, `vm:${vmid}`)) ??
    model.resource(model.resourceId(clusterId, `ct:${vmid}`))
  );
}

function guestsOfOfflineNode(model: FleetModel, entry: ClusterEntry, from: string): GuestFailover[] {
  const nodeId = model.nodeId(entry.id, from);
  const restart = failoverOf(model, entry, nodeId)?.recovery ?? null;
  const outcomes = model.recoveryPrediction(entry.id)?.outcomes;
  const isFencing = model.node(nodeId)?.haState === 'fence';
  const waiting = [...model.index(entry.id).resourcesOn(from)].flatMap((id) => {
    const resource = model.resource(id);
    return resource?.vmid != null && isRecoverable(resource) ? model.guestId(entry.id, resource.vmid) : [];
  });
  const guestIds = new Set([...(model.outageOf(nodeId)?.runningGuests ?? []), ...waiting]);
  return [...guestIds].flatMap((guestId): GuestFailover | [] => {
    const guest = model.guest(guestId);
    const resource = resourceOfGuest(model, entry.id, guestId);
    const state = effectiveState(model, guestId);
    const node = resource?.node ?? guest?.node ?? null;
    if (node === null || guest?.isReplaced) return [];
    const common = { guestId, from, ...noPlan };
    if (node !== from) {
      // The guest list keeps the old node and status for a few seconds after HA has moved the guest.
      const isRunning =
        guest === undefined ? resource?.state === 'started' : state === 'running' && guest.node === node;
      if (isRunning) return { ...common, stage: 'running', to: node };
      const isStarting = resource !== undefined && isRecoverable(resource) && state !== 'frozen';
      if (isStarting && !model.isOffline(entry.id, node) && state !== 'paused')
        return { ...common, stage: 'restarting', to: node };
      return state === 'stopped' ? [] : { ...common, stage: 'other', to: node };
    }
    if (resource === undefined) return { ...common, stage: state === 'down' ? 'unmanaged' : 'other' };
    const {
      outcome = 'unknown',
      to = null,
      reason = null,
      dataLossSeconds,
    } = outcomes?.get(resource.sid) ?? {};
    // An isolated node can still run the guest.
    if (!isRecoverable(resource) || isFailingOutcome(outcome))
      return { ...common, stage: state === 'down' ? 'staysDown' : 'other', reason };
    const isFenced = resource.state === 'recovery';
    const stage = isFenced ? 'restarting' : isFencing || resource.state === 'fence' ? 'fencing' : 'nodeLost';
    return { guestId, from, stage, to, restart, reason, dataLossSeconds };
  });
}
