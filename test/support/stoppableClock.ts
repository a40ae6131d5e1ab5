import { waitUntil } from '../../scripts/lib/processes.ts';
import { type Clock, systemClock } from '../../src/base/clock.ts';
import { callSimulator } from '../../src/extension/commands/demo/simulatorAdmin.ts';
import type { Simulator } from '../../src/simulator/simulator.ts';

/** A simulator's clock that a test can stop, so that a task runs for as long as the test needs. */
export class StoppableClock implements Clock {
  #stoppedAt: { readonly now: number; readonly monotonic: number } | null = null;
  readonly setTimeout = systemClock.setTimeout;

  now(): number {
    return this.#stoppedAt?.now ?? systemClock.now();
  }

  monotonicMs(): number {
    return this.#stoppedAt?.monotonic ?? systemClock.monotonicMs();
  }

  /** Calls `start`, and stops once the cluster `lab` runs a task of this type. */
  async stopDuringTask(simulator: Simulator, type: string, start: () => Promise<unknown>): Promise<void> {
    const { world } = simulator;
    await callSimulator(simulator.admin, 'POST', '/clusters/lab/tasks/fault', {
      kind: 'slow',
      type,
      factor: 10,
      times: 1,
    });
    const isRunning = (): boolean =>
      [...world.cluster('lab').world.tasks.all].some(
        (task) => task.type === type && task.endtime === undefined,
      );
    const stopped = waitUntil(`a task ${type}`, isRunning, 60_000, 5).then(() => {
      this.#stoppedAt = { now: this.now(), monotonic: this.monotonicMs() };
    });
    await Promise.all([start(), stopped]);
  }

  resume(): void {
    this.#stoppedAt = null;
  }
}
