import type { Clock } from '../../base/clock.ts';
import { withLimit } from './withLimit.ts';

/** The next request waits for this multiple of the previous request's typical duration, up to a cap. */
const usualTimes = 2;
const longestMs = 600;

/** The request that the next one waits for. */
interface CallBefore {
  /** Resolves when the request is sent. */
  readonly sent: Promise<unknown>;
  /** Resolves when the request succeeds or fails. */
  readonly ended: Promise<unknown>;
  readonly maxWaitMs: number;
}

/**
 * Sends requests one at a time so that they share a connection. A request that hangs delays the next one only
 * briefly.
 */
export class SerialQueue {
  readonly #minWaitMs: number;
  readonly #clock: Clock;
  #before: CallBefore = { sent: Promise.resolve(), ended: Promise.resolve(), maxWaitMs: 0 };

  /** @param maxWaitMs how long to wait for the previous request, unless it typically takes longer. */
  constructor(maxWaitMs: number, clock: Clock) {
    this.#minWaitMs = maxWaitMs;
    this.#clock = clock;
  }

  /**
   * Runs a request when it is next in line.
   *
   * @param typicalMs the typical duration of the request, if known.
   */
  run<T>(call: () => Promise<T>, usualMs: number | null = null): Promise<T> {
    const { sent, ended, maxWaitMs } = this.#before;
    const turn = sent.then(() => withLimit(ended, this.#clock, maxWaitMs));
    const answer = turn.then(call);
    this.#before = {
      sent: turn,
      ended: answer.catch(() => undefined),
      maxWaitMs: Math.max(this.#minWaitMs, Math.min(longestMs, usualTimes * (usualMs ?? 0))),
    };
    return answer;
  }
}
