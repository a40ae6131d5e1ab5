import { type CountdownMark, countdownText } from '../../contract/countdown.ts';
import { fenceS, recoveryAfterTakeoverS, recoveryS } from '../../ha/prediction/timeline.ts';
import type { ClusterEntry } from '../model/connectedRecords.ts';
import { restartsElsewhere } from '../states/haResourceStates.ts';
import { isDeclared, isLossMomentKnown, isNodeLost } from '../states/nodeStates.ts';
import type { AlarmSource } from './alarmSource.ts';

/** What HA does, and when, about a node that is out of sight. */
export interface Failover {
  readonly nodeId: string;
  readonly node: string;
  /** When it was first seen lost, on the console's clock. */
  readonly sinceMs: number;
  /** Whether it was seen online before, so that the loss is known to have begun then. */
  readonly isMomentKnown: boolean;
  /** HA resources that wait on it to be started elsewhere. */
  readonly resources: number;
  /** `null` once the manager fences it, and after a clean shutdown. */
  readonly fence: CountdownMark | null;
  readonly recovery: CountdownMark;
}

/** A recovery that is overdue for this long is no countdown any more: its resources tell what keeps them. */
const overMs = 60_000;

/**
 * Seconds from a clean shutdown to the restart of the node's guests. The node has released its locks, so the manager only waits
 * until it has been offline for a minute. The new node then needs one round of its own.
 */
const recoveryAfterShutdownS = fenceS + 10;

/**
 * The failover of a lost node; `null` when none is under way: it is no loss, HA is disarmed, nothing waits on it, or its
 * cluster cannot be judged. A node that was the master takes its manager's lock with it, so everything is later.
 */
export function failoverOf(model: AlarmSource, entry: ClusterEntry, nodeId: string): Failover | null {
  const node = model.node(nodeId);
  if (node === undefined || isNodeLost(node) !== true || node.haState === 'gone') return null;
  if (model.lastKnown(entry.id) !== null || isDeclared(node)) return null;
  const { state } = entry.record.fencing;
  if (state === 'disarmed' || state === 'disarming') return null;
  const fates = model.lossFates(entry.id)?.fates;
  const resources = [...model.index(entry.id).resourcesOn(node.name)].filter((id) => {
    const resource = model.resource(id);
    // Nothing is counted down for a guest that no other node may take.
    const fate = fates?.get(resource?.sid ?? '')?.fate;
    return resource !== undefined && restartsElsewhere(resource) && fate !== 'stuck' && fate !== 'fails';
  }).length;
  const seen = model.lossOf(nodeId);
  if (resources === 0 || seen === undefined) return null;
  const { lostSinceMs } = node;
  const sinceMs = lostSinceMs === null ? seen.seenMs : model.toConsoleTime(entry.connection.id, lostSinceMs);
  const isMomentKnown = isLossMomentKnown(node);
  const certainty = isMomentKnown ? 'about' : 'latest';
  const common = { nodeId, node: node.name, sinceMs, isMomentKnown, resources };
  if (model.shutdownOf(entry.id, node.name) === 'failover') {
    const atMs = sinceMs + recoveryAfterShutdownS * 1000;
    return {
      ...common,
      fence: null,
      recovery: { what: 'HA restart', atMs, certainty, due: 'HA restart is due' },
    };
  }
  const fenceAtMs = sinceMs + (seen.wasMaster ? recoveryAfterTakeoverS : fenceS) * 1000;
  const recoveryAtMs = sinceMs + (seen.wasMaster ? recoveryAfterTakeoverS : recoveryS) * 1000;
  return {
    ...common,
    fence:
      node.haState === 'fence'
        ? null
        : {
            what: 'fence',
            atMs: fenceAtMs,
            certainty: isMomentKnown && !seen.wasMaster ? 'exact' : certainty,
            due: 'fencing is due',
          },
    recovery: { what: 'earliest recovery', atMs: recoveryAtMs, certainty, due: 'recovery is due' },
  };
}

/** Both marks, earliest first. */
export function failoverMarks({ fence, recovery }: Failover): CountdownMark[] {
  return fence === null ? [recovery] : [fence, recovery];
}

/** Whether there is still something to count. */
export function isCounting({ recovery }: Failover, nowMs: number): boolean {
  return nowMs < recovery.atMs + overMs;
}

/** "fence in 32 s", or that it is due and how long it is to the recovery. */
export function failoverFacts(failover: Failover, nowMs: number): string[] {
  const { fence } = failover;
  const marks = fence !== null && fence.atMs > nowMs ? [fence] : failoverMarks(failover);
  return marks.map((mark) => countdownText(mark, nowMs));
}
