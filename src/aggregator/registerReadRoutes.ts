import { type Disposable, DisposableStore } from '../base/lifecycle.ts';
import type { AggregatorOptions } from './aggregatorOptions.ts';
import { AdvisoryMonitor } from './alarms/advisories/advisoryMonitor.ts';
import { UnlimitedJobReader } from './changes/checks/space/unlimitedJobs.ts';
import { EmptyHostBackups } from './changes/workflows/recovery/emptyHostBackups.ts';
import { SurvivingDiskReader } from './changes/workflows/recovery/survivingDiskReader.ts';
import { AdvisoryEvidenceReader } from './collect/details/advisoryEvidence.ts';
import { FleetAddressIndex } from './collect/details/fleetAddressIndex.ts';
import { FleetBackupReader } from './collect/details/fleetBackups.ts';
import { StorageEvidenceReader } from './collect/details/storageEvidence.ts';
import { StorageForecastReader } from './collect/details/storageForecasts.ts';
import { UpdateStatusReader } from './collect/updates/updateStatusReader.ts';
import { registerClusterRoutes } from './serve/compat/clusterRoutes.ts';
import { registerHaRoutes } from './serve/compat/haRoutes.ts';
import type { RouteRegistrar } from './serve/routeRegistrar.ts';
import { registerAlarmRoutes } from './serve/routes/alarmRoutes.ts';
import { registerAttentionRoutes } from './serve/routes/attentionRoutes.ts';
import { registerBackupRoutes } from './serve/routes/backupRoutes.ts';
import { registerDetailRoutes } from './serve/routes/detailRoutes.ts';
import { type FleetRoutesOptions, registerFleetRoutes } from './serve/routes/fleetRoutes.ts';
import { registerHistoryRoutes } from './serve/routes/historyRoutes.ts';
import { registerMetricsRoutes } from './serve/routes/metricsRoutes.ts';
import { registerNotificationRoutes } from './serve/routes/notificationRoutes.ts';
import { registerQueryRoutes } from './serve/routes/queryRoutes.ts';
import type { readPredictionSnapshot } from './serve/routes/readPredictionSnapshot.ts';
import { createTaskActorLookup } from './serve/routes/taskActors.ts';
import type { FleetViews } from './serve/stream/fleetViews.ts';
import { createInMemoryKernelObservationStore } from './store/records/pinnedKernel.ts';

/** The readers that the write routes share with the read routes. */
export interface FleetReaders extends Disposable {
  readonly addressIndex: FleetAddressIndex;
  readonly backups: FleetBackupReader;
  readonly snapshotSource: Parameters<typeof readPredictionSnapshot>[0];
}

/** Registers the routes that report on the fleet. They work without a store. */
export function registerReadRoutes(
  registrar: RouteRegistrar,
  options: AggregatorOptions,
  views: FleetViews,
  loadIntent: FleetRoutesOptions['loadIntent'],
): FleetReaders {
  const { collector, alarms, notifications, writeServices, clock, logger } = options;
  const storeHealth = writeServices?.storeHealth ?? null;
  const snapshotSource = {
    collector,
    maxAgeMs: options.maxAgeMs ?? 5_000,
    waitMs: options.fleetTimeoutMs ?? 2_000,
    readServedStorages: (cluster: string) =>
      options.intentClusters?.find(({ key }) => key === cluster)?.api.readServedStorages?.(),
  };
  registerHaRoutes(registrar);
  registerClusterRoutes(registrar);
  const addTaskActors = createTaskActorLookup(writeServices?.store.taskActors ?? null, clock);
  registerFleetRoutes(registrar, {
    loadIntent,
    addTaskActors,
    readOutageInputs: options.readOutageInputs,
    alarms,
    views,
    ...snapshotSource,
  });
  const backupServers = options.backupSources?.servers;
  if (notifications !== undefined) registerNotificationRoutes(registrar, notifications, alarms);
  const addressIndex = new FleetAddressIndex(collector);
  const backups = new FleetBackupReader(collector, options.backupSources ?? null, clock);
  const forecasts = new StorageForecastReader(collector, clock);
  const kernels = writeServices?.store.kernels ?? createInMemoryKernelObservationStore();
  const updates = new UpdateStatusReader({ collector, kernels, clock, logger });
  const disposables = new DisposableStore();
  if (alarms !== undefined) {
    const reader = new AdvisoryEvidenceReader({
      backups,
      updates,
      storages: new StorageEvidenceReader({ collector, forecasts, backupServers, clock }),
      emptyHosts: new EmptyHostBackups({ collector, clock }),
      survivingDisks: new SurvivingDiskReader({
        collector,
        clock,
        recoveries: writeServices?.store.recoveries,
      }),
      unlimitedJobs: new UnlimitedJobReader({ collector, backupServers, clock }),
      clock,
    });
    const advisories = new AdvisoryMonitor({ engine: alarms, collector, reader, clock, logger });
    alarms.setAdvisorySource((key) => advisories.ensureCurrent(key));
    disposables.add(
      collector.onDidChange(() => {
        const sent = notifications?.sentAdvisories ?? 'none';
        if (sent !== 'none' || views.hasStreams) advisories.updateInBackground(sent === 'all');
      }),
    );
    registerAlarmRoutes(registrar, {
      alarms,
      advisories,
      recorder: options.alarmRecorder,
      evidence: options.evidence,
      collector,
      clock,
    });
    registerMetricsRoutes(registrar, { alarms, collector, notifications, storeHealth, clock, backupServers });
    registerAttentionRoutes(registrar, {
      alarms,
      advisories,
      forecasts,
      publisher: options.suppressions,
      store: writeServices?.store ?? null,
      clock,
    });
    registerQueryRoutes(registrar, {
      alarms,
      clusterNames: writeServices?.store.clusterNames ?? null,
      clock,
      addressIndex,
      advisories,
      readBackups: (keys) => backups.read(keys, {}),
    });
  }
  registerDetailRoutes(registrar, {
    backups,
    updates,
    forecasts,
    clock,
    addressIndex,
    addTaskActors,
    ...snapshotSource,
  });
  registerBackupRoutes(registrar, {
    ...snapshotSource,
    sources: options.backupSources,
    recoveries: writeServices?.store.recoveries,
    backups,
    addressIndex,
    clock,
  });
  registerHistoryRoutes(registrar, {
    recorder: options.history,
    collector,
    journal: writeServices?.store.audit ?? null,
    addTaskActors,
    clock,
  });
  return {
    addressIndex,
    backups,
    snapshotSource,
    dispose() {
      disposables.dispose();
      addressIndex.dispose();
      backups.dispose();
    },
  };
}
