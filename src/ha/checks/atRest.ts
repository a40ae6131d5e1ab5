import type { HaResource } from '../../contract/model/placement.ts';
import type { ClusterSnapshot } from '../prediction/clusterPicture.ts';
import { strayResources } from '../prediction/strayResources.ts';
import type { FamilyFindings } from './finding.ts';
import { missingDataMessages } from './missingDataMessages.ts';

/** A running HA resource that is not being moved. */
export interface Resting {
  readonly resource: HaResource;
  readonly node: string;
}

/** HA resources, split into those that are running in place and those that HA is working on. */
export interface ResourceActivity {
  readonly resting: readonly Resting[];
  readonly moving: ReadonlySet<string>;
  readonly unknowns: FamilyFindings['unknowns'];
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
export function isInMotion({ state, configured }: HaResource): boolean {
  return configured !== false && state !== null && !settledStates.has(state);
}

/**
 * Returns a key that stays the same while the cluster is stable (same node states), or `null` while a resource is
 * moving.
 */
export function restSignature({ nodes, resources }: ClusterSnapshot): string | null {
  if (resources.some(isInMotion)) return null;
  return JSON.stringify(nodes.map(({ name, online, haState }) => [name, online, haState]).sort());
}

/**
 * Selects the resources whose placement can be checked. Stopped and ignored resources violate no rule. The location
 * of a resource on an offline node or in migration is unknown.
 */
export function classifyResources(snapshot: ClusterSnapshot): ResourceActivity {
  const { nodes, resources, guests } = snapshot;
  const online = new Set(nodes.filter((node) => node.online === true).map(({ name }) => name));
  const guestOf = new Map(guests.map((guest) => [guest.vmid, guest]));
  const resting: Resting[] = [];
  const moving = new Set<string>();
  let unreported = 0;
  let unwatched = 0;
  for (const resource of resources) {
    const { sid, state, node, vmid, configured, requestState } = resource;
    if (configured === false || requestState === 'ignored' || state === 'not found') continue;
    if (state === null) unreported += 1;
    else if (state === 'ignore') unwatched += 1;
    else if (isInMotion(resource)) moving.add(sid);
    else {
      const guest = vmid === null ? undefined : guestOf.get(vmid);
      const runs =
        state === 'started' || ((state === 'error' || state === 'freeze') && guest?.status === 'running');
      if (!runs) continue;
      if (node === null) unreported += 1;
      else if (guest !== undefined && guest.node !== node) moving.add(sid);
      else if (online.has(node)) resting.push({ resource, node });
    }
  }
  return {
    resting,
    moving,
    unknowns: [
      ...(unreported === 0 ? [] : [missingDataMessages.resourceStateOrNodeMissing({ count: unreported })]),
      ...(unwatched === 0 ? [] : [missingDataMessages.resourcesIgnoredWhileDisarmed()]),
      ...strayResources(snapshot),
      ...(nodes.some((node) => node.online === null) ? [missingDataMessages.onlineStateMissing()] : []),
    ],
  };
}
