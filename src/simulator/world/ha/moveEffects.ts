import { compileRules } from '../../../ha/rules/compileRules.ts';
import type { ClusterStore } from '../model.ts';
import { sectionOfRule } from './configSections.ts';

/** Determines how resource affinity rules affect a requested HA migration in the simulator. */

/** The effects of resource affinity rules on a requested move. */
export interface MoveEffects {
  /** Resources on the target that must be kept apart from the moved one. They make the manager drop the request. */
  readonly blocking: readonly string[];
  /** Resources that are migrated together with the moved one. */
  readonly dependent: readonly string[];
}

/** Returns the resources that block a move and those that move with it. */
export function moveEffects(store: ClusterStore, sid: string, node: string): MoveEffects {
  const { together, apart } = compileStoreRules(store);
  const services = store.managerStatus?.service_status ?? {};
  const isOnTarget = (other: string): boolean =>
    services[other]?.node === node || services[other]?.target === node;
  return {
    blocking: [...(apart.get(sid) ?? [])].filter(isOnTarget).sort(),
    dependent: [...(together.get(sid) ?? [])]
      .filter((other) => services[other] !== undefined && !isOnTarget(other))
      .sort(),
  };
}

/** Returns the resources that are kept together with this one. */
export function dependentResources(store: ClusterStore, sid: string): string[] {
  return [...(compileStoreRules(store).together.get(sid) ?? [])].sort();
}

function compileStoreRules(store: ClusterStore): ReturnType<typeof compileRules> {
  const nodes = Object.keys(store.managerStatus?.node_status ?? {});
  return compileRules([...store.rules.values()].map(sectionOfRule), [], {}, nodes);
}
