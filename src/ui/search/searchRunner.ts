import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { SearchResult, SearchSteps } from './search.ts';

/** Runs a fleet search in small steps, so that it does not block the editor. */

/** The number of records that are examined before the event loop gets a turn. */
const recordsPerBatch = 1_000;

/** Runs one search at a time without blocking the editor. A search of a small fleet finishes synchronously. */
export class SearchRunner implements Disposable {
  readonly #clock: Clock;
  #search: { readonly steps: SearchSteps; readonly onResult: (result: SearchResult) => void } | null = null;
  #timer: Disposable | null = null;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isRunning(): boolean {
    return this.#search !== null;
  }

  /** Starts a search, and discards the one that is running. */
  start(steps: SearchSteps, onResult: (result: SearchResult) => void): void {
    this.#search = { steps, onResult };
    this.#run(recordsPerBatch);
  }

  /** Completes the running search synchronously. */
  finish(): void {
    this.#run(Number.POSITIVE_INFINITY);
  }

  dispose(): void {
    this.#timer?.dispose();
    this.#search = null;
  }

  #run(maxRecords: number): void {
    const search = this.#search;
    this.#timer?.dispose();
    if (search === null) return;
    for (let examined = 0; examined < maxRecords; ) {
      const step = search.steps.next();
      if (step.done === true) {
        this.#search = null;
        search.onResult(step.value);
        return;
      }
      examined += step.value;
    }
    this.#timer = this.#clock.setTimeout(() => this.#run(recordsPerBatch), 0);
  }
}
