import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';

type Piece = () => void;

/**
 * Work that nobody waits for, one piece in a turn. Timers that are due together run in one go, and the editor would stand still
 * until a hundred clusters were looked at.
 */
export class BackgroundWork implements Disposable {
  readonly #clock: Clock;
  /** Pieces whose time has come, in the order in which they are done. */
  #due: Piece[] = [];
  #pause: Disposable | null = null;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Does a piece of work after the delay, milliseconds, as soon as it has its turn. Disposing the handle cancels it.
   *
   * @param isUrgent it goes before what waits already.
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
      // Timers that are set for at once run before it, and so does whatever came from outside.
      this.#pause = this.#clock.setTimeout(() => {
        this.#pause = null;
        this.#next();
      }, 0);
    }
  }
}
