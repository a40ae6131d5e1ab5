import type { Clock } from '../../base/clock.ts';
import { waitWithTimeout } from '../../base/waitWithTimeout.ts';

/** The next request waits for this multiple of the previous request's typical duration, up to a cap. */
const waitFactor = 2;
const waitCapMs = 600;

/** The request that the next one waits for. */
interface PreviousCall {
  /** Resolves when the request is sent. */
  readonly sent: Promise<unknown>;
  /** Resolves when the request succeeds or fails. */
  readonly settled: Promise<unknown>;
  readonly maxWaitMs: number;
}

/**
 * Sends requests one at a time so that they share a connection. A request that hangs delays the next one only
 * briefly.
 */
export class SerialQueue {
  readonly #baseWaitMs: number;
  readonly #clock: Clock;
  #previous: PreviousCall = { sent: Promise.resolve(), settled: Promise.resolve(), maxWaitMs: 0 };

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
    const { sent, settled, maxWaitMs } = this.#previous;
    const turn = sent.then(() => waitWithTimeout(settled, this.#clock, maxWaitMs));
    const result = turn.then(call);
    this.#previous = {
      sent: turn,
      settled: result.catch(() => undefined),
      maxWaitMs: Math.max(this.#baseWaitMs, Math.min(waitCapMs, waitFactor * (typicalMs ?? 0))),
    };
    return result;
  }
}
