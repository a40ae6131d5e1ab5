import type { Clock } from '../../../base/clock.ts';
import type { CpuMeter } from './cpuMeter.ts';

/** Slows the background reads down while they use more than their share of the CPU. */

export interface BackgroundBudgetOptions {
  readonly clock: Clock;
  readonly meter: CpuMeter;
  readonly guestCount: () => number;
}

/** The share of a core that background reads may use. It grows with the fleet, so that the first reads still end. */
const minShare = 0.05;
const sharePerGuest = 1e-6;

/** A smaller site has been read before a slowdown would save anything. */
const minGuestCount = 500;

/** Some background work does not depend on the rate of reads, so no slowdown may be enough. */
const maxSlowdown = 4;

const sampleMs = 5_000;

/** The CPU budget of the background reads of all clusters. */
export class BackgroundBudget {
  readonly #options: BackgroundBudgetOptions;
  #sample: CpuMeter['times'] & { readonly atMs: number };
  #slowdown = 1;

  constructor(options: BackgroundBudgetOptions) {
    this.#options = options;
    this.#sample = this.#takeSample();
  }

  /** The factor by which the pauses between background reads are lengthened. */
  get slowdown(): number {
    return this.#slowdown;
  }

  /** Call this regularly. */
  update(): void {
    const last = this.#sample;
    if (this.#options.clock.monotonicMs() - last.atMs < sampleMs) return;
    this.#sample = this.#takeSample();
    const { atMs, totalMs, roundsMs, backgroundMs } = this.#sample;
    const ownMs = backgroundMs - last.backgroundMs;
    // The time that is not attributed is divided in proportion, so the reads also yield to requests.
    const fraction = ownMs === 0 ? 0 : ownMs / (ownMs + roundsMs - last.roundsMs);
    const load = (fraction * (totalMs - last.totalMs)) / (atMs - last.atMs);
    const guestCount = this.#options.guestCount();
    const share = Math.max(minShare, sharePerGuest * guestCount);
    // The root damps the reaction to a single sample.
    const next = guestCount < minGuestCount ? 1 : this.#slowdown * Math.sqrt(load / share);
    this.#slowdown = Math.min(Math.max(1, next), maxSlowdown);
  }

  #takeSample() {
    return { ...this.#options.meter.times, atMs: this.#options.clock.monotonicMs() };
  }
}
