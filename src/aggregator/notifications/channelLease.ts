import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { Poller } from '../../base/poller.ts';
import { waitWithTimeout } from '../../base/waitWithTimeout.ts';
import { ChannelLedger } from './channelLedger.ts';
import type { ChannelFailure } from './incident.ts';
import { leaseMs, type OutboxStore } from './outboxStore.ts';

/** The lease that lets only one aggregator at a time send a channel's notifications. */

export interface ChannelLeaseOptions {
  readonly channel: string;
  readonly owner: string;
  readonly store: OutboxStore;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called when this process becomes the sender, with the time of the previous sender's last write. */
  readonly onAcquired: (ledger: ChannelLedger, savedAtMs: number | null) => void;
}

const renewIntervalMs = 1_500;
/** How long a message waits for the store before it is sent anyway. */
const maxSaveWaitMs = 3_000;
/** How long to wait for the store when releasing the lease at shutdown. */
const maxReleaseWaitMs = 1_000;

/**
 * Competes for the right to send a channel's messages, and stores the sender's ledger.
 *
 * A sender that cannot reach the store keeps sending, because the database may be affected by the outage that must be
 * reported. It stops only when the store reports that another process has taken over.
 */
export class ChannelLease {
  readonly #options: ChannelLeaseOptions;
  readonly #poller: Poller;
  #ledger: ChannelLedger | null = null;
  #senderFailure: ChannelFailure | null = null;
  #isStoreFailing = false;
  /** The earliest time to claim the lease, on the monotonic clock. */
  #nextClaimAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: ChannelLeaseOptions) {
    this.#options = options;
    this.#poller = new Poller(options.clock, () => this.#poll());
  }

  /** The channel's state while this process is the sender, otherwise `null`. */
  get ledger(): ChannelLedger | null {
    return this.#ledger;
  }

  /** The channel's failure, regardless of which process is the sender. */
  get failure(): ChannelFailure | null {
    return this.#ledger === null ? this.#senderFailure : this.#ledger.failure;
  }

  /** Whether this process is the sender, or could take over. */
  get isAvailable(): boolean {
    return this.#ledger !== null || !this.#isStoreFailing;
  }

  start(): void {
    this.#poller.start();
  }

  /** Stores the ledger and verifies the lease. It never rejects, and does not wait for a failing store. */
  async save(): Promise<void> {
    const saved = this.#poller.pollNow();
    if (!this.#isStoreFailing) await waitWithTimeout(saved, this.#options.clock, maxSaveWaitMs);
  }

  /** Stores the ledger and hands the channel over. */
  async dispose(): Promise<void> {
    const { store, channel, owner, clock } = this.#options;
    this.#poller.stop();
    const release = async (): Promise<void> => {
      await (this.#ledger === null ? this.#poller.inFlight : this.#poller.pollNow());
      if (this.#ledger !== null) await store.release(channel, owner);
    };
    // If this fails, the lease expires by itself.
    await waitWithTimeout(release(), clock, maxReleaseWaitMs).catch(() => undefined);
    this.#poller.dispose();
    this.#ledger = null;
  }

  async #poll(): Promise<number> {
    const { channel, clock, logger } = this.#options;
    try {
      await (this.#ledger === null ? this.#claim() : this.#renew(this.#ledger));
      this.#isStoreFailing = false;
    } catch (error) {
      if (!this.#isStoreFailing) logger.warn('cannot store the state of a channel', { channel, error });
      this.#isStoreFailing = true;
      // The current sender cannot renew its lease either. Give it time to store what it has sent before taking over.
      this.#nextClaimAtMs = clock.monotonicMs() + renewIntervalMs + leaseMs;
    }
    return renewIntervalMs;
  }

  async #claim(): Promise<void> {
    const { store, channel, owner, clock, logger, onAcquired } = this.#options;
    const state = clock.monotonicMs() < this.#nextClaimAtMs ? null : await store.claim(channel, owner);
    if (state === null) {
      this.#senderFailure = await store.readFailure(channel);
      return;
    }
    this.#ledger = new ChannelLedger(state);
    logger.info('this process is now the sender for a notification channel', { channel });
    onAcquired(this.#ledger, state.savedAtMs);
  }

  async #renew(ledger: ChannelLedger): Promise<void> {
    const { store, channel, owner, logger } = this.#options;
    if (await ledger.save((changes) => store.save(channel, owner, changes))) return;
    this.#ledger = null;
    // Keep reporting the failure, because a takeover does not resolve it.
    this.#senderFailure = ledger.failure;
    logger.info('another process has taken over a channel', { channel });
  }
}
