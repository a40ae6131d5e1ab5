import type { Clock } from '../../base/clock.ts';
import { withLimit } from './withLimit.ts';

/** A call may be out for this many times as long as it usually is before the next one goes out, up to a limit, milliseconds. */
const usualTimes = 2;
const longestMs = 600;

/** A call as the next one sees it. */
interface CallBefore {
  /** Resolves when it goes out. */
  readonly sent: Promise<unknown>;
  /** Resolves when it was answered or has failed. */
  readonly ended: Promise<unknown>;
  readonly patienceMs: number;
}

/** Sends calls one at a time so that they share a connection. A call that hangs delays the next one only briefly. */
export class SerialQueue {
  readonly #patienceMs: number;
  readonly #clock: Clock;
  #before: CallBefore = { sent: Promise.resolve(), ended: Promise.resolve(), patienceMs: 0 };

  /** @param patienceMs how long a call may be out at least before the next one goes out, milliseconds. */
  constructor(patienceMs: number, clock: Clock) {
    this.#patienceMs = patienceMs;
    this.#clock = clock;
  }

  /**
   * Runs a call when it may go out.
   *
   * @param usualMs how long it takes, as far as that is known, milliseconds.
   */
  run<T>(call: () => Promise<T>, usualMs: number | null = null): Promise<T> {
    const { sent, ended, patienceMs } = this.#before;
    const turn = sent.then(() => withLimit(ended, this.#clock, patienceMs));
    const answer = turn.then(call);
    this.#before = {
      sent: turn,
      ended: answer.catch(() => undefined),
      patienceMs: Math.max(this.#patienceMs, Math.min(longestMs, usualTimes * (usualMs ?? 0))),
    };
    return answer;
  }
}
