import { type Clock, delay } from './clock.ts';

/** Counts running work, so that a caller can wait until there is none. */
export class ActivityCounter {
  #running = 0;
  #waiters: (() => void)[] = [];

  /** Counts the work until it settles, and returns it unchanged. */
  track<Result>(work: Promise<Result>): Promise<Result> {
    this.#running += 1;
    const finish = (): void => {
      this.#running -= 1;
      if (this.#running === 0) for (const resolve of this.#waiters.splice(0)) resolve();
    };
    work.then(finish, finish);
    return work;
  }

  /** Resolves when no work is running, including follow-up work that the finished work has started. */
  async whenIdle(clock: Clock): Promise<void> {
    do {
      if (this.#running > 0) await new Promise<void>((resolve) => this.#waiters.push(resolve));
      await delay(clock, 1);
    } while (this.#running > 0);
  }
}
