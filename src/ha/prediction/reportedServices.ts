import type { LoadMetrics } from '../haEnvironment.ts';
import { compareCodeUnits, type ServiceConfig, type ServiceRecord } from '../haRecords.ts';
import { groupsToRules, readRules } from '../rules/affinityRules.ts';
import { findInfeasibleRules } from '../rules/checkRules.ts';
import { type CompiledRules, compileFeasible } from '../rules/compileRules.ts';
import { type ClusterSnapshot, configOf, isRejected, recordOf, sectionsOf } from './clusterSnapshot.ts';
import { reportedFailback } from './reportedFailback.ts';
import { toLoadMetrics } from './reportedLoad.ts';
import { connectedResources, uninterpretableRules } from './uninterpretableRules.ts';

/** The HA services and rules of a snapshot, prepared once and shared by all predictions on it. */
export interface ReportedServices {
  /** Services whose state and node were reported, in the order in which the manager processes them. */
  readonly sids: readonly string[];
  readonly records: Readonly<Record<string, ServiceRecord>>;
  readonly configs: Readonly<Record<string, ServiceConfig>>;
  readonly rules: CompiledRules;
  /** IDs of the rules that HA ignores because they are invalid or conflict. A group appears under the ID of its rule. */
  readonly ignoredRules: ReadonlySet<string>;
  /** Resources whose placement depends on a rule or group that is not understood. */
  readonly unpredictableSids: ReadonlySet<string>;
  /** Services that are affected by a node affinity or resource affinity rule. */
  readonly constrainedSids: ReadonlySet<string>;
  /** Services whose failback setting was not reported. Failback is assumed to be enabled. */
  readonly sidsWithUnknownFailback: ReadonlySet<string>;
  /** Services whose `max_relocate` setting was not reported. */
  readonly sidsWithUnknownMaxRelocate: ReadonlySet<string>;
  readonly scheduler: ClusterSnapshot['cluster']['master']['scheduler'];
  readonly metrics: LoadMetrics;
}

/** Converts a snapshot to the HA engine's records and compiles its rules. */
export function reportedServices(snapshot: ClusterSnapshot): ReportedServices {
  const { scheduler } = snapshot.cluster.master;
  const metrics = toLoadMetrics(snapshot);
  const records: Record<string, ServiceRecord> = {};
  const configs: Record<string, ServiceConfig> = {};
  const sidsWithUnknownFailback = new Set<string>();
  const sidsWithUnknownMaxRelocate = new Set<string>();
  for (const resource of snapshot.resources) {
    const { sid } = resource;
    const failback = reportedFailback(resource, snapshot.groups);
    if (failback === null) sidsWithUnknownFailback.add(sid);
    if (resource.maxRelocate === null) sidsWithUnknownMaxRelocate.add(sid);
    configs[sid] = configOf(resource, failback);
    const record = recordOf(resource);
    if (record === null) continue;
    if (scheduler !== 'basic' && record.state === 'started' && metrics.isRunning(sid, record.node ?? ''))
      record.running = 1;
    records[sid] = record;
  }
  const sections = sectionsOf(snapshot);
  const rejected = new Set(snapshot.rules.filter(isRejected).map(({ name }) => name));
  const all = [...readRules(sections.rules), ...groupsToRules(sections.groups, configs)];
  const accepted = all.filter(({ id }) => !rejected.has(id));
  const infeasible = findInfeasibleRules(accepted, snapshot.nodes.length);
  const rules = compileFeasible(
    accepted.filter((rule) => !infeasible.has(rule)),
    snapshot.nodes.map(({ name }) => name),
  );
  return {
    sids: Object.keys(records).sort(compareCodeUnits),
    records,
    configs,
    rules,
    ignoredRules: new Set([...rejected, ...[...infeasible].map(({ id }) => id)]),
    unpredictableSids: connectedResources(
      uninterpretableRules(snapshot).flatMap(({ sids }) => sids),
      all,
    ),
    constrainedSids: new Set([...rules.nodes.keys(), ...rules.together.keys(), ...rules.apart.keys()]),
    sidsWithUnknownFailback,
    sidsWithUnknownMaxRelocate,
    scheduler,
    metrics,
  };
}
