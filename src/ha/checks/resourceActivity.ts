import type { HaResource } from '../../contract/model/placement.ts';
import type { ClusterSnapshot } from '../prediction/clusterSnapshot.ts';
import { unknownNodeCaveats } from '../prediction/unknownNodeCaveats.ts';
import type { CheckResult } from './finding.ts';
import { missingDataMessages } from './missingDataMessages.ts';

/** Determines which HA resources are running on a fixed node and which have a pending HA action. */

/** A running HA resource that is not being moved. */
export interface SettledResource {
  readonly resource: HaResource;
  readonly node: string;
}

/** HA resources, split into running ones with no pending action and those that HA is working on. */
export interface ResourceActivity {
  readonly settled: readonly SettledResource[];
  readonly moving: ReadonlySet<string>;
  readonly missingInputs: CheckResult['missingInputs'];
}

/** Resource states in which the HA manager has no pending action. */
const settledStates = new Set([
  'started',
  'stopped',
  'disabled',
  'ignored',
  'ignore',
  'error',
  'freeze',
  'not found',
]);

/** Returns whether the resource's state shows a pending HA action. */
export function hasPendingAction({ state, configured }: HaResource): boolean {
  return configured !== false && state !== null && !settledStates.has(state);
}

/**
 * Returns a key that stays the same while the cluster is stable (same node states), or `null` while a resource is
 * moving.
 */
export function stabilitySignature({ nodes, resources }: ClusterSnapshot): string | null {
  if (resources.some(hasPendingAction)) return null;
  return JSON.stringify(nodes.map(({ name, online, haState }) => [name, online, haState]).sort());
}

/**
 * Selects the resources whose placement can be checked. Stopped and ignored resources violate no rule. The location
 * of a resource on an offline node or in migration is unknown.
 */
export function classifyResources(snapshot: ClusterSnapshot): ResourceActivity {
  const { nodes, resources, guests } = snapshot;
  const online = new Set(nodes.filter((node) => node.online === true).map(({ name }) => name));
  const guestByVmid = new Map(guests.map((guest) => [guest.vmid, guest]));
  const settled: SettledResource[] = [];
  const moving = new Set<string>();
  let unreportedCount = 0;
  let ignoredCount = 0;
  for (const resource of resources) {
    const { sid, state, node, vmid, configured, requestState } = resource;
    if (configured === false || requestState === 'ignored' || state === 'not found') continue;
    if (state === null) unreportedCount += 1;
    else if (state === 'ignore') ignoredCount += 1;
    else if (hasPendingAction(resource)) moving.add(sid);
    else {
      const guest = vmid === null ? undefined : guestByVmid.get(vmid);
      const isRunning =
        state === 'started' || ((state === 'error' || state === 'freeze') && guest?.status === 'running');
      if (!isRunning) continue;
      if (node === null) unreportedCount += 1;
      else if (guest !== undefined && guest.node !== node) moving.add(sid);
      else if (online.has(node)) settled.push({ resource, node });
    }
  }
  return {
    settled,
    moving,
    missingInputs: [
      ...(unreportedCount === 0
        ? []
        : [missingDataMessages.resourceStateOrNodeMissing({ count: unreportedCount })]),
      ...(ignoredCount === 0 ? [] : [missingDataMessages.resourcesIgnoredWhileDisarmed()]),
      ...unknownNodeCaveats(snapshot),
      ...(nodes.some((node) => node.online === null) ? [missingDataMessages.onlineStateMissing()] : []),
    ],
  };
}
