import { compareCodeUnits, type ServiceConfig, type ServiceRecord } from '../haRecords.ts';
import { type PlacementInput, type PlacementPreference, selectNode } from '../placement.ts';
import type { CompiledRules } from '../rules/compileRules.ts';
import { chooseScheduler, UsageModel } from '../usage/usageModel.ts';
import type { ClusterSnapshot } from './clusterSnapshot.ts';
import type { ReportedServices } from './reportedServices.ts';

/** The state of the HA manager in a prediction. */

/** Returns the nodes that HA can place resources on. An online node whose HA state was not reported is included. */
export function availableNodes({ nodes }: Pick<ClusterSnapshot, 'nodes'>): string[] {
  return nodes
    .filter(({ online, haState }) => online === true && (haState === 'online' || haState === null))
    .map(({ name }) => name)
    .sort(compareCodeUnits);
}

/** The HA manager's state during a simulated round: service records, rules and node usage. */
export class SimulatedRound {
  readonly usableNodes: readonly string[];
  readonly records: Readonly<Record<string, ServiceRecord>>;
  readonly configs: Readonly<Record<string, ServiceConfig>>;
  readonly rules: CompiledRules;
  readonly usage: UsageModel;
  /** Services that may move. Most services run on an available node and have no rules, so they are excluded. */
  readonly movableSids: readonly string[];
  readonly reported: ReportedServices;
  readonly #records: Record<string, ServiceRecord>;

  constructor(services: ReportedServices, usableNodes: readonly string[]) {
    const { records, configs, rules, scheduler, metrics } = services;
    this.reported = services;
    // Changes are layered over the reported records, so that thousands of records are not copied for each prediction.
    this.#records = Object.create(records) as Record<string, ServiceRecord>;
    this.records = this.#records;
    this.usableNodes = usableNodes;
    this.configs = configs;
    this.rules = rules;
    this.usage = new UsageModel(usableNodes, chooseScheduler(metrics, scheduler, usableNodes, configs));
    const nodes = new Set(usableNodes);
    this.movableSids = services.sids.filter((sid) => {
      const record = records[sid];
      if (record === undefined) return false;
      this.usage.setRecord(sid, record);
      return (
        record.state !== 'started' || !nodes.has(record.node ?? '') || !this.isUnconstrained(sid, record)
      );
    });
  }

  /** Stores a service's new record and updates the node usage. */
  set(sid: string, record: ServiceRecord): void {
    this.#records[sid] = record;
    this.usage.setRecord(sid, record);
  }

  /**
   * Returns whether a service has no rule and no node to return to. Such a service stays in place, so placement can
   * be skipped.
   */
  isUnconstrained(sid: string, { maintenance_node: maintenanceNode }: ServiceRecord): boolean {
    return maintenanceNode === undefined && !this.reported.constrainedSids.has(sid);
  }

  /** Selects a node for a service. Returns `null` if no node is eligible or the service is unknown. */
  select(sid: string, preference: PlacementPreference): string | null {
    const input = this.placement(sid);
    return input === null ? null : selectNode(input, preference);
  }

  /** Counts the services on each available node. */
  counts(): ReadonlyMap<string, number> {
    const counts = new Map(this.usableNodes.map((node) => [node, 0]));
    for (const sid of this.reported.sids)
      for (const node of new Set(Object.values(this.usage.used(sid))))
        if (node !== null) counts.set(node, (counts.get(node) ?? 0) + 1);
    return counts;
  }

  placement(sid: string): PlacementInput | null {
    const record = this.#records[sid];
    if (record === undefined) return null;
    const { rules, usage, records } = this;
    return { sid, record, config: this.configs[sid] ?? { failback: true }, rules, usage, records };
  }
}
