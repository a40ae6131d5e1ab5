import type { ClusterNode } from '../../contract/model/node.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import type { ResourceOutcome } from '../../contract/model/whatIf.ts';
import type { ClusterSnapshot } from './clusterSnapshot.ts';
import { isActive, isExpectedToRun } from './maintenanceState.ts';
import { predictionMessages } from './predictionMessages.ts';

/** Predicts what happens to the remaining nodes and their resources when quorum is lost. */

/** The effect of quorum loss on the remaining nodes. */
export interface QuorumLoss {
  /** Names of the nodes that self-fence, because their LRM has an active watchdog. */
  readonly selfFencingNodes: ReadonlySet<string>;
  /** Names of the nodes that might self-fence, because their state was not fully reported. */
  readonly uncertainNodes: ReadonlySet<string>;
}

/** Predicts which of the remaining nodes self-fence when the cluster loses quorum because of the failed nodes. */
export function quorumLoss(snapshot: ClusterSnapshot, failedNodes: ReadonlySet<string>): QuorumLoss {
  const selfFencingNodes = new Set<string>();
  const uncertainNodes = new Set<string>();
  for (const node of snapshot.nodes) {
    if (failedNodes.has(node.name) || node.online === false) continue;
    const willSelfFence = node.online === null ? null : selfFences(node, snapshot.resources);
    if (willSelfFence === true) selfFencingNodes.add(node.name);
    if (willSelfFence === null) uncertainNodes.add(node.name);
  }
  return { selfFencingNodes, uncertainNodes };
}

/**
 * Returns whether a node self-fences without quorum, or `null` if unknown. It does so only while its LRM holds the
 * lock, which a node in maintenance does until it is drained (Proxmox VE HA manager, fencing).
 */
function selfFences({ name, lrm }: ClusterNode, resources: readonly HaResource[]): boolean | null {
  switch (lrm?.state) {
    case 'active':
    case 'lostLock':
      return true;
    case 'idle':
    case 'waitingForLock':
    case 'disarmed':
      return false;
    case 'maintenance':
    case 'restarting':
    case 'shuttingDown': {
      const activeFlags = resources.filter(({ node }) => node === name).map(isActive);
      return activeFlags.includes(true) ? true : activeFlags.includes(null) ? null : false;
    }
    default:
      return null;
  }
}

/** Predicts the outcome for a resource after quorum is lost. HA cannot restart it without quorum. */
export function outcomeWithoutQuorum(
  resource: HaResource,
  failedNodes: ReadonlySet<string>,
  { selfFencingNodes, uncertainNodes }: QuorumLoss,
): ResourceOutcome {
  const { sid, name, node } = resource;
  const base = { sid, name, from: node, to: null };
  const shouldRun = isExpectedToRun(resource);
  if (shouldRun === false) return { ...base, outcome: 'stays', reason: null };
  if (shouldRun === null || node === null)
    return { ...base, outcome: 'unknown', reason: predictionMessages.stateMissing() };
  if (failedNodes.has(node))
    return {
      ...base,
      outcome: 'waits',
      reason: predictionMessages.noQuorumNotRecovered(),
    };
  if (selfFencingNodes.has(node))
    return {
      ...base,
      outcome: 'waits',
      reason: predictionMessages.selfFencedNotRecovered(),
    };
  return uncertainNodes.has(node)
    ? { ...base, outcome: 'unknown', reason: predictionMessages.selfFencingUnknown({ node }) }
    : { ...base, outcome: 'stays', reason: null };
}
