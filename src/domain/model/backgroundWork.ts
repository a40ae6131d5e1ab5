import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';

type Piece = () => void;

/**
 * Runs background tasks, one per turn of the event loop. Timers that are due together would otherwise run back to
 * back and block the editor while a hundred clusters are evaluated.
 */
export class BackgroundWork implements Disposable {
  readonly #clock: Clock;
  /** Tasks that are due, in execution order. */
  #due: Piece[] = [];
  #pause: Disposable | null = null;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Queues a task after a delay. Disposing the result cancels it.
   *
   * @param isUrgent whether it runs before the tasks that are already queued.
   */
  after(delayMs: number, work: Piece, isUrgent = false): Disposable {
    const piece: Piece = () => work();
    const timer = this.#clock.setTimeout(() => {
      if (isUrgent) this.#due.unshift(piece);
      else this.#due.push(piece);
      this.#next();
    }, delayMs);
    return {
      dispose: () => {
        timer.dispose();
        this.#due = this.#due.filter((waiting) => waiting !== piece);
      },
    };
  }

  dispose(): void {
    this.#pause?.dispose();
    this.#due = [];
  }

  #next(): void {
    if (this.#pause !== null) return;
    const piece = this.#due.shift();
    if (piece === undefined) return;
    try {
      piece();
    } finally {
      // Yield, so that other immediate timers and pending I/O run before the next task.
      this.#pause = this.#clock.setTimeout(() => {
        this.#pause = null;
        this.#next();
      }, 0);
    }
  }
}
