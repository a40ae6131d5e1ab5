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
  readonly resets: ReadonlySet<string>;
  /** Names of the nodes that might self-fence, because their state was not fully reported. */
  readonly uncertain: ReadonlySet<string>;
}

/** Predicts which of the remaining nodes self-fence when the cluster loses quorum because of the failed nodes. */
export function quorumLoss(snapshot: ClusterSnapshot, lost: ReadonlySet<string>): QuorumLoss {
  const resets = new Set<string>();
  const uncertain = new Set<string>();
  for (const node of snapshot.nodes) {
    if (lost.has(node.name) || node.online === false) continue;
    const isReset = node.online === null ? null : selfFences(node, snapshot.resources);
    if (isReset === true) resets.add(node.name);
    if (isReset === null) uncertain.add(node.name);
  }
  return { resets, uncertain };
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
      const busy = resources.filter(({ node }) => node === name).map(isActive);
      return busy.includes(true) ? true : busy.includes(null) ? null : false;
    }
    default:
      return null;
  }
}

/** Predicts the outcome for a resource after quorum is lost. HA cannot restart it without quorum. */
export function outcomeWithoutQuorum(
  resource: HaResource,
  lost: ReadonlySet<string>,
  { resets, uncertain }: QuorumLoss,
): ResourceOutcome {
  const { sid, name, node } = resource;
  const base = { sid, name, from: node, to: null };
  const shouldRun = isExpectedToRun(resource);
  if (shouldRun === false) return { ...base, fate: 'stays', why: null };
  if (shouldRun === null || node === null)
    return { ...base, fate: 'unknown', why: predictionMessages.stateMissing() };
  if (lost.has(node))
    return {
      ...base,
      fate: 'waits',
      why: predictionMessages.noQuorumNotRecovered(),
    };
  if (resets.has(node))
    return {
      ...base,
      fate: 'waits',
      why: predictionMessages.selfFencedNotRecovered(),
    };
  return uncertain.has(node)
    ? { ...base, fate: 'unknown', why: predictionMessages.selfFencingUnknown({ node }) }
    : { ...base, fate: 'stays', why: null };
}
