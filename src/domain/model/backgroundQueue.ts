import type { Clock } from '../../base/clock.ts';
import { type Disposable, toDisposable } from '../../base/lifecycle.ts';
import { maxPreparationTurns, type Preparation, prepareForOneTurn } from './preparation.ts';

/** Runs background tasks one at a time, without blocking the event loop. */

interface Task {
  readonly work: () => void;
  readonly isUrgent: boolean;
}

/** Limits the time that tasks may use. Urgent tasks count toward it, but never wait for it. */
export interface TimeBudget {
  /** The long-term share of the time, from 0 to 1. */
  readonly timeFraction: number;
  /** How much time may be used at once after an idle period, in milliseconds. */
  readonly burstMs: number;
}

/**
 * Runs background tasks, one per turn of the event loop. Timers that are due together would otherwise run back to
 * back and block the editor while a hundred clusters are evaluated.
 */
export class BackgroundQueue implements Disposable {
  readonly #clock: Clock;
  readonly #budget: TimeBudget | null;
  /** Tasks that are due, in execution order. */
  #due: Task[] = [];
  #yieldTimer: Disposable | null = null;
  #budgetTimer: Disposable | null = null;
  /** When the budget will be fully replenished, on the monotonic clock. */
  #budgetUsedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock, budget: TimeBudget | null = null) {
    this.#clock = clock;
    this.#budget = budget;
  }

  /**
   * Queues a task after a delay. Disposing the result cancels it.
   *
   * @param isUrgent whether it runs before the tasks that are already queued.
   */
  schedule(delayMs: number, work: () => void, isUrgent = false): Disposable {
    const task: Task = { work, isUrgent };
    const timer = this.#clock.setTimeout(() => {
      if (isUrgent) this.#due.unshift(task);
      else this.#due.push(task);
      this.#runNext();
    }, delayMs);
    return {
      dispose: () => {
        timer.dispose();
        this.#due = this.#due.filter((waiting) => waiting !== task);
      },
    };
  }

  /** Queues an urgent task that first runs a preparation, over several turns if necessary. */
  schedulePrepared(delayMs: number, preparation: Preparation, work: () => void): Disposable {
    let turns = 0;
    const step = (): void => {
      turns += 1;
      if (turns > maxPreparationTurns || prepareForOneTurn(this.#clock, preparation)) work();
      else pending = this.schedule(0, step, true);
    };
    let pending = this.schedule(delayMs, step, true);
    return toDisposable(() => pending.dispose());
  }

  dispose(): void {
    this.#yieldTimer?.dispose();
    this.#budgetTimer?.dispose();
    this.#due = [];
  }

  #runNext(): void {
    const [task] = this.#due;
    if (this.#yieldTimer !== null || task === undefined) return;
    this.#budgetTimer?.dispose();
    const startedMs = this.#clock.monotonicMs();
    const { timeFraction = 1, burstMs = Number.POSITIVE_INFINITY } = this.#budget ?? {};
    const waitMs = this.#budgetUsedUntilMs - startedMs - burstMs / timeFraction;
    if (waitMs > 0 && !task.isUrgent) {
      this.#budgetTimer = this.#clock.setTimeout(() => this.#runNext(), Math.ceil(waitMs));
      return;
    }
    this.#due.shift();
    try {
      task.work();
    } finally {
      this.#budgetUsedUntilMs =
        Math.max(this.#budgetUsedUntilMs, startedMs) + (this.#clock.monotonicMs() - startedMs) / timeFraction;
      // Yield, so that other immediate timers and pending I/O run before the next task.
      this.#yieldTimer = this.#clock.setTimeout(() => {
        this.#yieldTimer = null;
        this.#runNext();
      }, 0);
    }
  }
}
