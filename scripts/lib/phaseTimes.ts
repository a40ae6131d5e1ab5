import { type Clock, systemClock } from '../../src/base/clock.ts';
import { formatDuration } from '../../src/base/format.ts';

/** Records when each phase of a test run began and ended. Phases may overlap. */
export class PhaseTimes {
  readonly #clock: Clock;
  readonly #startedAtMs: number;
  readonly #phases = new Map<string, { readonly startMs: number; endMs: number }>();

  constructor(clock: Clock = systemClock) {
    this.#clock = clock;
    this.#startedAtMs = clock.monotonicMs();
  }

  get elapsedMs(): number {
    return this.#clock.monotonicMs() - this.#startedAtMs;
  }

  /** Returns the elapsed time, minus the duration of a phase. */
  elapsedMsWithout(name: string): number {
    const phase = this.#phases.get(name);
    return this.elapsedMs - (phase === undefined ? 0 : phase.endMs - phase.startMs);
  }

  /** Runs a part of a phase. The phase lasts from the start of its first part to the end of its last. */
  async measure<T>(name: string, run: () => Promise<T>): Promise<T> {
    const phase = this.#phases.get(name) ?? { startMs: this.elapsedMs, endMs: this.elapsedMs };
    this.#phases.set(name, phase);
    try {
      return await run();
    } finally {
      phase.endMs = this.elapsedMs;
    }
  }

  /** Returns a table of the phases in the order of their start. */
  toTable(): string {
    const row = (name: string, start: string, duration: string): string =>
      `${name.padEnd(16)}${start.padStart(9)}${duration.padStart(10)}`;
    return [
      row('Phase', 'Start', 'Duration'),
      ...[...this.#phases].map(([name, { startMs, endMs }]) =>
        row(name, formatDuration(startMs), formatDuration(endMs - startMs)),
      ),
      row('total', '', formatDuration(this.elapsedMs)),
    ].join('\n');
  }
}
