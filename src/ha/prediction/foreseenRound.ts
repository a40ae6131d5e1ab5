import { byCodeUnit, type ServiceConfig, type ServiceRecord } from '../haRecords.ts';
import { type PlacementInput, type PlacementPreference, selectNode } from '../placement.ts';
import type { CompiledRules } from '../rules/compileRules.ts';
import { chooseScheduler, UsageModel } from '../usage/usageModel.ts';
import type { ClusterPicture } from './clusterPicture.ts';
import type { ReportedServices } from './reportedServices.ts';

/** Nodes that the manager may place on, as far as reported; one whose view was not reported counts as usable. */
export function usableNodes({ nodes }: Pick<ClusterPicture, 'nodes'>): string[] {
  return nodes
    .filter(({ online, haState }) => online === true && (haState === 'online' || haState === null))
    .map(({ name }) => name)
    .sort(byCodeUnit);
}

/** What the manager would know in a round on the usable nodes: records, rules and usage, ready for its own placement. */
export class ForeseenRound {
  readonly usable: readonly string[];
  readonly records: Readonly<Record<string, ServiceRecord>>;
  readonly configs: Readonly<Record<string, ServiceConfig>>;
  readonly rules: CompiledRules;
  readonly usage: UsageModel;
  /** Services that may move: all but those, and most are, that run where nothing will ever draw them away. */
  readonly restless: readonly string[];
  readonly reported: ReportedServices;
  readonly #records: Record<string, ServiceRecord>;

  constructor(services: ReportedServices, usable: readonly string[]) {
    const { records, configs, rules, scheduler, figures } = services;
    this.reported = services;
    // What changes lies over what was reported, so that thousands of records need no copy for each question.
    this.#records = Object.create(records) as Record<string, ServiceRecord>;
    this.records = this.#records;
    this.usable = usable;
    this.configs = configs;
    this.rules = rules;
    this.usage = new UsageModel(usable, chooseScheduler(figures, scheduler, usable, configs));
    const nodes = new Set(usable);
    this.restless = services.sids.filter((sid) => {
      const record = records[sid];
      if (record === undefined) return false;
      this.usage.setRecord(sid, record);
      return record.state !== 'started' || !nodes.has(record.node ?? '') || !this.isUnbound(sid, record);
    });
  }

  /** Takes over the new record of a service, and what it uses with it. */
  set(sid: string, record: ServiceRecord): void {
    this.#records[sid] = record;
    this.usage.setRecord(sid, record);
  }

  /** Whether nothing draws a service to a node: it stays where it is, as most do, and placement need not be asked. */
  isUnbound(sid: string, { maintenance_node: home }: ServiceRecord): boolean {
    return home === undefined && !this.reported.bound.has(sid);
  }

  /** The node for a service; `null` when none will do or nothing is known of it. */
  select(sid: string, preference: PlacementPreference): string | null {
    const input = this.placement(sid);
    return input === null ? null : selectNode(input, preference);
  }

  /** How many services use each usable node. */
  counts(): ReadonlyMap<string, number> {
    const counts = new Map(this.usable.map((node) => [node, 0]));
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
