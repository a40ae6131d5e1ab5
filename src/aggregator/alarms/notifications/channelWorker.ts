import type { Clock } from '../../../base/clock.ts';
import { deepEqual } from '../../../base/deepEqual.ts';
import type { Logger } from '../../../base/logger.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { isOutage } from '../../../domain/alarms/alarmCauses.ts';
import type { StoreChanges } from '../../store/changes/storeChanges.ts';
import { type ChannelFailure, incidentKey } from '../../store/records/incident.ts';
import type { OutboxStore } from '../../store/records/outboxStore.ts';
import type { AlarmView } from './alarmView.ts';
import { ChannelLease } from './channelLease.ts';
import { ChannelLedger } from './channelLedger.ts';
import type { Channel } from './channels/channel.ts';
import { channelAlarmId } from './deliveryAlarms.ts';
import type { AlarmDelivery } from './deliveryStatus.ts';
import { EvidenceEvents } from './evidenceEvents.ts';
import { isBriefIsolation } from './flapDetection.ts';
import { IncidentTracker, resolveDelayMs } from './incidentTracker.ts';
import { isDefiniteOutage, ObservedOutages, withHandledOutages } from './missedOutages.ts';
import { selectForChannel } from './noticeKinds.ts';
import { OutboxSender } from './outboxSender.ts';
import { coversCluster, type ResolvedChannel } from './resolveNotifications.ts';

/** Turns alarms into the notifications of one channel, while this process holds its lease. */

export interface ChannelWorkerOptions {
  readonly view: AlarmView;
  readonly store: OutboxStore;
  readonly changes: StoreChanges | undefined;
  /** Called when `isSettling` may have changed outside an evaluation. */
  readonly onDidWork: () => void;
  /** Identifies this process in leases. */
  readonly owner: string;
  /** Returns the clusters whose alarms this process would detect now. */
  readonly monitoredClusters: () => readonly string[];
  readonly onStoreError: ((error: unknown) => void) | undefined;
  readonly openChannel: (config: ResolvedChannel) => Channel;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly random: () => number;
}

/** The state of a channel in this process. */
export interface ChannelStatus {
  readonly name: string;
  readonly type: ResolvedChannel['type'];
  /** Whether this process sends the channel's messages. If not, it has no pending events. */
  readonly isSender: boolean;
  readonly pendingCount: number;
  readonly isFailing: boolean;
  /** When the receiver last confirmed a request from this process, in epoch milliseconds. */
  readonly lastSuccessMs: number | null;
}

/**
 * How long a new sender waits for fresh data before it reports an outage anyway. This also limits the delay that a
 * wrong clock can cause.
 */
const freshDataTimeoutMs = 60_000;

/** Runs one channel: it turns alarms into events and sends them, for as long as this process holds the lease. */
export class ChannelWorker {
  readonly #options: ChannelWorkerOptions;
  readonly #lease: ChannelLease;
  #config: ResolvedChannel;
  #sender: OutboxSender;
  /** False if the last evaluation threw an error. */
  #isEvaluating = true;
  #tracker: IncidentTracker | null = null;
  readonly #outages: ObservedOutages;
  readonly #evidence: EvidenceEvents;
  /** Data read before this time may show outages that the previous sender has already reported as resolved. */
  #outdatedBeforeMs = Number.NEGATIVE_INFINITY;
  /** When this process became the sender, on the monotonic clock. */
  #takeoverAtMs = Number.NEGATIVE_INFINITY;
  /** Whether the last evaluation has ignored an outage until its data is current. */
  #hasOutdatedAlarms = false;

  constructor(config: ResolvedChannel, options: ChannelWorkerOptions) {
    this.#options = options;
    this.#config = config;
    this.#outages = new ObservedOutages(options.view, options.clock);
    this.#evidence = new EvidenceEvents(options.view);
    this.#lease = new ChannelLease({
      ...options,
      channel: config.name,
      outages: this.#outages,
      clusters: () =>
        this.#isEvaluating ? options.monitoredClusters().filter((cluster) => this.covers(cluster)) : [],
      onDidPoll: options.onDidWork,
      onWillMerge: ({ incidents }) => this.#tracker?.willAdopt(incidents),
      onAcquired: (ledger, savedAtMs) => this.#takeOver(ledger, savedAtMs),
    });
    this.#sender = this.#createSender();
    this.#lease.start();
  }

  get failure(): ChannelFailure | null {
    return this.#lease.failure;
  }

  /** Whether the channel's state has been loaded, without which {@link failure} is unknown. */
  get isLoaded(): boolean {
    return this.#lease.ledger !== null || this.#lease.isHeld;
  }

  /** Whether the channel needs further evaluations, even if the alarms stay the same. */
  get isSettling(): boolean {
    if (!this.#isEvaluating || this.failure !== null || this.gaps.length > 0 || this.#outages.isSettling)
      return true;
    if (this.#lease.ledger === null) return false;
    return this.#tracker?.isSettling === true || this.#evidence.isAwaitingEvidence || this.#hasOutdatedAlarms;
  }

  get status(): ChannelStatus {
    const { ledger } = this.#lease;
    return {
      name: this.#config.name,
      type: this.#config.type,
      isSender: ledger !== null,
      pendingCount: ledger?.outbox.length ?? 0,
      isFailing: this.failure !== null,
      lastSuccessMs: this.#sender.lastSuccessMs,
    };
  }

  /** The clusters that a standby monitors for this channel, but its sender does not. */
  get gaps(): readonly string[] {
    return this.#lease.gaps;
  }

  /** Whether the channel is configured for a cluster. */
  covers(cluster: string | null): boolean {
    return coversCluster(this.#config, cluster);
  }

  /** Whether an alarm of a cluster would reach the receiver, as far as this process knows. */
  wouldDeliver(cluster: string | null): boolean {
    const isWorking = this.#isEvaluating && this.#lease.isHeld && this.failure === null;
    return isWorking && this.covers(cluster) && !this.gaps.some((gap) => gap === cluster);
  }

  /** Compares the current alarms with what the channel has sent. */
  evaluate(): void {
    const { ledger } = this.#lease;
    this.#isEvaluating = false;
    const hasNewOutage = this.#outages.update();
    if (ledger !== null) this.#track(ledger);
    if (hasNewOutage) void this.#lease.save();
    this.#isEvaluating = true;
  }

  /** Returns what the channel has done with a current alarm. */
  async explain(alarm: FleetAlarm): Promise<AlarmDelivery> {
    const { name, type, clusters, minSeverity } = this.#config;
    const channel = { name, type, clusters, minSeverity };
    if (alarm.id === channelAlarmId(name)) return { channel, hold: { reason: 'ownFailure' } };
    const { ledger } = this.#lease;
    if (ledger === null || this.#tracker === null)
      return { channel, ...(await this.#explainAsStandby(alarm)) };
    this.evaluate();
    const key = this.#tracker.keyOf(alarm);
    return {
      channel,
      hold: this.#tracker.holdOf(alarm),
      incident: ledger.incidents.get(key),
      queued: ledger.outbox.filter(({ event }) => event.incident.key === key),
      error: this.#sender.lastError ?? ledger.failure?.reason ?? null,
    };
  }

  /** Evaluates a copy of the sender's stored state. The sender's timers are not stored, so its delays are unknown. */
  async #explainAsStandby(alarm: FleetAlarm): Promise<Omit<AlarmDelivery, 'channel'>> {
    const { store, view, clock } = this.#options;
    const records = await store.readRecords(this.#config.name).catch(() => null);
    if (records === null) return { hold: { reason: 'storeFailed' } };
    const copy = new ChannelLedger({ ...records, failure: null, handledOutages: [], savedAtMs: null });
    const tracker = new IncidentTracker(copy, view, clock);
    const key = tracker.keyOf(alarm);
    const isDue = tracker.evaluate(view.all(), [], this.#config).some(({ incident }) => incident.key === key);
    const hold = tracker.holdOf(alarm);
    return {
      hold: isDue || hold?.reason === 'settling' ? { reason: 'otherSender' } : hold,
      incident: records.incidents.find((incident) => incident.key === key),
      queued: records.outbox.filter(({ event }) => event.incident.key === key),
      error: this.failure?.reason ?? null,
    };
  }

  /** Applies new settings. Open incidents are kept, and unsent messages go to the new receiver immediately. */
  async update(config: ResolvedChannel): Promise<void> {
    const hasNewReceiver =
      config.type !== this.#config.type || !deepEqual(config.target, this.#config.target);
    this.#config = config;
    if (!hasNewReceiver) return;
    await this.#sender.dispose();
    // With unsent messages, the next attempt shows whether the new receiver works.
    if (this.#lease.ledger?.outbox.length === 0) this.#lease.ledger.failure = null;
    this.#sender = this.#createSender();
  }

  /** Makes this process the sender, even if another one is. */
  seize(): Promise<void> {
    return this.#lease.seize();
  }

  async dispose(): Promise<void> {
    await this.#sender.dispose();
    await this.#lease.dispose();
  }

  #createSender(): OutboxSender {
    const channel = this.#options.openChannel(this.#config);
    return new OutboxSender({
      ...this.#options,
      name: this.#config.name,
      channel,
      lease: this.#lease,
      onDidFail: this.#options.onDidWork,
    });
  }

  /** Starts sending after acquiring the lease. */
  #takeOver(ledger: ChannelLedger, savedAtMs: number | null): void {
    const { view, clock } = this.#options;
    this.#takeoverAtMs = clock.monotonicMs();
    this.#outdatedBeforeMs = Math.min(savedAtMs ?? 0, clock.now()) - resolveDelayMs(view);
    this.#tracker = new IncidentTracker(ledger, view, clock);
    this.#outages.update();
    this.#track(ledger);
    this.#sender.wake();
  }

  /**
   * Returns the current alarms, except for outages that this process sees only because its polling lags behind the
   * previous sender's.
   */
  #currentAlarms(ledger: ChannelLedger): readonly FleetAlarm[] {
    const { view, clock } = this.#options;
    const alarms = selectForChannel(view.all(), this.#config);
    this.#hasOutdatedAlarms = false;
    if (clock.monotonicMs() - this.#takeoverAtMs > freshDataTimeoutMs) return alarms;
    const isOutdated = (alarm: FleetAlarm): boolean =>
      isOutage(alarm) &&
      !ledger.incidents.has(incidentKey(alarm)) &&
      this.#readAtMs(alarm) <= this.#outdatedBeforeMs;
    this.#hasOutdatedAlarms = alarms.some(isOutdated);
    return alarms.filter((alarm) => !isOutdated(alarm));
  }

  #readAtMs({ cluster }: FleetAlarm): number {
    const { view, clock } = this.#options;
    return (cluster === null ? null : view.statusReadAtMs(cluster)) ?? clock.now();
  }

  /**
   * An outage that the tracker has not announced was suppressed, unless its cluster is still loading, or its node has
   * only just begun to respond again.
   */
  #recordHandled(ledger: ChannelLedger, alarms: readonly FleetAlarm[], missed: readonly FleetAlarm[]): void {
    const { view, clock } = this.#options;
    const announced = [...ledger.incidents.values()].map(({ alarm }) => alarm).filter(isOutage);
    const isReturning = (alarm: FleetAlarm): boolean =>
      this.#outages.isOngoing(alarm) && isBriefIsolation(alarm, clock.now() - alarm.sinceMs, view);
    const decided = alarms
      .filter(isDefiniteOutage)
      .filter(({ cluster }) => cluster === null || !view.isIncomplete(cluster))
      .filter((alarm) => !isReturning(alarm));
    ledger.handledOutages = withHandledOutages(
      ledger.handledOutages,
      [...announced, ...decided, ...missed],
      clock.now(),
    );
  }

  #track(ledger: ChannelLedger): void {
    const { name } = this.#config;
    // Skip the alarm about this channel's own failure, because it could only be delivered after the channel has
    // recovered.
    const ownId = channelAlarmId(name);
    const alarms = this.#currentAlarms(ledger).filter(({ id }) => id !== ownId);
    const missed = this.#outages.missed(ledger.handledOutages);
    const changes = this.#tracker?.evaluate(alarms, missed, this.#config) ?? [];
    const events = this.#config.evidence
      ? this.#evidence.add(changes, alarms, ledger.incidents, this.#options.clock.now())
      : changes;
    this.#recordHandled(ledger, alarms, missed);
    if (events.length === 0) return;
    const dropped = events.filter((event) => !ledger.enqueue(event)).length;
    if (dropped > 0) this.#options.logger.error('a channel outbox is full', { channel: name, dropped });
    this.#sender.wake();
    // The sender may be waiting for a retry or for a slow receiver.
    void this.#lease.save();
  }
}
