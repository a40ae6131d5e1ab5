import { Emitter } from '../../base/event.ts';
import type { DrainPlan } from '../../contract/operate/drain.ts';

/**
 * The plans of the drains that this window is confirming or running. The Maintenance page draws these instead of its
 * own, because two plans of the same node can choose different targets.
 */
export class ActiveDrains {
  readonly #plans = new Map<string, DrainPlan>();
  readonly #changed = new Emitter<void>();
  readonly onDidChange = this.#changed.event;

  planOf(nodeId: string): DrainPlan | undefined {
    return this.#plans.get(nodeId);
  }

  /** Keeps a plan active until `drain` has ended. */
  async follow(nodeId: string, plan: DrainPlan, drain: () => Promise<void>): Promise<void> {
    this.#plans.set(nodeId, plan);
    this.#changed.fire();
    try {
      await drain();
    } finally {
      if (this.#plans.get(nodeId) === plan) this.#plans.delete(nodeId);
      this.#changed.fire();
    }
  }
}
