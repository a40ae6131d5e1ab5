import { type Clock, createScopedClock } from '../base/clock.ts';
import type { FleetRecords } from '../contract/model/fleet.ts';
import type { ClusterReplication } from '../contract/model/storage/replicationJob.ts';
import type { ServedStorage } from '../contract/model/storage/storageNeeds.ts';
import type { GuestConditions } from '../domain/states/guestConditions.ts';
import type { AggregatorOptions, ChangeServices, WriteServices } from './aggregatorOptions.ts';
import type { AlarmEngine } from './alarms/engine/alarmEngine.ts';
import { EvidenceService } from './alarms/evidence/evidenceService.ts';
import type { NotificationService } from './alarms/notifications/notificationService.ts';
import type { BackgroundOptions, CoreServices } from './backgroundServices.ts';
import { createNotificationService, startAlarms, startHistory } from './backgroundServices.ts';
import { readOutageInputs } from './changes/checks/guards/nodes/readOutageInputs.ts';
import { FleetMacReader, readClaimedMacs } from './changes/checks/restore/fleetMacs.ts';
import { readNamedBackups } from './changes/checks/restore/namedBackups.ts';
import { readMonitoredClusters } from './changes/facts/backupOwners/monitoredClusters.ts';
import type { CopySources } from './changes/facts/clusterAccess.ts';
import { OwnerSurvey } from './changes/workflows/ownerSurvey/ownerSurvey.ts';
import { readWorkInProgress } from './changes/workflows/rolling/workInProgress.ts';
import { storedEvidenceOf } from './collect/backups/storedEvidence.ts';
import { readLastKnownMacs } from './collect/details/lastKnownMacs.ts';
import type { LostGuestFinder } from './collect/details/lostGuestFinder.ts';
import { readLostVmids } from './collect/details/lostVmids.ts';
import { readStorageConditions } from './collect/details/storageConditions.ts';
import { createFleetCollector, type MutableFleetCollector } from './collect/fleetCollector.ts';
import type { StaticAddressIndex } from './collect/guestConfigs/staticAddressIndex.ts';
import type { HistoryRecorder } from './collect/history/historyRecorder.ts';
import type { StartMonitor } from './collect/startMonitor.ts';
import { CertificateWatch } from './config/certificateWatch.ts';
import { ClusterSet } from './config/clusterSet.ts';
import { type ResolvedConfig, secretsOf } from './config/config.ts';
import { createConfigReload, type ReloadResult } from './config/configReload.ts';
import { StoredStateWatch } from './config/storedStateWatch.ts';
import { type Aggregator, createAggregator } from './createAggregator.ts';
import { combineVerifiers, createConfiguredKeys } from './identity/apiKeys.ts';
import { Sessions } from './identity/sessions.ts';
import { loadForStoredWork } from './loadForStoredWork.ts';
import { type BackupServicesInput, openBackupServices } from './openBackupServices.ts';
import { openWriteServices, type WriteServicesOptions } from './openWriteServices.ts';
import { BackendLog } from './plugin/backendLog.ts';
import type { HostPolicy } from './serve/access/sameSite.ts';
import { warmUpPrediction } from './serve/routes/warmUpPrediction.ts';
import { createMemorySessionStore } from './store/accounts/sessionStore.ts';
import { openStore } from './store/openStore.ts';
import { sqliteRisk } from './store/sqliteRisk.ts';
import { demoteStoreOutageLogs } from './store/storeUnreachableError.ts';

/** Assembles an aggregator and its services from the configuration. */

export interface OpenAggregatorOptions
  extends WriteServicesOptions,
    BackgroundOptions,
    BackupServicesInput,
    Pick<AggregatorOptions, 'isDemo' | 'publicOrigin' | 'stragglerGraceMs' | 'maxWaitMs'> {
  /**
   * Secrets to redact from the journal and the caller's log. Credentials that NetBox sends are appended to this
   * array.
   */
  readonly secrets?: string[];
  readonly clock: Clock;
  /** Returns the accepted host names for a reloaded configuration. Default: they never change. */
  readonly hostPolicyOf?: (config: ResolvedConfig) => HostPolicy;
  /**
   * Whether the code for changes, NetBox, MCP and OpenAPI is loaded on first use. Default: only in a bundle, because
   * the files of a checkout can change under a running process.
   */
  readonly loadsOnDemand?: boolean;
}

export interface OpenedAggregator {
  readonly app: Aggregator['app'];
  readonly collector: MutableFleetCollector;
  readonly history: HistoryRecorder;
  readonly alarms: AlarmEngine;
  readonly notifications: NotificationService;
  /** `null` without a store. */
  readonly writeServices: WriteServices | null;
  /** The services that change Proxmox. `null` without a store, and until their first use. */
  readonly changes: ChangeServices['proxmox'];
  /** Applies a changed configuration, as far as that is possible without a restart. */
  reload(config: ResolvedConfig, actor?: string): Promise<ReloadResult>;
  /** Resolves when all runs started by this process have ended. */
  waitForRuns(): Promise<void>;
  /** Waits for running work to stop, then closes everything. */
  dispose(): Promise<void>;
}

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
          hadStrictApprovals: config.approvals.strict === true,
          toleratesOutage: true,
        });
  const risk = config.store?.kind === 'sqlite' ? sqliteRisk() : null;
  if (risk !== null) logger.warn(risk);
  // Clients compare stored timestamps with the server time, so both must come from the same clock.
  const clock = createScopedClock(store?.clock ?? options.clock);
  const records = store ?? input.inspectedStore ?? null;
  const storedEvidence = (key: string) => records && storedEvidenceOf(records, key);
  const macs: FleetMacReader = new FleetMacReader({
    runs: store?.runs,
    clock,
    isUnreachable: (key) => collector.records(key)?.clusters[0]?.freshness.error != null,
    readLastKnown: (key) => readLastKnownMacs(collector, backups.sources.inventory, store?.history, key),
  });
  const copySources: Omit<CopySources, 'ownKey'> = {
    clock,
    listRecovered: async () => store?.recoveries.listGuests() ?? [],
    listMoves: async (cluster) => store?.recoveries.listMoves(cluster) ?? [],
    apiOf: (cluster) => clusters.intentClusters.find(({ key }) => key === cluster)?.api,
    recordsOf: (cluster) => collector.records(cluster),
    readSaved: (cluster) => backups.sources.inventory.loadLatest(cluster, config.callDeadlineMs),
  };
  let { publicUrl } = config;
  const clusters: ClusterSet = new ClusterSet(
    config,
    clock,
    (key) => ({
      readWorkInProgress: async () => store && readWorkInProgress(store, key),
      findOpenRequest: async (vmid) => store?.approvalRequests.findOpen(key, vmid),
      copySources: { ...copySources, ownKey: key },
      storedEvidence: storedEvidence(key),
      reloadOwners: (): void => collector.reloadOwners(key),
      readStorageConditions: (): Promise<GuestConditions> => readStorageConditions(collector, key),
      readServedStorages: (): Promise<readonly ServedStorage[]> => backups.servedStorages.read(key),
      knownServedStorages: (): readonly ServedStorage[] =>
        collector.backups(key)?.reader.servedStorages ?? [],
      knownReplication: (): ClusterReplication | undefined =>
        collector.records(key)?.clusters[0]?.replication,
      startMonitor: (): StartMonitor | undefined => collector.startMonitor(key),
      staticAddresses: (): StaticAddressIndex | undefined => collector.staticAddresses(key),
      knownHardware: (): FleetRecords | null => collector.records(key),
      async isPrunedByServer(storage: string): Promise<boolean | null> {
        await backups.sources.servers.ensureCurrent(config.callDeadlineMs);
        return backups.sources.servers.prunes(key, storage);
      },
      readFleetMacs: () => macs.read(clusters.intentClusters, key),
      readMonitoredClusters: (): ReturnType<typeof readMonitoredClusters> =>
        readMonitoredClusters(clusters.intentClusters, collector, backups.sources.inventory, key),
      readClaimedMacs: () => readClaimedMacs(store?.runs, key),
      readNamedBackups: async () => (store === null ? [] : readNamedBackups(store, key)),
      readLostVmids: (): Promise<number[]> => readLostVmids(collector, backups.sources.inventory, key),
    }),
    input.clients,
  );
  const { readers } = clusters;
  const configuredKeys = createConfiguredKeys(config.apiKeys);
  const writeServices = store === null ? null : await openWriteServices(store, options, configuredKeys);
  // Polling can start before the backup services are open.
  let provideFinder: (finder: LostGuestFinder) => void = () => undefined;
  const lostGuestFinder = new Promise<LostGuestFinder>((resolve) => {
    provideFinder = resolve;
  });
  const collector = createFleetCollector({
    readers,
    clock,
    logger,
    random,
    pollIntervalMs: config.pollIntervalMs,
    placementRepository: store?.placement,
    storedEvidence,
    checkLosses: async (key, get) => (await lostGuestFinder).check(key, get),
    createSurveyor: (key) => new OwnerSurvey(() => lostGuestFinder.then(() => copySources.apiOf(key)), clock),
    thresholds: config.thresholds,
    cpuTimeMs: () => {
      const { user, system } = process.cpuUsage();
      return (user + system) / 1_000;
    },
  });
  clusters.collector = collector;
  const core: CoreServices = { config, store, writeServices, clusters, collector, clock, logger };
  const { suppressions, alarmService, storeWatch, cleaner } = await startAlarms(core, input);
  const alarms = alarmService.engine;
  const backups = await openBackupServices(core, alarms, input);
  provideFinder(backups.lostGuests);
  const { history, runRetention } = startHistory(core);
  const evidence = new EvidenceService({
    engine: alarms,
    recorder: alarmService.recorder,
    collector,
    history,
    journal: store?.audit ?? null,
    clock,
    logger,
  });
  const storedState = store && new StoredStateWatch({ store, clusters, alarms, logger });
  const certificateWatch = new CertificateWatch(config.tls, alarms, clock);
  const notifications = createNotificationService(core, alarms, backups.sources.servers, input);
  const keys =
    writeServices === null ? configuredKeys : combineVerifiers(configuredKeys, writeServices.keyRing);
  const sessions = new Sessions({
    store: store?.sessions ?? createMemorySessionStore(),
    provider: writeServices?.provider ?? null,
    journal: store?.audit ?? null,
    limits: config.sessions,
    keys,
    clock,
    logger,
  });
  const log = new BackendLog(clock, secrets);
  const aggregator = createAggregator({
    ...options,
    notifications,
    clock,
    collector,
    intentClusters: clusters.intentClusters,
    readOutageInputs: async (key) => {
      const cluster = clusters.intentClusters.find((candidate) => candidate.key === key);
      return cluster === undefined ? null : readOutageInputs(cluster, clock);
    },
    backupSources: backups.sources,
    async loadChanges() {
      const { openChangeServices } = await import('./openChangeServices.ts');
      return () => openChangeServices({ ...input, ...core, alarms, secrets, log });
    },
    canSyncNetBox: config.netbox !== null || (store !== null && config.pluginEncryptionKey !== null),
    pluginLog: store === null ? undefined : log,
    publicLogOrigin: config.publicLogOrigin,
    history,
    alarms,
    suppressions,
    alarmRecorder: alarmService.recorder,
    evidence,
    keys,
    sessions,
    publicUrl: () => publicUrl,
    tls: config.tls,
    writeServices,
    rateLimitPerMinute: config.rateLimitPerMinute,
    maxAgeMs: config.pollIntervalMs,
  });
  const { loadsOnDemand = !import.meta.url.endsWith('.ts') } = input;
  // A paused run must raise its alarm before the first notification is evaluated.
  if (!loadsOnDemand || config.netbox !== null) await aggregator.loadAll();
  const storedWork =
    store !== null && aggregator.changes === null ? await loadForStoredWork(aggregator, store, core) : null;
  await storedState?.refresh();
  await notifications.update(config.notifications);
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
      tls: (next) => {
        aggregator.setCertificate(next.tls);
        certificateWatch.replace(next.tls);
      },
      thresholds: (next) => collector.setThresholds(next.thresholds),
      clusters: (next) => {
        const hasChanged = clusters.reconfigure(next.clusters, async () =>
          aggregator.changes?.proxmox?.intent.allSettled(),
        );
        suppressions.setConfiguredClusters(next.clusters);
        // Not awaited, because a store that hangs must not delay the reload.
        void storedState?.refresh();
        return hasChanged;
      },
      backupServers: (next) => backups.configure(next),
      locations: (next) => {
        backups.sources.maps.declarations = next.locations;
      },
      notifications: (next) => notifications.update(next.notifications),
      publicUrl: applyHostPolicy,
      allowedHosts: applyHostPolicy,
      rateLimitPerMinute: (next) => aggregator.setRateLimit(next.rateLimitPerMinute),
    },
  });
  const warmUp = warmUpPrediction(collector, clock);
  return {
    app: aggregator.app,
    collector,
    history,
    alarms,
    notifications,
    writeServices,
    get changes() {
      return aggregator.changes?.proxmox ?? null;
    },
    reload,
    waitForRuns: async () => aggregator.changes?.proxmox?.intent.runs.allSettled(),
    async dispose() {
      warmUp.dispose();
      evidence.dispose();
      backups.dispose();
      storeWatch?.dispose();
      storedState?.dispose();
      certificateWatch.dispose();
      storedWork?.dispose();
      const { changes } = aggregator;
      const netboxStopped = changes?.stopNetBox();
      // Stop the cleaner first. Closing the channels clears their alarms, and it would then delete their
      // acknowledgements.
      cleaner?.dispose();
      await Promise.all([notifications.dispose(), aggregator.dispose(), netboxStopped]);
      sessions.dispose();
      await changes?.dispose();
      writeServices?.keyRing.dispose();
      writeServices?.bootstrapSecret?.dispose();
      runRetention?.dispose();
      await history.dispose();
      await cleaner?.waitForDeletions();
      suppressions.dispose();
      await alarmService.dispose();
      collector.dispose();
      await writeServices?.store.close();
      // A request that outlives the server may have started a cache's timer again.
      clock.dispose();
    },
  };
}
