import type { LoadMetrics } from '../haEnvironment.ts';
import type { Scheduler, UsedNodes } from './scheduler.ts';

/** The basic scheduler, which prefers the node with the fewest services and other running guests. */
export class BasicScheduler implements Scheduler {
  readonly mode = 'basic';
  readonly #counts: Map<string, number>;
  readonly #used = new Map<string, UsedNodes>();

  constructor(metrics: LoadMetrics, nodes: readonly string[]) {
    const others = metrics.countOtherGuests();
    this.#counts = new Map(nodes.map((node) => [node, others.get(node) ?? 0]));
  }

  set(sid: string, used: UsedNodes): void {
    const before = this.#used.get(sid);
    if (before !== undefined) this.#count(before, -1);
    this.#count(used, 1);
    this.#used.set(sid, used);
  }

  scores(): ReadonlyMap<string, number> {
    return this.#counts;
  }

  #count({ current, target }: UsedNodes, change: number): void {
    this.#adjustCount(current, change);
    if (target !== current) this.#adjustCount(target, change);
  }

  #adjustCount(node: string | null, change: number): void {
    if (node !== null) this.#counts.set(node, (this.#counts.get(node) ?? 0) + change);
  }
}
