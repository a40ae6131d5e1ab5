import type { AggregatorConfig } from '../../contract/aggregatorConfig.ts';
import type { Thresholds, UsageLevels } from '../../contract/model/thresholds.ts';
import { defaultThresholds } from '../../contract/model/usageLevel.ts';
import type { ThresholdsConfig, UsageLevelsConfig } from '../../contract/thresholdsConfig.ts';

/** The alarm thresholds of all clusters, with inherited values filled in. */
export interface FleetThresholds {
  /** Applies to every cluster that is not in `byCluster`, including those added at runtime. */
  readonly global: Thresholds;
  readonly byCluster: ReadonlyMap<string, Thresholds>;
}

/** Merges the defaults, the global thresholds and those of each cluster. */
export function resolveThresholds(
  config: Pick<AggregatorConfig, 'thresholds' | 'clusters'>,
): FleetThresholds {
  const global = override(defaultThresholds, config.thresholds);
  return {
    global,
    byCluster: new Map(
      config.clusters.flatMap(({ name, thresholds }) =>
        thresholds === undefined ? [] : [[name, override(global, thresholds)]],
      ),
    ),
  };
}

/** Returns the thresholds that apply to a cluster. */
export function thresholdsOf({ global, byCluster }: FleetThresholds, clusterKey: string): Thresholds {
  return byCluster.get(clusterKey) ?? global;
}

function override(inherited: Thresholds, overrides: ThresholdsConfig = {}): Thresholds {
  return {
    storage: overrideLevels(inherited.storage, overrides.storage),
    memory: overrideLevels(inherited.memory, overrides.memory),
    cpu: overrideLevels(inherited.cpu, overrides.cpu),
    backupAgeHours:
      overrides.backupAgeHours === undefined ? inherited.backupAgeHours : overrides.backupAgeHours,
  };
}

/** Overrides inherited levels. An inherited level is adjusted if needed, so that `warning` never exceeds `critical`. */
function overrideLevels(inherited: UsageLevels, overrides: UsageLevelsConfig = {}): UsageLevels {
  const warning = overrides.warning ?? Math.min(inherited.warning, overrides.critical ?? 100);
  const critical =
    overrides.critical ?? (inherited.critical === null ? null : Math.max(inherited.critical, warning));
  return { warning, critical };
}
