/** Attributes the CPU time of this process to the polling rounds and to the background reads. */

/** Runs synchronous work, and counts its CPU time. */
export type Measure = <T>(work: () => T) => T;

/** Runs work without counting it. */
export const unmeasured: Measure = (work) => work();

type Account = 'roundsMs' | 'backgroundMs';

/**
 * Counts the CPU time in which responses are processed. Time in the network stack and in most garbage collections
 * cannot be attributed, and is only part of the total.
 */
export class CpuMeter {
  readonly #cpuTimeMs: () => number;
  readonly #accounts: Record<Account, number> = { roundsMs: 0, backgroundMs: 0 };
  #isMeasuring = false;

  /** @param cpuTimeMs returns the total CPU time of this process. By default, all work is free. */
  constructor(cpuTimeMs: () => number = () => 0) {
    this.#cpuTimeMs = cpuTimeMs;
  }

  readonly round: Measure = (work) => this.#measure('roundsMs', work);
  readonly background: Measure = (work) => this.#measure('backgroundMs', work);

  /** The CPU times so far. */
  get times(): Readonly<Record<Account | 'totalMs', number>> {
    return { ...this.#accounts, totalMs: this.#cpuTimeMs() };
  }

  #measure<T>(account: Account, work: () => T): T {
    if (this.#isMeasuring) return work();
    const startMs = this.#cpuTimeMs();
    this.#isMeasuring = true;
    try {
      return work();
    } finally {
      this.#isMeasuring = false;
      this.#accounts[account] += this.#cpuTimeMs() - startMs;
    }
  }
}
