import { randomUUID } from 'node:crypto';
import type { Clock } from '../../../base/clock.ts';
import { deepEqual } from '../../../base/deepEqual.ts';
import { type Disposable, DisposableStore } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/logger.ts';
import { Poller } from '../../../base/poller.ts';
import { tickMs, untilTick } from '../../../base/sharedTick.ts';
import type { ChannelTestResult } from '../../../contract/alarms/notificationRoutes.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import type { StoreChanges } from '../../store/changes/storeChanges.ts';
import type { OutboxStore } from '../../store/records/outboxStore.ts';
import type { AlarmFeed } from '../engine/alarmFeed.ts';
import type { AlarmView } from './alarmView.ts';
import type { Channel } from './channels/channel.ts';
import { HttpReceiver } from './channels/httpReceiver.ts';
import { openChannel } from './channels/openChannel.ts';
import { type ChannelStatus, ChannelWorker } from './channelWorker.ts';
import { channelAlarm, channelAlarmId, heartbeatAlarm } from './deliveryAlarms.ts';
import { CoverageAlarms, type CoverageInputs, undeliverableClusters } from './deliveryCoverage.ts';
import type { AlarmDelivery } from './deliveryStatus.ts';
import { Heartbeat, type HeartbeatOptions } from './heartbeat.ts';
import { isNoticeKind } from './noticeKinds.ts';
import { type ListNotices, NoticeReader } from './noticeReader.ts';
import { type ClusterContact, OwnConnectivity } from './ownConnectivity.ts';
import type { FindCounterparts } from './relatedAlarms.ts';
import type { ResolvedChannel, ResolvedHeartbeat, ResolvedNotifications } from './resolveNotifications.ts';
import { sendTestMessage } from './testNotification.ts';

/** Sends the aggregator's alarms through the configured notification channels. */

/** The state of cluster polling that the notification service depends on. */
export interface FleetPolling
  extends Pick<
      AlarmView,
      | 'hasCluster'
      | 'hasBootedSince'
      | 'hasRestartedSince'
      | 'lostGuestsOf'
      | 'hasDismissedGuest'
      | 'whyUnchecked'
      | 'isOnlyIsolated'
      | 'hasLeftBackupTarget'
      | 'pollIntervalMs'
    >,
    ClusterContact {
  /** Keeps all clusters polled until the handle is disposed. */
  watch(): Disposable;
  /** Whether a poll of a cluster has finished recently, successfully or not, and the alarms were evaluated. */
  isProgressing(cluster: string): boolean;
}

export interface NotificationServiceOptions {
  readonly alarms: AlarmFeed;
  readonly polling: FleetPolling;
  /** Default: no cluster shares anything with another. */
  readonly findCounterparts?: FindCounterparts;
  readonly store: OutboxStore;
  /** Without it, the store is polled. */
  readonly changes?: StoreChanges | undefined;
  readonly onStoreError?: (error: unknown) => void;
  /** Returns the notices about work in the store, such as requests that wait for a second person. */
  readonly listNotices: ListNotices;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly random: () => number;
  /** Default: the channel for the configured type. */
  readonly openChannel?: (config: ResolvedChannel) => Channel;
  /** Default: a receiver for the configured URL. */
  readonly heartbeatReceiver?: HeartbeatOptions['receiver'];
}

/** How often settle times are checked. A change of the alarms is evaluated immediately. */
const settleTickMs = 500;
/** How often the alarms are evaluated while nothing is pending, so that a missed change hides no alarm. */
const idleIntervalMs = 30_000;
/** How long the state of a channel is kept after it was removed from the configuration. */
const unusedChannelRetentionMs = 7 * 86_400_000;

/** Sends the aggregator's alarms through the configured channels. Channels are independent of each other. */
export class NotificationService {
  readonly #options: NotificationServiceOptions;
  readonly #owner = randomUUID();
  readonly #workers = new Map<string, ChannelWorker>();
  readonly #view: AlarmView;
  readonly #connectivity: OwnConnectivity;
  readonly #coverageAlarms = new CoverageAlarms();
  #heartbeat: { readonly config: ResolvedHeartbeat; readonly sender: Heartbeat } | null = null;
  /** Everything that runs only while a channel or a heartbeat is configured. */
  #running: {
    readonly noticeReader: NoticeReader;
    readonly ticker: Poller;
    readonly disposables: DisposableStore;
  } | null = null;
  #pendingUpdate: Promise<void> = Promise.resolve();
  #channels: readonly ResolvedChannel[] = [];
  /** Whether the last tick has left nothing pending. */
  #isIdle = false;
  /** The clusters of the last tick that evaluated the alarms, and its time on the monotonic clock. */
  #evaluated = { clusters: '', atMs: Number.NEGATIVE_INFINITY };
  #isDisposed = false;

  constructor(options: NotificationServiceOptions) {
    const { alarms, polling } = options;
    this.#options = options;
    this.#connectivity = new OwnConnectivity(polling, options.clock);
    this.#view = {
      all: (): readonly FleetAlarm[] => [...alarms.all(), ...(this.#running?.noticeReader.notices ?? [])],
      canConfirmEnd: (alarm) =>
        isNoticeKind(alarm.kind)
          ? this.#running?.noticeReader.isCurrent === true
          : alarms.canConfirmEnd(alarm) && !this.#coverageAlarms.isPending(alarm),
      statusReadAtMs: (key) => alarms.statusReadAtMs(key),
      isIncomplete: (key) => alarms.isIncomplete(key),
      hasRestartedSince: (...args) => polling.hasRestartedSince(...args),
      isOnlyIsolated: (alarm) => polling.isOnlyIsolated(alarm),
      lostGuestsOf: (alarm) => polling.lostGuestsOf(alarm),
      hasDismissedGuest: (alarm) => polling.hasDismissedGuest(alarm),
      whyUnchecked: (alarm) => polling.whyUnchecked(alarm),
      hasLeftBackupTarget: (alarm) => polling.hasLeftBackupTarget(alarm),
      evidenceOf: (alarm) => options.alarms.evidenceOf?.(alarm),
      hasBootedSince: (key, epochMs, minNodes) => polling.hasBootedSince(key, epochMs, minNodes),
      hasCluster: (key) => polling.hasCluster(key),
      pollIntervalMs: () => polling.pollIntervalMs(),
      isTooEarly: (alarm) => this.#connectivity.isTooEarly(alarm),
      mayBeOffNetwork: (alarm) => this.#connectivity.mayBeOffNetwork(alarm),
      findCounterparts: options.findCounterparts ?? (() => []),
    };
  }

  /** Returns the state of each channel. */
  statuses(): ChannelStatus[] {
    return [...this.#workers.values()].map(({ status }) => status);
  }

  /** The advisories that the channels get, whose evidence must be read in the background. */
  get sentAdvisories(): 'none' | 'warnings' | 'all' {
    if (this.#channels.length === 0) return 'none';
    return this.#channels.some(({ advisories, minSeverity }) => advisories && minSeverity === 'info')
      ? 'all'
      : 'warnings';
  }

  /** Returns what each channel has done with a current alarm. */
  async explain(alarm: FleetAlarm): Promise<AlarmDelivery[]> {
    await this.#pendingUpdate;
    this.#connectivity.update();
    return Promise.all([...this.#workers.values()].map((worker) => worker.explain(alarm)));
  }

  /** Sends a test message through each channel. */
  async sendTest(): Promise<ChannelTestResult[]> {
    await this.#pendingUpdate;
    return Promise.all(
      this.#channels.map(async (config) => ({
        name: config.name,
        error: await sendTestMessage(config, this.#options.clock),
      })),
    );
  }

  /** Starts, changes and stops channels to match a configuration. A channel keeps its state unless it is renamed. */
  update(config: ResolvedNotifications): Promise<void> {
    this.#pendingUpdate = this.#pendingUpdate.then(() =>
      this.#isDisposed ? undefined : this.#apply(config),
    );
    return this.#pendingUpdate;
  }

  /** Makes this process the sender of all its channels, even if another one is. */
  async seizeChannels(): Promise<void> {
    await this.#pendingUpdate;
    await Promise.all([...this.#workers.values()].map((worker) => worker.seize()));
  }

  /** Waits briefly for messages that are being sent, and hands the channels over to other aggregators. */
  async dispose(): Promise<void> {
    this.#isDisposed = true;
    await this.#pendingUpdate;
    await this.#apply({ channels: [], heartbeat: null });
  }

  async #apply({ channels, heartbeat }: ResolvedNotifications): Promise<void> {
    const { store, changes, onStoreError, clock, logger, random } = this.#options;
    const names = channels.map(({ name }) => name);
    this.#channels = channels;
    const removed = [...this.#workers].filter(([name]) => !names.includes(name));
    for (const [name] of removed) this.#workers.delete(name);
    this.#setRunning(channels.length > 0 || heartbeat !== null);
    const open = this.#options.openChannel ?? ((config) => openChannel(config, clock));
    const options = {
      view: this.#view,
      store,
      changes,
      onDidWork: () => this.#wakeIfNeeded(),
      owner: this.#owner,
      openChannel: open,
      onStoreError,
      monitoredClusters: () => this.#monitoredClusters(),
      clock,
      logger,
      random,
    };
    const updates = channels.flatMap((config) => {
      const worker = this.#workers.get(config.name);
      if (worker === undefined) this.#workers.set(config.name, new ChannelWorker(config, options));
      return worker?.update(config) ?? [];
    });
    this.#setHeartbeat(heartbeat);
    this.#publishFailures();
    this.#wake();
    await Promise.all([...updates, ...removed.map(([, worker]) => worker.dispose())]);
    if (names.length > 0)
      void store
        .deleteUnused(clock.now() - unusedChannelRetentionMs, names)
        .catch((error: unknown) => logger.warn('cannot delete unused notification channels', { error }));
  }

  #setRunning(isRunning: boolean): void {
    if (isRunning === (this.#running !== null)) return;
    this.#running?.disposables.dispose();
    this.#running = null;
    if (!isRunning) return;
    const { alarms, polling, listNotices, changes, clock } = this.#options;
    const disposables = new DisposableStore();
    this.#connectivity.start();
    disposables.add(polling.watch());
    let lastEvaluatedAlarms = alarms.all();
    disposables.add(
      alarms.onDidChange(() => {
        if (alarms.all() !== lastEvaluatedAlarms) {
          lastEvaluatedAlarms = alarms.all();
          this.#evaluate();
        }
        this.#wakeIfNeeded();
      }),
    );
    const ticker = disposables.add(new Poller(clock, async () => this.#tick()));
    const onDidChange = (): void => {
      this.#evaluate();
      this.#wakeIfNeeded();
    };
    const noticeReader = disposables.add(new NoticeReader({ listNotices, changes, clock, onDidChange }));
    this.#running = { noticeReader, ticker, disposables };
    this.#isIdle = false;
    ticker.start(settleTickMs);
  }

  /** Evaluates the alarms if that is necessary, and returns the delay until the next tick. */
  #tick(): number {
    const { polling, clock } = this.#options;
    const nowMs = clock.monotonicMs();
    if (!this.#isIdle || this.#isSettling() || nowMs + tickMs - this.#evaluated.atMs > idleIntervalMs) {
      // A change during the evaluation must not start another tick.
      this.#isIdle = false;
      this.#evaluated = { clusters: polling.clusters().join(), atMs: nowMs };
      this.#evaluate();
      this.#publishFailures();
      // The last tick before a pause must cover the alarms that it has just published.
      if (!this.#isSettling()) this.#evaluate();
      this.#isIdle = !this.#isSettling();
    } else this.#connectivity.update();
    return this.#isIdle ? untilTick(clock) : settleTickMs;
  }

  /** Whether something is pending, so that an evaluation can have a new result although the alarms stay the same. */
  #isSettling(): boolean {
    return (
      [...this.#workers.values()].some(({ isSettling }) => isSettling) ||
      this.#heartbeat?.sender.failure != null ||
      this.#coverageAlarms.hasGaps ||
      this.#options.polling.clusters().join() !== this.#evaluated.clusters
    );
  }

  #wakeIfNeeded(): void {
    if (this.#isIdle && this.#isSettling()) this.#wake();
  }

  /** Returns to the quick ticks. */
  #wake(): void {
    if (!this.#isIdle) return;
    this.#isIdle = false;
    void this.#running?.ticker.pollNow();
  }

  #setHeartbeat(config: ResolvedHeartbeat | null): void {
    if (deepEqual(config, this.#heartbeat?.config ?? null)) return;
    this.#heartbeat?.sender.dispose();
    this.#heartbeat = null;
    if (config === null) return;
    const { clock, logger } = this.#options;
    const isMonitoring = (): boolean => this.#isMonitoring();
    const receiver = this.#options.heartbeatReceiver ?? new HttpReceiver(config.target, clock);
    const sender = new Heartbeat({
      receiver,
      intervalMs: config.intervalMs,
      isMonitoring,
      onDidFail: () => this.#wakeIfNeeded(),
      clock,
      logger,
    });
    this.#heartbeat = { config, sender };
  }

  /** Whether an alarm of every cluster would be detected and delivered. */
  #isMonitoring(): boolean {
    const coverage = this.#coverage();
    return (
      // Without the store, the clusters of standbys and of the NetBox plugin may be unknown.
      !this.#options.alarms.all().some(({ kind }) => kind === 'storeFailed' || kind === 'evaluationFailed') &&
      this.#monitoredClusters().length === coverage.clusters.length &&
      undeliverableClusters(coverage).length === 0
    );
  }

  #monitoredClusters(): string[] {
    const { polling } = this.#options;
    return polling.clusters().filter((cluster) => polling.isProgressing(cluster));
  }

  #coverage(): CoverageInputs {
    return { workers: [...this.#workers.values()], clusters: this.#options.polling.clusters() };
  }

  #evaluate(): void {
    this.#connectivity.update();
    for (const [channel, worker] of this.#workers) {
      try {
        worker.evaluate();
      } catch (error) {
        this.#options.logger.error('cannot evaluate the alarms of a channel', { channel, error });
      }
    }
  }

  #publishFailures(): void {
    const heartbeatFailure = this.#heartbeat?.sender.failure ?? null;
    this.#options.alarms.setServerAlarms(
      'notifications',
      [
        ...[...this.#workers].flatMap(([name, { failure }]) =>
          failure === null ? [] : [channelAlarm(name, failure)],
        ),
        ...(heartbeatFailure === null ? [] : [heartbeatAlarm(heartbeatFailure)]),
        ...this.#coverageAlarms.evaluate(
          this.#coverage(),
          this.#heartbeat !== null,
          this.#options.clock.now(),
        ),
      ],
      ({ id, kind }) =>
        kind === 'heartbeatFailing'
          ? this.#heartbeat?.sender.hasSucceeded === false
          : [...this.#workers].some(
              ([name, { isLoaded, failure }]) =>
                id === channelAlarmId(name) && (!isLoaded || failure !== null),
            ),
    );
  }
}
