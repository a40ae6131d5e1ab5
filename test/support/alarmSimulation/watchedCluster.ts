import { AlarmEngine } from '../../../src/aggregator/alarms/engine/alarmEngine.ts';
import type { AlarmFeed } from '../../../src/aggregator/alarms/engine/alarmFeed.ts';
import { createFleetPolling } from '../../../src/aggregator/alarms/notifications/fleetPolling.ts';
import type { Notice } from '../../../src/aggregator/alarms/notifications/noticeKinds.ts';
import { NotificationService } from '../../../src/aggregator/alarms/notifications/notificationService.ts';
import type { IntentCluster } from '../../../src/aggregator/changes/facts/clusterAccess.ts';
import { PveClusterReader } from '../../../src/aggregator/collect/endpoints/clusterReader.ts';
import { EndpointSet } from '../../../src/aggregator/collect/endpoints/endpointSet.ts';
import {
  createFleetCollector,
  type MutableFleetCollector,
} from '../../../src/aggregator/collect/fleetCollector.ts';
import {
  type HistoryRecorder,
  recordHistory,
} from '../../../src/aggregator/collect/history/historyRecorder.ts';
import { createMemoryHistory } from '../../../src/aggregator/collect/history/memoryHistory.ts';
import type { Notification } from '../../../src/aggregator/store/records/incident.ts';
import { transientOutboxStore } from '../../../src/aggregator/store/records/outboxStore.ts';
import type { FleetAlarm } from '../../../src/contract/model/alarms/fleetAlarm.ts';
import type { PveParams } from '../../../src/pve/pveClient.ts';
import type { FakeClock } from '../fakeClock.ts';
import type { InProcessEndpoint } from './inProcessEndpoint.ts';
import { clusterKey, SimulatedCluster, type SimulatedClusterOptions, tokenId } from './simulatedCluster.ts';

export interface WatchedClusterOptions extends SimulatedClusterOptions {
  /** Default: 5,000. */
  readonly pollIntervalMs?: number;
  /** Leaves the cluster unread until {@link WatchedCluster.startNotifying}, as if the aggregator were stopped. */
  readonly startsIdle?: boolean;
}

/** A simulated cluster with the aggregator's collector, timeline and alarm engine, all on one fake clock. */
export class WatchedCluster extends SimulatedCluster {
  readonly collector: MutableFleetCollector;
  readonly history: HistoryRecorder;
  readonly engine: AlarmEngine;
  /** The messages that a channel with the default settings has received, once {@link startNotifying} was called. */
  readonly notifications: Notification[] = [];
  #notifier: NotificationService | null = null;
  readonly #pollIntervalMs: number;
  readonly #reader: PveClusterReader;
  readonly #filtered = new WeakMap<readonly FleetAlarm[], readonly FleetAlarm[]>();

  constructor(options: WatchedClusterOptions = {}) {
    super(options);
    const { clock, logger } = this;
    const { pollIntervalMs = 5_000 } = options;
    this.#pollIntervalMs = pollIntervalMs;
    this.#reader = createReader(this.endpoints, clock);
    const reader = this.#reader;
    const collector = createFleetCollector({
      readers: [reader],
      clock,
      logger,
      random: this.random.fork('polling').next,
      pollIntervalMs,
    });
    this.collector = collector;
    const readTasks = async () => {
      const result = await reader.read('tasks');
      collector.recordTasks(clusterKey, result);
      return result;
    };
    this.history = recordHistory({
      collector,
      clusters: [{ key: clusterKey, readTasks }],
      store: createMemoryHistory(10_000, clock),
      config: { retentionDays: 30, maxRows: 10_000, readAlways: options.startsIdle !== true },
      clock,
      readClusterTime: async () => null,
      logger,
    });
    this.engine = new AlarmEngine({ collector, clock, logger, maxAgeMs: pollIntervalMs, waitMs: 1_000 });
    if (options.startsIdle !== true) collector.watch({ guestConfigs: true });
  }

  /** Adds a notification channel with the default settings. */
  async startNotifying(listNotices = async (): Promise<readonly Notice[]> => []): Promise<void> {
    const { clock, logger } = this;
    this.#notifier = new NotificationService({
      alarms: this.feed,
      polling: createFleetPolling(this.collector, this.engine, clock, () => this.#pollIntervalMs),
      store: transientOutboxStore,
      listNotices,
      clock,
      logger,
      random: this.random.fork('notifier').next,
      openChannel: () => ({
        send: async (notification) => void this.notifications.push(notification),
        dispose: () => undefined,
      }),
    });
    const target = { url: 'http://receiver.invalid', token: null, verifyTls: true, caFile: null };
    await this.#notifier.update({
      channels: [{ name: 'test', type: 'webhook', minSeverity: 'warning', clusters: null, target }],
      heartbeat: null,
    });
  }

  /** The cluster as the services that change it see it. */
  get intentCluster(): IntentCluster {
    const { endpoints } = this.#reader;
    return {
      key: clusterKey,
      endpointIds: [1],
      users: [tokenId],
      api: endpoints.changeClient,
      deleteClient: endpoints,
    };
  }

  /** The alarms for a channel. */
  get feed(): AlarmFeed {
    return { ...this.engine.withAdvisories, all: () => this.#withoutAdvisories() };
  }

  /** The id of the cluster in the engine's model. */
  get clusterId(): string {
    return this.engine.clusterId(clusterKey);
  }

  /** Returns the current alarms, or those of one kind. */
  alarms(kind?: string): FleetAlarm[] {
    return this.#withoutAdvisories().filter((alarm) => (kind ?? alarm.kind) === alarm.kind);
  }

  /** These clusters have no backups and little spare capacity. The scenarios on a `Site` cover the advisories. */
  #withoutAdvisories(): readonly FleetAlarm[] {
    const all = this.engine.all();
    const alarms = this.#filtered.get(all) ?? all.filter(({ advisory }) => advisory === undefined);
    this.#filtered.set(all, alarms);
    return alarms;
  }

  /** Sends a write, through the aggregator or as an operator who uses Proxmox directly. */
  post(sender: 'aggregator' | 'operator', path: string, params: PveParams = {}): Promise<unknown> {
    return (sender === 'aggregator' ? this.#reader.endpoints : this.operatorApi).write('POST', path, params);
  }

  override async dispose(): Promise<void> {
    await this.#notifier?.dispose();
    this.engine.dispose();
    await this.history.dispose();
    this.collector.dispose();
    await super.dispose();
  }
}

function createReader(endpoints: readonly InProcessEndpoint[], clock: FakeClock): PveClusterReader {
  const configs = endpoints.map((reader, index) => ({
    endpointId: index + 1,
    url: `https://${reader.endpoint}`,
    tls: 'verified' as const,
    canLockAccount: false,
    reader,
  }));
  return new PveClusterReader({
    key: clusterKey,
    addresses: configs.map(({ endpointId }, index) => ({ endpointId, host: `host${index}`, port: 8006 })),
    users: [tokenId],
    endpoints: new EndpointSet(configs, clock),
    clock,
    requestTimeoutMs: 5_000,
  });
}
