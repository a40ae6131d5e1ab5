import type { Clock } from '../../../base/clock.ts';
import { DisposableStore } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/logger.ts';
import { Poller } from '../../../base/poller.ts';
import { untilTick } from '../../../base/sharedTick.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import type { StoreChanges } from '../../store/changes/storeChanges.ts';
import type { ChannelFailure, ObservedOutage } from '../../store/records/incident.ts';
import {
  type ChannelState,
  leaseMs,
  type OutboxStore,
  type SenderState,
  soleLeaseMs,
} from '../../store/records/outboxStore.ts';
import { ChannelLedger } from './channelLedger.ts';
import type { ObservedOutages } from './missedOutages.ts';

/** The lease that lets only one aggregator at a time send a channel's notifications. */

export interface ChannelLeaseOptions {
  readonly channel: string;
  readonly owner: string;
  readonly store: OutboxStore;
  /** Without it, the store is polled. */
  readonly changes?: StoreChanges | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Returns the clusters whose alarms this process would send through the channel. */
  readonly clusters: () => readonly string[];
  /** Every process stores the outages that no sender has handled, and the sender reads them. */
  readonly outages: Pick<ObservedOutages, 'unhandled' | 'stored'>;
  readonly onStoreError?: ((error: unknown) => void) | undefined;
  /** Called after each attempt to take or keep the lease. */
  readonly onDidPoll?: () => void;
  /** Called when a sender without the lease has acquired it, just before the stored incidents are added to its ledger. */
  readonly onWillMerge?: (stored: ChannelState) => void;
  /** Called when this process becomes the sender, with the time of the previous sender's last write. */
  readonly onAcquired: (ledger: ChannelLedger, savedAtMs: number | null) => void;
}

const renewIntervalMs = 1_500;
const soleRenewIntervalMs = soleLeaseMs / 2;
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

const reportTables = ['notification_gaps', 'notification_missed_outages'] as const;

/**
 * Competes for the right to send a channel's messages, and stores the sender's ledger.
 *
 * The database may be affected by the outage that must be reported. While it fails, the sender keeps sending, and any
 * other process starts sending without the lease, because a duplicate is better than no message.
 *
 * While no other process uses the store, the sender holds a long lease, and writes only what has changed.
 */
export class ChannelLease {
  readonly #options: ChannelLeaseOptions;
  readonly #poller: Poller;
  readonly #subscriptions = new DisposableStore();
  #ledger: ChannelLedger | null = null;
  #isHolder = false;
  /** Whether this process has seized the channel, and the store does not know that yet. */
  #isSeizing = false;
  /** The other process that holds the lease, as of the last read. */
  #sender: SenderState | null = null;
  #gaps: readonly string[] = [];
  /** When this process last wrote to the store and saw a valid lease, on the monotonic clock. */
  #confirmedAtMs = Number.NEGATIVE_INFINITY;
  #failedAtMs = Number.NEGATIVE_INFINITY;
  #isStoreFailing = false;
  /** The earliest time to claim the lease, on the monotonic clock. */
  #nextClaimAtMs = Number.NEGATIVE_INFINITY;
  /** What was saved with the long lease, serialized; `null` without one. */
  #soleState: string | null = null;
  #isSaveRequested = false;
  /** Whether the gaps and missed outages must be read. Those that exist are read again, because they expire. */
  #hasReports = true;
  #reportedGaps: readonly string[] = [];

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
    const durationMs = this.#soleState === null ? leaseMs : soleLeaseMs;
    return this.#options.clock.monotonicMs() - this.#confirmedAtMs < durationMs;
  }

  /** The clusters that a standby monitors, but the sender does not. */
  get gaps(): readonly string[] {
    return this.#gaps;
  }

  start(): void {
    const { changes } = this.#options;
    if (changes !== undefined) {
      const readReports = (): void => {
        if (this.#hasReports) return;
        this.#hasReports = true;
        if (this.#isHolder) void this.#poller.pollNow();
      };
      this.#subscriptions.add(changes.watch(reportTables, readReports));
      this.#subscriptions.add(
        changes.onDidBecomeShared(() => this.#soleState !== null && void this.#poller.pollNow()),
      );
    }
    this.#poller.start();
  }

  /** Stores the ledger and verifies the lease. It never rejects, and does not wait for a failing store. */
  async save(): Promise<void> {
    this.#isSaveRequested = true;
    const saved = this.#poller.pollNow();
    if (!this.#isStoreFailing) await waitWithTimeout(saved, this.#options.clock, maxSaveWaitMs);
  }

  /**
   * Takes the lease even if another process holds it, now and whenever it has expired, until another one seizes it. The
   * holder stands by, because it verifies the lease before each message.
   */
  async seize(): Promise<void> {
    this.#isSeizing = true;
    await this.save();
  }

  /** Stores the ledger and hands the channel over. */
  async dispose(): Promise<void> {
    const { store, channel, owner, clock } = this.#options;
    this.#poller.stop();
    this.#subscriptions.dispose();
    this.#isSaveRequested = true;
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
    const { store, channel, owner, clock, logger } = this.#options;
    try {
      if (this.#isSeizing) {
        await store.prefer(channel, owner);
        this.#isSeizing = false;
      }
      if (this.#isHolder && this.#ledger !== null) await this.#renew(this.#ledger);
      else if (clock.monotonicMs() >= this.#nextClaimAtMs) await this.#claim();
      else await this.#sendIfAbandoned();
    } catch (error) {
      if (!this.#isStoreFailing) logger.warn('cannot store the state of a channel', { channel, error });
      this.#isStoreFailing = true;
      this.#soleState = null;
      this.#hasReports = true;
      this.#failedAtMs = clock.monotonicMs();
      this.#options.onStoreError?.(error);
      this.#nextClaimAtMs = this.#failedAtMs + claimDelayMs;
    }
    this.#options.onDidPoll?.();
    return this.#soleState === null ? renewIntervalMs : untilTick(clock);
  }

  async #claim(): Promise<void> {
    const { store, channel, owner, onWillMerge } = this.#options;
    const state = await store.claim(channel, owner);
    if (state === null) return this.#standBy();
    this.#isHolder = true;
    this.#hasReports = true;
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
    const { store, changes, channel, owner, outages, clock, logger } = this.#options;
    const clusters = this.#options.clusters();
    const isSoleProcess = changes?.isShared === false;
    const state = isSoleProcess ? JSON.stringify([clusters, ledger.failure, ledger.handledOutages]) : null;
    const isSaveDue =
      state === null ||
      state !== this.#soleState ||
      this.#isSaveRequested ||
      ledger.hasUnsavedRecords ||
      clock.monotonicMs() - this.#confirmedAtMs >= soleRenewIntervalMs;
    this.#isSaveRequested = false;
    if (
      !isSaveDue ||
      (await ledger.save((records) => store.save(channel, owner, { ...records, clusters, isSoleProcess })))
    ) {
      this.#soleState = state;
      await this.#exchangeReports(outages.unhandled(ledger.handledOutages));
      this.#gaps = this.#reportedGaps.filter((cluster) => !clusters.includes(cluster));
      if (isSaveDue) this.#confirm();
      return;
    }
    this.#soleState = null;
    this.#isHolder = false;
    // The new sender cannot resolve what this one has announced while it was cut off from the store.
    if (!this.#isStoreFailing || ledger.unsavedIncidents.length === 0) this.#ledger = null;
    // Keep reporting the failure, because a takeover does not resolve it.
    const { failure, handledOutages } = ledger;
    this.#sender = { hasLease: true, failure, handledOutages, savedAtMs: null, clusters: null };
    logger.info('another process has taken over a channel', { channel });
  }

  /** Stores the outages that this process has not handled, and reads what standbys have reported. */
  async #exchangeReports(unhandled: readonly ObservedOutage[]): Promise<void> {
    const { store, changes, channel, outages } = this.#options;
    await store.reportMissedOutages(channel, unhandled);
    if (!this.#hasReports && unhandled.length === 0) return;
    const version = changes?.versionOf(reportTables);
    this.#reportedGaps = await store.readGaps(channel);
    outages.stored = await store.readMissedOutages(channel);
    this.#hasReports =
      changes === undefined ||
      changes.versionOf(reportTables) !== version ||
      this.#reportedGaps.length + outages.stored.length + unhandled.length > 0;
  }

  #confirm(): void {
    this.#isStoreFailing = false;
    this.#confirmedAtMs = this.#options.clock.monotonicMs();
  }
}
