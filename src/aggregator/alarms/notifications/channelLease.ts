import type { Clock } from '../../../base/clock.ts';
import type { Logger } from '../../../base/logger.ts';
import { Poller } from '../../../base/poller.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import type { ChannelFailure } from '../../store/records/incident.ts';
import {
  type ChannelState,
  leaseMs,
  type OutboxStore,
  type SenderState,
} from '../../store/records/outboxStore.ts';
import { ChannelLedger } from './channelLedger.ts';
import type { ObservedOutages } from './missedOutages.ts';

/** The lease that lets only one aggregator at a time send a channel's notifications. */

export interface ChannelLeaseOptions {
  readonly channel: string;
  readonly owner: string;
  readonly store: OutboxStore;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Returns the clusters whose alarms this process would send through the channel. */
  readonly clusters: () => readonly string[];
  /** Every process stores the outages that no sender has handled, and the sender reads them. */
  readonly outages: Pick<ObservedOutages, 'unhandled' | 'stored'>;
  readonly onStoreError?: ((error: unknown) => void) | undefined;
  /** Called when a sender without the lease has acquired it, just before the stored incidents are added to its ledger. */
  readonly onWillMerge?: (stored: ChannelState) => void;
  /** Called when this process becomes the sender, with the time of the previous sender's last write. */
  readonly onAcquired: (ledger: ChannelLedger, savedAtMs: number | null) => void;
}

const renewIntervalMs = 1_500;
/** After a failure of the store, the sender gets this long to store what it has sent before another one takes over. */
const claimDelayMs = renewIntervalMs + leaseMs;
/** How long a message waits for the store before it is sent anyway. */
const maxSaveWaitMs = 3_000;
/** How long to wait for the store when releasing the lease at shutdown. */
const maxReleaseWaitMs = 1_000;
/**
 * How long a standby that cannot read the store assumes that the sender is still running. It covers a restart of the
 * database, which would otherwise cause duplicates.
 */
const senderTimeoutMs = 45_000;
/** How long a sender without the lease continues after another process has it, to close its own incidents. */
const maxHandoverMs = 120_000;

/**
 * Competes for the right to send a channel's messages, and stores the sender's ledger.
 *
 * The database may be affected by the outage that must be reported. While it fails, the sender keeps sending, and any
 * other process starts sending without the lease, because a duplicate is better than no message.
 */
export class ChannelLease {
  readonly #options: ChannelLeaseOptions;
  readonly #poller: Poller;
  #ledger: ChannelLedger | null = null;
  #isHolder = false;
  /** The other process that holds the lease, as of the last read. */
  #sender: SenderState | null = null;
  #gaps: readonly string[] = [];
  /** When this process last wrote to the store and saw a valid lease, on the monotonic clock. */
  #confirmedAtMs = Number.NEGATIVE_INFINITY;
  #failedAtMs = Number.NEGATIVE_INFINITY;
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
    return this.#ledger === null ? (this.#sender?.failure ?? null) : this.#ledger.failure;
  }

  /** Whether this or another process is known to hold a valid lease. */
  get isHeld(): boolean {
    return this.#options.clock.monotonicMs() - this.#confirmedAtMs < leaseMs;
  }

  /** The clusters that a standby monitors, but the sender does not. */
  get gaps(): readonly string[] {
    return this.#gaps;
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
      if (this.#isHolder && this.#ledger !== null) await this.#renew(this.#ledger);
      else if (clock.monotonicMs() >= this.#nextClaimAtMs) await this.#claim();
      else await this.#sendIfAbandoned();
    } catch (error) {
      if (!this.#isStoreFailing) logger.warn('cannot store the state of a channel', { channel, error });
      this.#isStoreFailing = true;
      this.#failedAtMs = clock.monotonicMs();
      this.#options.onStoreError?.(error);
      this.#nextClaimAtMs = this.#failedAtMs + claimDelayMs;
    }
    return renewIntervalMs;
  }

  async #claim(): Promise<void> {
    const { store, channel, owner, onWillMerge } = this.#options;
    const state = await store.claim(channel, owner);
    if (state === null) return this.#standBy();
    this.#isHolder = true;
    this.#confirm();
    if (this.#ledger === null) return this.#startSending(state);
    onWillMerge?.(state);
    this.#ledger.merge(state);
  }

  async #standBy(): Promise<void> {
    const { store, channel, clusters, outages, clock } = this.#options;
    const sender = await store.readSender(channel);
    this.#sender = sender;
    this.#gaps = clusters().filter((cluster) => sender.clusters?.includes(cluster) === false);
    await store.reportGaps(channel, this.#gaps);
    if (this.#ledger === null)
      await store.reportMissedOutages(channel, outages.unhandled(sender.handledOutages));
    this.#confirm();
    if (this.#ledger === null) return;
    const stored = new Set((await store.readRecords(channel)).incidents.map(({ key }) => key));
    const isCaughtUp =
      this.#ledger?.outbox.length === 0 && this.#ledger.unsavedIncidents.every(({ key }) => stored.has(key));
    if (isCaughtUp || clock.monotonicMs() - this.#failedAtMs > maxHandoverMs) this.#ledger = null;
  }

  /** Starts sending without the lease, unless another process is probably sending. */
  async #sendIfAbandoned(): Promise<void> {
    const { store, channel, clock } = this.#options;
    const sender = await store.readSender(channel).catch(() => null);
    if (sender === null) this.#nextClaimAtMs = clock.monotonicMs() + claimDelayMs;
    const silentMs = clock.monotonicMs() - this.#confirmedAtMs;
    // An expired lease proves nothing just after an outage, because the sender may be about to renew it.
    const isAbandoned =
      sender === null ? silentMs > senderTimeoutMs : !sender.hasLease && this.#sender?.hasLease !== true;
    this.#sender = sender ?? this.#sender;
    if (!isAbandoned || this.#ledger !== null) return;
    const empty = { incidents: [], outbox: [] };
    const records = sender === null ? empty : await store.readRecords(channel).catch(() => empty);
    const { savedAtMs = null, handledOutages = [] } = this.#sender ?? {};
    this.#startSending({ ...records, failure: null, savedAtMs, handledOutages });
  }

  #startSending(state: ChannelState): void {
    const { channel, logger, onAcquired } = this.#options;
    this.#ledger = new ChannelLedger(state);
    logger.info('this process is now the sender for a notification channel', {
      channel,
      hasLease: this.#isHolder,
    });
    onAcquired(this.#ledger, state.savedAtMs);
  }

  async #renew(ledger: ChannelLedger): Promise<void> {
    const { store, channel, owner, outages, logger } = this.#options;
    const clusters = this.#options.clusters();
    if (await ledger.save((changes) => store.save(channel, owner, { ...changes, clusters }))) {
      this.#gaps = (await store.readGaps(channel)).filter((cluster) => !clusters.includes(cluster));
      await store.reportMissedOutages(channel, outages.unhandled(ledger.handledOutages));
      outages.stored = await store.readMissedOutages(channel);
      return this.#confirm();
    }
    this.#isHolder = false;
    // The new sender cannot resolve what this one has announced while it was cut off from the store.
    if (!this.#isStoreFailing || ledger.unsavedIncidents.length === 0) this.#ledger = null;
    // Keep reporting the failure, because a takeover does not resolve it.
    const { failure, handledOutages } = ledger;
    this.#sender = { hasLease: true, failure, handledOutages, savedAtMs: null, clusters: null };
    logger.info('another process has taken over a channel', { channel });
  }

  #confirm(): void {
    this.#isStoreFailing = false;
    this.#confirmedAtMs = this.#options.clock.monotonicMs();
  }
}
