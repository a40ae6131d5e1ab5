import type { LoadMetrics } from '../haEnvironment.ts';
import {
  compareCodeUnits,
  type ServiceConfig,
  type ServiceRecord,
  servicesWithoutRecord,
} from '../haRecords.ts';
import { BasicScheduler } from './basicScheduler.ts';
import { LoadScheduler } from './loadScheduler.ts';
import type { Scheduler, UsedNodes } from './scheduler.ts';

/** Tracks which services occupy which nodes during one manager round. */
export class UsageModel {
  /** The online nodes, sorted. */
  readonly nodes: readonly string[];
  readonly scheduler: Scheduler;
  readonly #usable: ReadonlySet<string>;
  readonly #used = new Map<string, UsedNodes>();

  constructor(nodes: readonly string[], scheduler: Scheduler) {
    this.nodes = nodes;
    this.#usable = new Set(nodes);
    this.scheduler = scheduler;
  }

  /** Updates a service's usage from its record. */
  setRecord(sid: string, record: ServiceRecord): void {
    const used = this.#restrictToOnline(nodesUsed(record.state, record.node ?? null, record.target ?? null));
    const isRunning = record.state === 'started' ? record.running === 1 : used.current !== null;
    this.#set(sid, used, isRunning);
  }

  /** Sets the usage of a configured service that has no record yet. */
  setConfigured(sid: string, config: ServiceConfig): void {
    const used = this.#restrictToOnline(nodesUsed(config.state, config.node, null));
    this.#set(sid, used, config.state === 'started');
  }

  used(sid: string): UsedNodes {
    return this.#used.get(sid) ?? { current: null, target: null };
  }

  #set(sid: string, used: UsedNodes, isRunning: boolean): void {
    this.#used.set(sid, used);
    this.scheduler.set(sid, used, isRunning);
  }

  #restrictToOnline({ current, target }: UsedNodes): UsedNodes {
    return {
      current: current !== null && this.#usable.has(current) ? current : null,
      target: target !== null && this.#usable.has(target) ? target : null,
    };
  }
}

/** Returns the nodes that a service occupies in a given state, whether or not they are online. */
function nodesUsed(state: string, node: string | null, target: string | null): UsedNodes {
  switch (state) {
    case 'started':
    case 'request_stop':
    case 'fence':
    case 'freeze':
    case 'error':
    case 'recovery':
      return { current: node, target: null };
    case 'migrate':
    case 'relocate':
      return { current: node, target };
    case 'request_start_balance':
      return { current: null, target };
    default:
      return { current: null, target: null };
  }
}

/**
 * Builds the usage for a round, from the records first and then from configured services without one.
 *
 * @param sids the services with a record, in processing order.
 */
export function buildUsage(
  metrics: LoadMetrics,
  mode: string,
  online: readonly string[],
  sids: readonly string[],
  records: Readonly<Record<string, ServiceRecord>>,
  services: Readonly<Record<string, ServiceConfig>>,
): UsageModel {
  const nodes = [...online].sort(compareCodeUnits);
  const model = new UsageModel(nodes, chooseScheduler(metrics, mode, nodes, services));
  for (const sid of sids) {
    const record = records[sid];
    if (record !== undefined) model.setRecord(sid, record);
  }
  for (const sid of servicesWithoutRecord(services, records)) {
    const config = services[sid];
    if (config !== undefined) model.setConfigured(sid, config);
  }
  return model;
}

/**
 * Creates the scheduler for a mode. If the required metrics are missing, it logs a warning and falls back to the
 * basic scheduler.
 */
export function chooseScheduler(
  metrics: LoadMetrics,
  mode: string,
  nodes: readonly string[],
  services: Readonly<Record<string, ServiceConfig>>,
): Scheduler {
  if (mode === 'basic') return new BasicScheduler(metrics, nodes);
  if (mode === 'static' || mode === 'dynamic') {
    const scheduler = LoadScheduler.create(metrics, mode, nodes, services);
    if (scheduler !== null) return scheduler;
  }
  metrics.logWarning();
  return new BasicScheduler(metrics, nodes);
}
