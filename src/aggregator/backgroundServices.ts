import type { Clock } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';
import type { HistoryConfig } from '../contract/config/aggregatorConfig.ts';
import type { AggregatorOptions, WriteServices } from './aggregatorOptions.ts';
import type { AlarmEngine } from './alarms/engine/alarmEngine.ts';
import { createMemoryAlarmStore } from './alarms/engine/memoryAlarmStore.ts';
import { startAlarmService } from './alarms/engine/startAlarmService.ts';
import { watchStore } from './alarms/engine/storeAlarm.ts';
import { createCounterpartFinder } from './alarms/notifications/findCounterparts.ts';
import { createFleetPolling } from './alarms/notifications/fleetPolling.ts';
import {
  NotificationService,
  type NotificationServiceOptions,
} from './alarms/notifications/notificationService.ts';
import { AcknowledgementCleaner } from './alarms/silences/acknowledgementCleaner.ts';
import { SuppressionPublisher } from './alarms/silences/suppressionPublisher.ts';
import { startRunRetention } from './changes/execution/runs/runRetention.ts';
import type { IntentCluster } from './changes/facts/clusterAccess.ts';
import { readClusterTime } from './changes/facts/clusterTime.ts';
import { listNotices } from './changes/workflows/notices/listNotices.ts';
import type { BackupServers } from './collect/backupServers/backupServers.ts';
import type { MutableFleetCollector } from './collect/fleetCollector.ts';
import { type HistoryRecorderOptions, recordHistory } from './collect/history/historyRecorder.ts';
import { createMemoryHistory } from './collect/history/memoryHistory.ts';
import type { ClusterSet } from './config/clusterSet.ts';
import type { ResolvedConfig } from './config/config.ts';
import { transientOutboxStore } from './store/records/outboxStore.ts';
import type { Store } from './store/store.ts';
import { isStoreFailure } from './store/storeFailure.ts';

/** Starts the services that work without a request: alarms, history and notifications. */

export interface BackgroundOptions extends Pick<AggregatorOptions, 'fleetTimeoutMs'> {
  /** The interval for polling a Proxmox task. Default: 1,000. */
  readonly taskPollIntervalMs?: number;
  /** How long the status of a task may be unavailable. Default: two minutes. */
  readonly taskTimeoutMs?: number;
  readonly random: () => number;
  /** Default: the receivers at the configured addresses. */
  readonly receivers?: Pick<NotificationServiceOptions, 'openChannel' | 'heartbeatReceiver'>;
}

/** The parts that all other services are built on. */
export interface CoreServices {
  readonly config: ResolvedConfig;
  readonly store: Store | null;
  readonly writeServices: WriteServices | null;
  readonly clusters: ClusterSet;
  readonly collector: MutableFleetCollector;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The maximum number of timeline events, and of alarm occurrences, without a store. */
const maxRowsInMemory = 10_000;

/** Starts evaluating alarms, with their silences and acknowledgements. */
export async function startAlarms(
  { config, store, writeServices, collector, clock, logger }: CoreServices,
  input: BackgroundOptions,
) {
  const suppressions = new SuppressionPublisher({
    store,
    clusters: config.clusters,
    collector,
    clock,
    logger,
  });
  // Load the silences before any alarm is evaluated.
  await suppressions
    .reload()
    .catch((error: unknown) => logger.warn('could not read the silences', { error }));
  const alarmService = await startAlarmService({
    collector,
    clock,
    logger,
    maxAgeMs: config.pollIntervalMs,
    waitMs: input.fleetTimeoutMs ?? 2_000,
    store: store?.alarms ?? createMemoryAlarmStore(),
    retention:
      store === null
        ? { ...config.history, maxRows: Math.min(config.history.maxRows, maxRowsInMemory) }
        : config.history,
  });
  const alarms = alarmService.engine;
  const storeWatch = writeServices && watchStore(writeServices.storeHealth, alarms, collector, clock);
  alarms.setServerSuppressions(suppressions.forCluster(null));
  suppressions.onDidPublishServerSuppressions((current) => alarms.setServerSuppressions(current));
  const cleaner =
    store === null
      ? null
      : new AcknowledgementCleaner({ alarms, publisher: suppressions, store, clock, logger });
  return { suppressions, alarmService, storeWatch, cleaner };
}

/** Starts recording the timeline and deleting old runs. */
export function startHistory({
  config,
  store,
  writeServices,
  clusters,
  collector,
  clock,
  logger,
}: CoreServices) {
  const history = recordHistory({
    collector,
    // A getter, because clusters can be added at runtime.
    get clusters() {
      return clusters.readers.map((reader) => ({
        key: reader.key,
        readTasks: async () => {
          const result = await reader.queue.run(() => reader.read('tasks'));
          collector.recordTasks(reader.key, result);
          return result;
        },
      }));
    },
    settings: {
      guestConfigCache: (key) => collector.guestConfigCache(key),
      records: (key) => collector.records(key),
      journal: store?.audit ?? null,
    },
    ...historyStorage(config.history, writeServices, clock),
    clock,
    readClusterTime: () => firstClusterTime(clusters.intentClusters),
    logger,
  });
  const runRetention =
    store &&
    startRunRetention(
      {
        runs: store.runs,
        retentionDays: config.history.runRetentionDays,
        clock,
        readClusterTime: () => firstClusterTime(clusters.intentClusters),
      },
      logger,
    );
  return { history, runRetention };
}

/** Returns the service that delivers alarms and notices. Its channels open with its first update. */
export function createNotificationService(
  { config, store, writeServices, collector, clock, logger }: CoreServices,
  alarms: AlarmEngine,
  backupServers: BackupServers,
  { random, receivers }: BackgroundOptions,
): NotificationService {
  return new NotificationService({
    ...receivers,
    alarms: alarms.withAdvisories,
    polling: createFleetPolling(collector, alarms, clock, () => config.pollIntervalMs),
    findCounterparts: createCounterpartFinder(collector, backupServers),
    store: store?.outbox ?? transientOutboxStore,
    changes: store?.changes,
    onStoreError: (error) => {
      if (isStoreFailure(error)) writeServices?.storeHealth.recordFailure(error);
    },
    listNotices: async (expireIn) =>
      store === null ? [] : listNotices(store, clock.now(), writeServices?.requesters, expireIn),
    clock,
    logger,
    random,
  });
}

/** Returns the current time of the first cluster that reports it. */
async function firstClusterTime(clusters: readonly IntentCluster[]): Promise<number | null> {
  const reported = clusters.map(async ({ api }) => {
    const timeMs = await readClusterTime(api);
    if (timeMs === null) throw new Error('not reported');
    return timeMs;
  });
  return Promise.any(reported).catch(() => null);
}

/** Chooses where timeline events are stored, and how many. */
function historyStorage(
  config: HistoryConfig,
  writeServices: WriteServices | null,
  clock: Clock,
): Pick<HistoryRecorderOptions, 'store' | 'config'> {
  if (writeServices !== null) return { store: writeServices.store.history, config };
  const maxRows = Math.min(config.maxRows, maxRowsInMemory);
  return { store: createMemoryHistory(maxRows, clock), config: { ...config, maxRows } };
}
