import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/logger.ts';
import { Poller } from '../../../base/poller.ts';
import type { ChannelFailure } from '../../store/records/incident.ts';
import { toDeliveryError } from './channels/channel.ts';
import type { HttpReceiver } from './channels/httpReceiver.ts';

/** Sends heartbeats to an external dead man's switch while monitoring works. */

export interface HeartbeatOptions {
  readonly receiver: Pick<HttpReceiver, 'request' | 'dispose'>;
  readonly intervalMs: number;
  /** Whether an outage would be detected and reported now. */
  readonly isMonitoring: () => boolean;
  /** Called after a request has failed. */
  readonly onDidFail?: () => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The delay after a heartbeat that was withheld or has failed. */
const retryMs = 2_000;
/** After this many consecutive failures, the heartbeat raises an alarm and returns to its regular interval. */
const failureAlarmThreshold = 3;

/** Requests a URL regularly while monitoring works, so that a dead man's switch notices when it does not. */
export class Heartbeat implements Disposable {
  readonly #options: HeartbeatOptions;
  readonly #poller: Poller;
  #failures: (ChannelFailure & { readonly count: number }) | null = null;

  #hasSucceeded = false;

  constructor(options: HeartbeatOptions) {
    this.#options = options;
    this.#poller = new Poller(options.clock, () => this.#sendHeartbeat());
    this.#poller.start();
  }

  get failure(): ChannelFailure | null {
    return this.#failures !== null && this.#failures.count >= failureAlarmThreshold ? this.#failures : null;
  }

  /** Whether a request has succeeded. Until then, a failure from before a restart may persist. */
  get hasSucceeded(): boolean {
    return this.#hasSucceeded;
  }

  dispose(): void {
    this.#poller.dispose();
    this.#options.receiver.dispose();
  }

  async #sendHeartbeat(): Promise<number> {
    const { receiver, intervalMs, isMonitoring, clock, logger } = this.#options;
    const retryDelayMs = Math.min(retryMs, intervalMs);
    if (!isMonitoring()) return retryDelayMs;
    const error = await receiver.request({ method: 'GET' }).then(() => null, toDeliveryError);
    if (error === null || this.#poller.isDisposed) {
      this.#failures = null;
      this.#hasSucceeded = true;
      return intervalMs;
    }
    const count = (this.#failures?.count ?? 0) + 1;
    this.#failures = { count, sinceMs: this.#failures?.sinceMs ?? clock.now(), reason: error.message };
    if (count <= failureAlarmThreshold) logger.warn('cannot send the heartbeat', { cause: error.message });
    this.#options.onDidFail?.();
    return count < failureAlarmThreshold ? retryDelayMs : intervalMs;
  }
}
