import type { LoadMetrics } from '../haEnvironment.ts';
import type { ServiceConfig } from '../haRecords.ts';
import type { Scheduler, UsedNodes } from './scheduler.ts';
import { rateByTopsis } from './topsis.ts';

/** The HA schedulers that compare nodes by CPU and memory load. */

/** CPU cores and bytes of memory. */
export interface Load {
  readonly cpu: number;
  readonly mem: number;
}

/** The load that a service puts on its node. */
interface ServiceMetrics {
  /** The configured size. 0 cores means no limit, so the service can use every core of its node. */
  readonly configuredSize: Load;
  /** The current usage. */
  readonly currentUsage: Load;
}

interface Entry {
  readonly nodes: readonly string[];
  readonly isRunning: boolean;
  readonly metrics: ServiceMetrics;
}

/** The assumed size of a node without metrics in dynamic mode. */
const assumedCores = 24;
const assumedMemory = 131_072 * 1024 ** 2;

/**
 * The static and dynamic load schedulers. Static mode uses the configured size of services. Dynamic mode uses their
 * current usage, and the configured size for services that are not running yet. Nodes are ranked by TOPSIS over the
 * mean and peak CPU and memory load.
 */
export class LoadScheduler implements Scheduler {
  readonly mode: 'static' | 'dynamic';
  readonly nodes: readonly string[];
  readonly #metrics: LoadMetrics;
  readonly #capacity: ReadonlyMap<string, Load>;
  readonly #baseLoads: ReadonlyMap<string, Load>;
  readonly #entries = new Map<string, Entry>();
  /** The entries on each node. A node's cached sum is recalculated when an entry leaves it. */
  readonly #entriesByNode: ReadonlyMap<string, Entry[]>;
  readonly #sums = new Map<string, Load>();

  private constructor(
    metrics: LoadMetrics,
    mode: 'static' | 'dynamic',
    nodes: readonly string[],
    capacity: ReadonlyMap<string, Load>,
    base: ReadonlyMap<string, Load>,
  ) {
    this.#metrics = metrics;
    this.mode = mode;
    this.nodes = nodes;
    this.#capacity = capacity;
    this.#baseLoads = base;
    this.#entriesByNode = new Map(nodes.map((node) => [node, []]));
  }

  /** Returns `null` if the required metrics are missing. */
  static create(
    metrics: LoadMetrics,
    mode: 'static' | 'dynamic',
    nodes: readonly string[],
    services: Readonly<Record<string, ServiceConfig>>,
  ): LoadScheduler | null {
    const capacity = new Map<string, Load>();
    for (const node of nodes) {
      const { maxcpu, maxmem } = metrics.capacityOf(node);
      if (mode === 'static' && (maxcpu === null || maxmem === null)) return null;
      // A fractional core count is rounded down.
      capacity.set(node, { cpu: Math.trunc(maxcpu ?? assumedCores), mem: maxmem ?? assumedMemory });
    }
    const base = new Map(nodes.map((node) => [node, { cpu: 0, mem: 0 }]));
    if (mode === 'static') return new LoadScheduler(metrics, mode, nodes, capacity, base);
    for (const [sid, { node }] of Object.entries(services)) {
      const load = metrics.dynamicStatsOf(sid);
      if (metrics.staticStatsOf(sid) === undefined || load === undefined) return null;
      if (!metrics.isRunning(sid, node)) continue;
      if (load.cpu === undefined || load.mem === undefined) return null;
      const sum = base.get(node);
      if (sum !== undefined) base.set(node, { cpu: sum.cpu + load.cpu, mem: sum.mem + load.mem });
    }
    return new LoadScheduler(metrics, mode, nodes, capacity, base);
  }

  set(sid: string, { current, target }: UsedNodes, isRunning: boolean): void {
    this.#remove(sid);
    const first = current ?? target;
    if (first === null) return;
    const nodes = target === null || target === first ? [first] : [first, target];
    const metrics = this.#metricsOf(sid);
    if (metrics === null || (current !== null && current === target)) {
      this.#metrics.logWarning();
      return;
    }
    const entry: Entry = { nodes, isRunning, metrics };
    this.#entries.set(sid, entry);
    for (const node of entry.nodes) {
      this.#entriesByNode.get(node)?.push(entry);
      const sum = this.#sums.get(node);
      if (sum !== undefined) this.#sums.set(node, this.#withEntry(sum, entry, node));
    }
  }

  #remove(sid: string): void {
    const entry = this.#entries.get(sid);
    if (entry === undefined) return;
    for (const node of entry.nodes) {
      const entries = this.#entriesByNode.get(node);
      entries?.splice(entries.indexOf(entry), 1);
      this.#sums.delete(node);
    }
    this.#entries.delete(sid);
  }

  scores(sid: string): ReadonlyMap<string, number> {
    const metrics = this.#metricsOf(sid);
    if (metrics === null) {
      this.#metrics.logError();
      return new Map(this.nodes.map((node) => [node, 0]));
    }
    const utilizations = this.nodes.map((node) => this.#utilizationOf(node, this.#loadForPlacement(node)));
    const rows = this.nodes.map((candidate, index) => {
      const load = this.#withConfiguredSize(this.#loadForPlacement(candidate), metrics, candidate);
      return criteriaOf(utilizations.with(index, this.#utilizationOf(candidate, load)));
    });
    const ratings = rateByTopsis(rows);
    return new Map(this.nodes.map((node, index) => [node, -(ratings[index] ?? 0)]));
  }

  /** Returns the four criteria of a load distribution: mean and peak CPU, mean and peak memory. */
  criteriaFor(loads: ReadonlyMap<string, Load>): number[] {
    return criteriaOf(this.#utilizationsOf(loads));
  }

  /** Returns the node loads that automatic rebalancing uses. */
  loadsForRebalancing(): Map<string, Load> {
    return this.mode === 'static' ? this.#loadsForPlacement() : new Map(this.#baseLoads);
  }

  /** Returns the imbalance of the loads: the standard deviation divided by the mean, or 0 if there is no load. */
  imbalanceOf(loads: ReadonlyMap<string, Load>): number {
    const values = this.#utilizationsOf(loads).map(({ cpu, mem }) => (cpu + mem) / 2);
    const sum = values.reduce((total, value) => total + value, 0);
    if (sum === 0) return 0;
    const mean = sum / values.length;
    const variance = values.reduce((total, value) => total + (value - mean) ** 2, 0) / values.length;
    return Math.sqrt(variance) / mean;
  }

  /** Returns a service's current usage, or `null` if it is not on this node or is moving. */
  currentLoadOn(sid: string, node: string): Load | null {
    const entry = this.#entries.get(sid);
    if (entry === undefined || entry.nodes.length > 1 || entry.nodes[0] !== node) return null;
    return entry.metrics.currentUsage;
  }

  #metricsOf(sid: string): ServiceMetrics | null {
    const { maxcpu, maxmem } = this.#metrics.staticStatsOf(sid) ?? {};
    if (maxcpu === undefined || maxmem === undefined) return null;
    const configuredSize = { cpu: maxcpu, mem: maxmem };
    if (this.mode === 'static') return { configuredSize, currentUsage: configuredSize };
    const { cpu, mem } = this.#metrics.dynamicStatsOf(sid) ?? {};
    return cpu === undefined || mem === undefined ? null : { configuredSize, currentUsage: { cpu, mem } };
  }

  #loadsForPlacement(): Map<string, Load> {
    return new Map(this.nodes.map((node) => [node, this.#loadForPlacement(node)]));
  }

  #loadForPlacement(node: string): Load {
    const cached = this.#sums.get(node);
    if (cached !== undefined) return cached;
    let load = this.#baseLoads.get(node) ?? { cpu: 0, mem: 0 };
    for (const entry of this.#entriesByNode.get(node) ?? []) load = this.#withEntry(load, entry, node);
    this.#sums.set(node, load);
    return load;
  }

  /** In dynamic mode, the base load already includes running services. */
  #withEntry(load: Load, { isRunning, metrics }: Entry, node: string): Load {
    return this.mode === 'dynamic' && isRunning ? load : this.#withConfiguredSize(load, metrics, node);
  }

  #withConfiguredSize(load: Load, { configuredSize }: ServiceMetrics, node: string): Load {
    return {
      cpu: load.cpu + (configuredSize.cpu === 0 ? this.#coresOf(node) : configuredSize.cpu),
      mem: load.mem + configuredSize.mem,
    };
  }

  #utilizationsOf(loads: ReadonlyMap<string, Load>): Load[] {
    return this.nodes.map((node) => this.#utilizationOf(node, loads.get(node) ?? { cpu: 0, mem: 0 }));
  }

  #utilizationOf(node: string, load: Load): Load {
    const capacity = this.#capacity.get(node) ?? { cpu: 1, mem: 1 };
    return { cpu: load.cpu / capacity.cpu, mem: load.mem / capacity.mem };
  }

  #coresOf(node: string): number {
    return this.#capacity.get(node)?.cpu ?? 0;
  }
}

/**
 * Returns the mean (root mean square) and peak CPU and memory load, each plus 1. This is a hot path: it runs for every
 * node on every placement.
 */
function criteriaOf(utilizations: readonly Load[]): number[] {
  let cpuSquares = 0;
  let memSquares = 0;
  let cpuPeak = -Infinity;
  let memPeak = -Infinity;
  for (const { cpu, mem } of utilizations) {
    cpuSquares += cpu * cpu;
    memSquares += mem * mem;
    cpuPeak = Math.max(cpuPeak, cpu);
    memPeak = Math.max(memPeak, mem);
  }
  const { length } = utilizations;
  return [1 + Math.sqrt(cpuSquares / length), 1 + cpuPeak, 1 + Math.sqrt(memSquares / length), 1 + memPeak];
}

export function addLoads(a: Load | undefined, b: Load): Load {
  return { cpu: (a?.cpu ?? 0) + b.cpu, mem: (a?.mem ?? 0) + b.mem };
}
