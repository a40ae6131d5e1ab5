import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';

/** Sends requests one at a time, so that they share a connection. */

/** The next request waits for this multiple of the previous request's typical duration, up to a cap. */
const waitFactor = 2;
const waitCapMs = 600;

/** How long a background request waits for the previous request. */
const backgroundWaitMs = 1_000;

interface QueuedRequest {
  readonly send: () => void;
  /** How long the next foreground request waits for this one. */
  readonly maxWaitMs: number;
}

/**
 * Sends requests one at a time so that they share a connection. A request that hangs delays the next one only
 * briefly.
 */
export class SerialQueue {
  readonly #baseWaitMs: number;
  readonly #clock: Clock;
  readonly #foreground: QueuedRequest[] = [];
  readonly #background: QueuedRequest[] = [];
  /** The request that was sent last, until it settles. */
  #current: { readonly request: QueuedRequest; readonly sentAtMs: number } | null = null;
  #timer: Disposable | null = null;

  /** @param baseWaitMs how long to wait for the previous request, unless it typically takes longer. */
  constructor(baseWaitMs: number, clock: Clock) {
    this.#baseWaitMs = baseWaitMs;
    this.#clock = clock;
  }

  /**
   * Runs a request after the previous one has settled, or after the maximum wait for it.
   *
   * @param typicalMs the typical duration of the request, if known.
   */
  run<T>(call: () => Promise<T>, typicalMs: number | null = null): Promise<T> {
    const maxWaitMs = Math.max(this.#baseWaitMs, Math.min(waitCapMs, waitFactor * (typicalMs ?? 0)));
    return this.#enqueue(this.#foreground, call, maxWaitMs);
  }

  /** Like {@link run}, but lets all foreground requests go first. */
  runInBackground<T>(call: () => Promise<T>): Promise<T> {
    return this.#enqueue(this.#background, call, this.#baseWaitMs);
  }

  #enqueue<T>(queue: QueuedRequest[], call: () => Promise<T>, maxWaitMs: number): Promise<T> {
    const result = new Promise<void>((send) => queue.push({ send, maxWaitMs })).then(call);
    const request = queue.at(-1);
    const release = (): void => {
      if (this.#current?.request !== request) return;
      this.#current = null;
      this.#sendNext();
    };
    result.then(release, release);
    if (queue.length === 1) this.#sendNext();
    return result;
  }

  #sendNext(): void {
    this.#timer?.dispose();
    this.#timer = null;
    const queue = this.#foreground.length > 0 ? this.#foreground : this.#background;
    const [request] = queue;
    if (request === undefined) return;
    const nowMs = this.#clock.monotonicMs();
    if (this.#current !== null) {
      const waitMs = queue === this.#foreground ? this.#current.request.maxWaitMs : backgroundWaitMs;
      const remainingMs = this.#current.sentAtMs + waitMs - nowMs;
      if (remainingMs > 0) {
        this.#timer = this.#clock.setTimeout(() => this.#sendNext(), Math.ceil(remainingMs));
        return;
      }
    }
    queue.shift();
    this.#current = { request, sentAtMs: nowMs };
    request.send();
    this.#sendNext();
  }
}
