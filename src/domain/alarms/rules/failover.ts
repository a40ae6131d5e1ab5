import { type CountdownMilestone, countdownText } from '../../../contract/pages/countdown.ts';
import {
  fenceTimeSeconds,
  recoveryTimeAfterTakeoverSeconds,
  recoveryTimeSeconds,
} from '../../../ha/prediction/haTimings.ts';
import type { ClusterEntry } from '../../model/fleetRecordLookup.ts';
import { isRecoverable } from '../../states/haResourceStates.ts';
import { isMaintenanceRequested, isNodeOffline, isOutageStartKnown } from '../../states/nodeStates.ts';
import type { AlarmSource } from '../alarmSource.ts';
import { recoveryMessages } from './recoveryMessages.ts';

/** Computes the countdowns until HA fences an offline node and recovers its resources. */

/** The expected timing of HA's response to an offline node. */
export interface Failover {
  readonly nodeId: string;
  readonly node: string;
  /** When the node was first seen offline, on the local clock. */
  readonly sinceMs: number;
  /** Whether the node was seen online before, so that `sinceMs` is the actual start of the outage. */
  readonly isStartKnown: boolean;
  /** The number of HA resources on the node that are waiting to be recovered. */
  readonly resources: number;
  /** `null` once the HA manager is fencing the node, and after a clean shutdown. */
  readonly fence: CountdownMilestone | null;
  readonly recovery: CountdownMilestone;
}

/**
 * Seconds from a clean shutdown to the restart of the node's guests. The node has released its locks, so the HA manager
 * waits only until it has been offline for a minute. The target node's LRM then takes one 10s cycle to start them.
 */
const recoveryAfterShutdownSeconds = fenceTimeSeconds + 10;

/**
 * Returns the failover of an offline node, or `null` if none is in progress: the outage is expected, HA is disarmed,
 * no resource is waiting, or the cluster's data is stale. If the node was the master, its manager lock must expire
 * first, which delays everything.
 */
export function failoverOf(model: AlarmSource, entry: ClusterEntry, nodeId: string): Failover | null {
  const node = model.node(nodeId);
  if (node === undefined || isNodeOffline(node) !== true || node.haState === 'gone') return null;
  if (model.staleReason(entry.id) !== null || isMaintenanceRequested(node)) return null;
  const { state } = entry.record.fencing;
  if (state === 'disarmed' || state === 'disarming') return null;
  const outcomes = model.recoveryPrediction(entry.id)?.outcomes;
  const resources = [...model.index(entry.id).resourcesOn(node.name)].filter((id) => {
    const resource = model.resource(id);
    // There is no countdown for a guest that no other node can take.
    const outcome = outcomes?.get(resource?.sid ?? '')?.outcome;
    return resource !== undefined && isRecoverable(resource) && outcome !== 'stuck' && outcome !== 'fails';
  }).length;
  const outage = model.outageOf(nodeId);
  if (resources === 0 || outage === undefined) return null;
  const { offlineSinceMs } = node;
  const sinceMs =
    offlineSinceMs === null ? outage.seenMs : model.toLocalTime(entry.connection.id, offlineSinceMs);
  const isStartKnown = isOutageStartKnown(node);
  const certainty = isStartKnown ? 'approximate' : 'atMost';
  const common = { nodeId, node: node.name, sinceMs, isStartKnown, resources };
  if (model.shutdownMode(entry.id, node.name) === 'failover') {
    const atMs = sinceMs + recoveryAfterShutdownSeconds * 1000;
    return {
      ...common,
      fence: null,
      recovery: {
        event: recoveryMessages.haRestart(),
        atMs,
        certainty,
        dueText: recoveryMessages.haRestartDue(),
      },
    };
  }
  const fenceAtMs = sinceMs + (outage.wasMaster ? recoveryTimeAfterTakeoverSeconds : fenceTimeSeconds) * 1000;
  const recoveryAtMs =
    sinceMs + (outage.wasMaster ? recoveryTimeAfterTakeoverSeconds : recoveryTimeSeconds) * 1000;
  return {
    ...common,
    fence:
      node.haState === 'fence'
        ? null
        : {
            event: recoveryMessages.fencing(),
            atMs: fenceAtMs,
            certainty: isStartKnown && !outage.wasMaster ? 'exact' : certainty,
            dueText: recoveryMessages.fencingDue(),
          },
    recovery: {
      event: recoveryMessages.earliestRecovery(),
      atMs: recoveryAtMs,
      certainty,
      dueText: recoveryMessages.recoveryDue(),
    },
  };
}

/** Returns the countdown milestones of a failover, earliest first. */
export function failoverMilestones({ fence, recovery }: Failover): CountdownMilestone[] {
  return fence === null ? [recovery] : [fence, recovery];
}

/** Formats the countdown: the time until fencing, or once that is due, also the time until recovery. */
export function failoverCountdowns(failover: Failover, nowMs: number): string[] {
  const { fence } = failover;
  const milestones = fence !== null && fence.atMs > nowMs ? [fence] : failoverMilestones(failover);
  return milestones.map((milestone) => countdownText(milestone, nowMs));
}
