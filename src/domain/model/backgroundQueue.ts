import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';

type Task = () => void;

/**
 * Runs background tasks, one per turn of the event loop. Timers that are due together would otherwise run back to
 * back and block the editor while a hundred clusters are evaluated.
 */
export class BackgroundQueue implements Disposable {
  readonly #clock: Clock;
  /** Tasks that are due, in execution order. */
  #due: Task[] = [];
  #yieldTimer: Disposable | null = null;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Queues a task after a delay. Disposing the result cancels it.
   *
   * @param isUrgent whether it runs before the tasks that are already queued.
   */
  schedule(delayMs: number, work: Task, isUrgent = false): Disposable {
    const task: Task = () => work();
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

  dispose(): void {
    this.#yieldTimer?.dispose();
    this.#due = [];
  }

  #runNext(): void {
    if (this.#yieldTimer !== null) return;
    const task = this.#due.shift();
    if (task === undefined) return;
    try {
      task();
    } finally {
      // Yield, so that other immediate timers and pending I/O run before the next task.
      this.#yieldTimer = this.#clock.setTimeout(() => {
        this.#yieldTimer = null;
        this.#runNext();
      }, 0);
    }
  }
}
