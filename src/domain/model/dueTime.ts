/** An evaluation runs a moment after the change that causes it, so one that is due this soon counts as due. */
const leadMs = 500;

/**
 * Collects the earliest time at which an evaluation can have another result although no record has changed. Times are
 * epoch milliseconds on the local clock.
 */
export class DueTime {
  readonly #nowMs: number;
  #atMs = Number.POSITIVE_INFINITY;

  /** @param nowMs the time of the evaluation. */
  constructor(nowMs: number) {
    this.#nowMs = nowMs;
  }

  /** Declares that the result can change at a time. One that has passed is ignored. */
  at(atMs: number | null | undefined): void {
    if (atMs != null && atMs >= this.#nowMs) this.#atMs = Math.min(this.#atMs, atMs);
  }

  /** Declares that the result can change at any moment, or with any reading. */
  continuously(): void {
    this.at(this.#nowMs);
  }

  /** Returns whether a time has come, and otherwise declares it. */
  hasReached(atMs: number): boolean {
    if (atMs > this.#nowMs) this.at(atMs);
    return atMs <= this.#nowMs;
  }

  /** Whether the evaluation must be repeated. It must also be after the clock was set back. */
  isDue(nowMs: number): boolean {
    return nowMs + leadMs >= this.#atMs || nowMs < this.#nowMs;
  }
}
