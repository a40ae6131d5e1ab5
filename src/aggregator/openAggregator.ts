import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { Clock } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';
import type { ApprovalsConfig, HistoryConfig } from '../contract/config/aggregatorConfig.ts';
import type { AlarmEngine } from './alarms/engine/alarmEngine.ts';
import { createMemoryAlarmStore } from './alarms/engine/memoryAlarmStore.ts';
import { startAlarmService } from './alarms/engine/startAlarmService.ts';
import { watchStore } from './alarms/engine/storeAlarm.ts';
import { createFleetPolling } from './alarms/notifications/fleetPolling.ts';
import { NotificationService } from './alarms/notifications/notificationService.ts';
import { AcknowledgementCleaner } from './alarms/silences/acknowledgementCleaner.ts';
import { SuppressionPublisher } from './alarms/silences/suppressionPublisher.ts';
import { createActorLookup, createPermissionCheck } from './changes/actorLookup.ts';
import type { IntentCluster } from './changes/clusterAccess.ts';
import { readClusterTime } from './changes/clusterTime.ts';
import { ConsoleService } from './changes/consoleProxy/consoleService.ts';
import { IntentService } from './changes/intentService.ts';
import type { ReadIntentSettings } from './changes/intentSettings.ts';
import { listNotices } from './changes/notices/listNotices.ts';
import { readOutageInputs } from './changes/outage/readOutageInputs.ts';
import { createClusterLookup } from './changes/rolling/rollingClusters.ts';
import { RollingService } from './changes/rolling/rollingService.ts';
import { createRollingUpdateBlocker } from './changes/rolling/rollingUpdateBlocker.ts';
import { readWorkInProgress } from './changes/rolling/workInProgress.ts';
import { startRunRetention } from './changes/runs/runRetention.ts';
import type { FleetCollector } from './collect/collector.ts';
import { createFleetCollector } from './collect/fleetCollector.ts';
import {
  type HistoryRecorder,
  type HistoryRecorderOptions,
  recordHistory,
} from './collect/history/historyRecorder.ts';
import { createMemoryHistory } from './collect/history/memoryHistory.ts';
import { ClusterSet } from './config/clusterSet.ts';
import { type ResolvedConfig, secretsOf } from './config/config.ts';
import { createConfigReload, type ReloadResult } from './config/configReload.ts';
import {
  type Aggregator,
  type AggregatorOptions,
  createAggregator,
  type WriteServices,
} from './createAggregator.ts';
import { type ConfiguredKeys, combineVerifiers, createConfiguredKeys } from './identity/apiKeys.ts';
import { BootstrapSecret } from './identity/bootstrapSecret.ts';
import { IdentityProvider } from './identity/identityProvider.ts';
import { KeyRing } from './identity/keyRing.ts';
import { Sessions } from './identity/sessions.ts';
import { createFleetAccess } from './netbox/fleetAccess.ts';
import { NetBoxRunError } from './netbox/netboxRun.ts';
import { NetBoxSyncService } from './netbox/netboxSyncService.ts';
import { openNetBox } from './netbox/openNetBox.ts';
import { syncAfterRuns } from './netbox/syncAfterRuns.ts';
import { SyncLocks } from './netbox/write/syncLocks.ts';
import { Plugin } from './plugin/plugin.ts';
import type { RegisteredNetBox } from './plugin/pluginNetBox.ts';
import { RegisteredSyncService } from './plugin/registeredSyncService.ts';
import type { HostPolicy } from './serve/access/sameSite.ts';
import { readPredictionSnapshot } from './serve/routes/readPredictionSnapshot.ts';
import { warmUpPrediction } from './serve/routes/warmUpPrediction.ts';
import { createMemorySessionStore } from './store/accounts/sessionStore.ts';
import { openStore } from './store/openStore.ts';
import { transientOutboxStore } from './store/records/outboxStore.ts';
import type { Store } from './store/store.ts';
import { isStoreFailure } from './store/storeFailure.ts';
import { StoreHealth } from './store/storeHealth.ts';
import { demoteStoreOutageLogs, isStoreUnreachable } from './store/storeUnreachableError.ts';

/** Assembles an aggregator and its services from the configuration. */

export interface OpenAggregatorOptions
  extends Pick<
    AggregatorOptions,
    'allowedHosts' | 'publicOrigin' | 'fleetTimeoutMs' | 'stragglerGraceMs' | 'maxWaitMs'
  > {
  readonly config: ResolvedConfig;
  /**
   * Secrets to redact from the journal and the caller's log. Credentials that NetBox sends are appended to this
   * array.
   */
  readonly secrets?: string[];
  readonly clock: Clock;
  readonly logger: Logger;
  readonly random: () => number;
  /**
   * The folder for files that the administrator must be able to find, such as the bootstrap secret. With SQLite, the
   * store's folder is used instead. Default: the temporary folder, which may be private to the service.
   */
  readonly stateFolder?: string | undefined;
  /** Returns the accepted host names for a reloaded configuration. Default: they never change. */
  readonly hostPolicyOf?: (config: ResolvedConfig) => HostPolicy;
  /** The interval for polling a Proxmox task. Default: 1,000. */
  readonly taskPollIntervalMs?: number;
  /** How long the status of a task may be unavailable. Default: two minutes. */
  readonly taskTimeoutMs?: number;
}

export interface OpenedAggregator {
  readonly app: Aggregator['app'];
  readonly collector: FleetCollector;
  readonly history: HistoryRecorder;
  readonly alarms: AlarmEngine;
  readonly notifications: NotificationService;
  /** `null` without a store. */
  readonly writeServices: WriteServices | null;
  /** Applies a changed configuration, as far as that is possible without a restart. */
  reload(config: ResolvedConfig): Promise<ReloadResult>;
  /** Resolves when all runs started by this process have ended. */
  waitForRuns(): Promise<void>;
  /** Waits for running work to stop, then closes everything. */
  dispose(): Promise<void>;
}

/** The maximum number of timeline events, and of alarm occurrences, without a store. */
const maxRowsInMemory = 10_000;

/**
 * Assembles an aggregator from its configuration. The caller starts listening.
 *
 * @throws StoreError if the store's settings are wrong. A store that is down or full raises an alarm instead.
 */
export async function openAggregator(input: OpenAggregatorOptions): Promise<OpenedAggregator> {
  const { config, random } = input;
  const logger = demoteStoreOutageLogs(input.logger);
  const options = { ...input, logger };
  const { secrets = secretsOf(config) } = input;
  const store =
    config.store === null
      ? null
      : await openStore(config.store, {
          clock: input.clock,
          logger: input.logger,
          secrets,
          forbidsSelfApproval: config.approvals.strict,
          toleratesOutage: true,
        });
  // Clients compare stored timestamps with the server time, so both must come from the same clock.
  const clock = store?.clock ?? options.clock;
  const clusters = new ClusterSet(config, clock, async (key) => store && readWorkInProgress(store, key));
  let { enforceNodeSafety, publicUrl } = config;
  const { readers } = clusters;
  const configuredKeys = createConfiguredKeys(config.apiKeys);
  const writeServices =
    store === null
      ? null
      : await openWriteServices(store, options, clusters, configuredKeys, () => enforceNodeSafety);
  const collector = createFleetCollector({
    readers,
    clock,
    logger,
    random,
    pollIntervalMs: config.pollIntervalMs,
    placementRepository: store?.placement,
    thresholds: config.thresholds,
    cpuTimeMs: () => {
      const { user, system } = process.cpuUsage();
      return (user + system) / 1_000;
    },
  });
  clusters.collector = collector;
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
  alarms.setServerAcknowledgements(suppressions.forCluster(null).acknowledgements);
  suppressions.onDidPublishServerAcknowledgements((acknowledgements) =>
    alarms.setServerAcknowledgements(acknowledgements),
  );
  const cleaner =
    store === null
      ? null
      : new AcknowledgementCleaner({ alarms, publisher: suppressions, store, clock, logger });
  const history = recordHistory({
    collector,
    // A getter, because clusters can be added at runtime.
    get clusters() {
      return readers.map((reader) => ({
        key: reader.key,
        readTasks: async () => {
          const result = await reader.queue.run(() => reader.read('tasks'));
          collector.recordTasks(reader.key, result);
          return result;
        },
      }));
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
  const { netbox } = config;
  const syncLocks = new SyncLocks(store?.leases ?? null, clock);
  const openSyncService = ({ config: netboxConfig, error }: RegisteredNetBox): NetBoxSyncService =>
    new NetBoxSyncService({
      config: netboxConfig,
      locks: syncLocks,
      collector,
      openFleet: (onProgress) => createFleetAccess(collector, readers, onProgress),
      openClient: () => {
        if (error !== null) throw new NetBoxRunError(error);
        return openNetBox(netboxConfig, (path) => readFileSync(path));
      },
      clock,
      logger,
    });
  const configuredSync = netbox === null ? null : openSyncService({ config: netbox, error: null });
  const plugin =
    writeServices === null
      ? null
      : new Plugin({
          store: writeServices.store,
          intent: writeServices.intent,
          encryptionKey: config.pluginEncryptionKey,
          clusters,
          collector,
          netbox,
          syncLocks,
          clock,
          logger,
          onSecret: (secret) => {
            if (!secrets.includes(secret)) secrets.push(secret);
          },
        });
  await plugin?.start();
  const registeredSync =
    netbox === null && plugin !== null && config.pluginEncryptionKey !== null
      ? new RegisteredSyncService({
          getRegistered: () => plugin.netbox.getRegistered(),
          open: openSyncService,
        })
      : null;
  const isNetBoxSyncEnabled = configuredSync !== null || registeredSync !== null;
  const runSubscription =
    configuredSync === null || writeServices === null
      ? null
      : syncAfterRuns(writeServices.intent, configuredSync, logger);
  const rolling =
    writeServices &&
    new RollingService({
      intent: writeServices.intent,
      store: writeServices.store.rolling,
      journal: writeServices.store.audit,
      findActorByKey: createActorLookup(
        configuredKeys,
        writeServices.store.keys,
        writeServices.provider,
        clock,
      ),
      clusterOf: createClusterLookup({
        ...{ intent: writeServices.intent, kernels: writeServices.store.kernels, collector, alarms, clock },
        readSnapshot: (key, node) =>
          readPredictionSnapshot(
            { collector, maxAgeMs: config.pollIntervalMs, waitMs: input.fleetTimeoutMs ?? 2_000 },
            key,
            [node],
          ),
      }),
      owner: writeServices.store.processId,
      pollMs: Math.min(config.pollIntervalMs / 2, 2 * (input.taskPollIntervalMs ?? 1_000)),
      ...{ collector, clock, logger },
    });
  // A paused run must raise its alarm before the first notification is evaluated.
  await rolling?.continueRuns();
  const notifications = new NotificationService({
    alarms,
    polling: createFleetPolling(collector, alarms, clock, () => config.pollIntervalMs),
    store: store?.outbox ?? transientOutboxStore,
    onStoreError: (error) => {
      if (isStoreFailure(error)) writeServices?.storeHealth.recordFailure(error);
    },
    listNotices: async () => (store === null ? [] : listNotices(store, clock.now())),
    clock,
    logger,
    random,
  });
  await notifications.update(config.notifications);
  const keys =
    writeServices === null ? configuredKeys : combineVerifiers(configuredKeys, writeServices.keyRing);
  const sessions = new Sessions({
    store: store?.sessions ?? createMemorySessionStore(),
    provider: writeServices?.provider ?? null,
    journal: store?.audit ?? null,
    limits: config.sessions,
    keys,
    clock,
  });
  const aggregator = createAggregator({
    ...options,
    rolling,
    notifications,
    clock,
    collector,
    readOutageInputs: async (key) => {
      const cluster = clusters.intentClusters.find((candidate) => candidate.key === key);
      return cluster === undefined ? null : readOutageInputs(cluster, clock);
    },
    backupTracker: (key) => collector.backups(key),
    netbox: isNetBoxSyncEnabled ? async () => registeredSync?.current() ?? configuredSync : null,
    plugin,
    history,
    alarms,
    suppressions,
    alarmRecorder: alarmService.recorder,
    keys,
    sessions,
    publicUrl: () => publicUrl,
    tls: config.tls,
    writeServices,
    rateLimitPerMinute: config.rateLimitPerMinute,
    maxAgeMs: config.pollIntervalMs,
  });
  const applyHostPolicy = (next: ResolvedConfig): void => {
    publicUrl = next.publicUrl;
    if (input.hostPolicyOf !== undefined) aggregator.setHostPolicy(input.hostPolicyOf(next));
  };
  const reload = createConfigReload({
    config,
    secrets,
    journal: store?.audit ?? null,
    logger,
    apply: {
      apiKeys: (next) => configuredKeys.replace(next.apiKeys),
      oidc: (next) => writeServices?.provider.configure(next.oidc),
      sessions: (next) => {
        sessions.limits = next.sessions;
      },
      tls: (next) => aggregator.setCertificate(next.tls),
      enforceNodeSafety: (next) => {
        enforceNodeSafety = next.enforceNodeSafety;
      },
      thresholds: (next) => collector.setThresholds(next.thresholds),
      clusters: (next) => {
        const hasChanged = clusters.reconfigure(next.clusters, async () =>
          writeServices?.intent.allSettled(),
        );
        suppressions.setConfiguredClusters(next.clusters);
        return hasChanged;
      },
      notifications: (next) => notifications.update(next.notifications),
      publicUrl: applyHostPolicy,
      allowedHosts: applyHostPolicy,
      rateLimitPerMinute: (next) => aggregator.setRateLimit(next.rateLimitPerMinute),
    },
  });
  const warmUp = warmUpPrediction(collector, clock);
  writeServices?.intent.cleanup.start();
  configuredSync?.start();
  return {
    app: aggregator.app,
    collector,
    history,
    alarms,
    notifications,
    writeServices,
    reload,
    waitForRuns: async () => writeServices?.intent.runs.allSettled(),
    async dispose() {
      warmUp.dispose();
      storeWatch?.dispose();
      plugin?.dispose();
      runSubscription?.dispose();
      configuredSync?.dispose();
      registeredSync?.dispose();
      // Stop the cleaner first. Closing the channels clears their alarms, and it would then delete their
      // acknowledgements.
      cleaner?.dispose();
      await Promise.all([notifications.dispose(), aggregator.dispose(), syncLocks.dispose()]);
      await rolling?.dispose();
      await writeServices?.intent.dispose();
      writeServices?.keyRing.dispose();
      writeServices?.bootstrapSecret?.dispose();
      runRetention?.dispose();
      await history.dispose();
      await cleaner?.waitForDeletions();
      suppressions.dispose();
      await alarmService.dispose();
      collector.dispose();
      await writeServices?.store.close();
    },
  };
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

async function openWriteServices(
  store: Store,
  { config, logger, taskPollIntervalMs, taskTimeoutMs, allowedHosts, stateFolder }: OpenAggregatorOptions,
  clusters: ClusterSet,
  configuredKeys: ConfiguredKeys,
  enforcesNodeSafety: () => boolean,
): Promise<WriteServices> {
  const { clock } = store;
  const keyRing = new KeyRing({ keys: store.keys, clock, logger });
  await keyRing.start();
  const provider = new IdentityProvider(config.oidc, store.people);
  const intent = new IntentService({
    clusters: clusters.intentClusters,
    store,
    journal: store.audit,
    settings: readIntentSettings(store, config.approvals, enforcesNodeSafety),
    hasAnyPermission: createPermissionCheck(configuredKeys, store.keys, provider, clock),
    clock,
    findActorByKey: createActorLookup(configuredKeys, store.keys, provider, clock),
    conflictBlocker: createRollingUpdateBlocker(store.rolling),
    syncClock: () => clock.sync(),
    logger,
    owner: store.processId,
    isStoreUnavailable: isStoreUnreachable,
    ...(taskPollIntervalMs === undefined ? {} : { taskPollMs: taskPollIntervalMs }),
    ...(taskTimeoutMs === undefined ? {} : { taskTimeoutMs }),
  });
  const consoles = new ConsoleService({
    intent,
    getConsoleApi: (key) => clusters.readers.find((reader) => reader.key === key)?.endpoints,
    journal: store.audit,
    clock,
    logger,
  });
  // On a network listener, the first caller could gain control of the server, so only the command line can create the
  // first key in that case.
  const allowsBootstrap = !configuredKeys.isConfigured && !keyRing.isConfigured && allowedHosts !== null;
  const folder =
    config.store?.kind === 'sqlite' ? path.dirname(path.resolve(config.store.file)) : stateFolder;
  const bootstrapSecret = allowsBootstrap ? createBootstrapSecret(logger, folder) : null;
  keyRing.onDidAdd(() => bootstrapSecret?.dispose());
  return {
    store,
    storeHealth: new StoreHealth(store, clock),
    keyRing,
    configuredKeys,
    provider,
    intent,
    consoles,
    bootstrapSecret,
  };
}

function createBootstrapSecret(logger: Logger, folder: string | undefined): BootstrapSecret | null {
  try {
    const secret = new BootstrapSecret(folder);
    logger.warn(
      'no API key exists yet; create one with "keys bootstrap", or register one with the secret in this file',
      {
        file: secret.file,
      },
    );
    return secret;
  } catch (error) {
    logger.warn('no API key exists yet; create one with "keys bootstrap"', { error });
    return null;
  }
}

/** Maps the stored settings to the form that the change services use. */
function readIntentSettings(
  { settings, people }: Store,
  approvals: ApprovalsConfig,
  enforcesNodeSafety: () => boolean,
): ReadIntentSettings {
  return async () => {
    const current = await settings.read();
    return {
      writesEnabled: current.netbox_to_proxmox_enabled,
      selfApprovalAllowed: current.intent_apply_authorization_self_approve_allowed,
      enforcesNodeSafety: enforcesNodeSafety(),
      people: await people.list(),
      hasStrictApprovals: approvals.strict,
      trustedNetBoxActors: approvals.trustedNetBoxActors,
      warnPlaintextPassword: current.intent_warn_plaintext_password,
      requestTtlDays: current.intent_deletion_request_ttl_days,
      allowsWrites: ({ key }) =>
        current.endpoints.some((row) => row.cluster === key && row.allow_writes === 1),
    };
  };
}
