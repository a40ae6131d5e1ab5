import { nodeChoice } from '../../../ha/placement.ts';
import { type CompiledRules, compileRules } from '../../../ha/rules/compileRules.ts';
import type { ClusterStore } from '../model.ts';
import { isAtLeast, type Release } from '../release.ts';
import { sectionOfRule } from './configSections.ts';

/** Determines how rules affect a requested HA migration in the simulator. */

/** The effects of rules on a requested move. */
export interface MoveEffects {
  /** Resources on the target that must be kept apart from the moved one, or that one itself if its rule excludes the node. */
  readonly blocking: readonly {
    readonly sid: string;
    readonly cause: 'resource-affinity' | 'node-affinity';
  }[];
  /** Resources that are migrated together with the moved one. */
  readonly dependent: readonly string[];
}

/** Returns the resources that block a move and those that move with it. */
export function moveEffects(store: ClusterStore, release: Release, sid: string, node: string): MoveEffects {
  const rules = compileStoreRules(store);
  const { together, apart } = rules;
  const isExcluded =
    isAtLeast(release, '9.2') && rules.nodes.has(sid) && !acceptedNodes(store, rules, sid).includes(node);
  const services = store.managerStatus?.service_status ?? {};
  const isOnTarget = (other: string): boolean =>
    services[other]?.node === node || services[other]?.target === node;
  return {
    blocking: [
      ...(isExcluded ? [{ sid, cause: 'node-affinity' } as const] : []),
      ...[...(apart.get(sid) ?? [])]
        .filter(isOnTarget)
        .sort()
        .map((other) => ({ sid: other, cause: 'resource-affinity' }) as const),
    ],
    dependent: [...(together.get(sid) ?? [])]
      .filter((other) => services[other] !== undefined && !isOnTarget(other))
      .sort(),
  };
}

/** With failback, Proxmox accepts only the nodes from which HA would not move the resource again. */
function acceptedNodes(store: ClusterStore, rules: CompiledRules, sid: string): readonly string[] {
  const states = Object.entries(store.managerStatus?.node_status ?? {});
  const online = states.flatMap(([name, state]) => (state === 'online' ? name : []));
  const { allowed, preferred } = nodeChoice(sid, rules, online);
  return store.resources.get(sid)?.failback === 0 ? allowed : preferred;
}

/** Returns the resources that are kept together with this one. */
export function dependentResources(store: ClusterStore, sid: string): string[] {
  return [...(compileStoreRules(store).together.get(sid) ?? [])].sort();
}

function compileStoreRules(store: ClusterStore): CompiledRules {
  const nodes = Object.keys(store.managerStatus?.node_status ?? {});
  return compileRules([...store.rules.values()].map(sectionOfRule), [], {}, nodes);
}
