import type { ClusterNode } from '../../contract/model/node.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import type { FatedResource } from '../../contract/model/whatIf.ts';
import type { ClusterPicture } from './clusterPicture.ts';
import { isToRun, keepsBusy } from './maintenanceState.ts';

/** What becomes of the nodes that are left when quorum is lost. */
export interface QuorumLoss {
  /** Names of nodes that reset themselves, because their local manager holds a watchdog. */
  readonly resets: ReadonlySet<string>;
  /** Names of nodes of which nobody reported enough. */
  readonly unsure: ReadonlySet<string>;
}

/** @param lost names of the nodes whose loss ends quorum. */
export function quorumLoss(picture: ClusterPicture, lost: ReadonlySet<string>): QuorumLoss {
  const resets = new Set<string>();
  const unsure = new Set<string>();
  for (const node of picture.nodes) {
    if (lost.has(node.name) || node.online === false) continue;
    const isReset = node.online === null ? null : resetsItself(node, picture.resources);
    if (isReset === true) resets.add(node.name);
    if (isReset === null) unsure.add(node.name);
  }
  return { resets, unsure };
}

/**
 * Whether a node without quorum resets itself: only while its local manager holds its lock, which one in maintenance does
 * as long as something is left to move (Proxmox VE HA manager, fencing). `null` when that was not reported.
 */
function resetsItself({ name, lrm }: ClusterNode, resources: readonly HaResource[]): boolean | null {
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
      const busy = resources.filter(({ node }) => node === name).map(keepsBusy);
      return busy.includes(true) ? true : busy.includes(null) ? null : false;
    }
    default:
      return null;
  }
}

/** What becomes of a resource once quorum is lost: whatever stops then, stays down. */
export function withoutQuorum(
  resource: HaResource,
  lost: ReadonlySet<string>,
  { resets, unsure }: QuorumLoss,
): FatedResource {
  const { sid, name, node } = resource;
  const head = { sid, name, from: node, to: null };
  const runs = isToRun(resource);
  if (runs === false) return { ...head, fate: 'stays', why: null };
  if (runs === null || node === null) return { ...head, fate: 'unknown', why: 'Its state was not reported.' };
  if (lost.has(node))
    return {
      ...head,
      fate: 'waits',
      why: 'Without quorum HA may not start it elsewhere.',
    };
  if (resets.has(node))
    return {
      ...head,
      fate: 'waits',
      why: 'Its node resets itself, and without quorum nobody may start it elsewhere.',
    };
  return unsure.has(node)
    ? { ...head, fate: 'unknown', why: `Whether ${node} resets itself was not reported.` }
    : { ...head, fate: 'stays', why: null };
}
