import type { ChangeServices, WriteServices } from './aggregatorOptions.ts';
import type { AlarmEngine } from './alarms/engine/alarmEngine.ts';
import type { BackgroundOptions, CoreServices } from './backgroundServices.ts';
import { createActorLookup } from './changes/facts/actorLookup.ts';
import { AutomaticChanges } from './changes/workflows/automaticChanges.ts';
import { BackupProtectionService } from './changes/workflows/backupProtection/backupProtectionService.ts';
import { ConsoleService } from './changes/workflows/consoleProxy/consoleService.ts';
import { IntentService } from './changes/workflows/intentService.ts';
import { OriginalShutdownService } from './changes/workflows/recovery/originalShutdownService.ts';
import { createClusterLookup } from './changes/workflows/rolling/rollingClusters.ts';
import { RollingService } from './changes/workflows/rolling/rollingService.ts';
import { type NetBoxServicesOptions, openNetBoxServices } from './openNetBoxServices.ts';
import { readPredictionSnapshot } from './serve/routes/readPredictionSnapshot.ts';
import { isStoreUnreachable } from './store/storeUnreachableError.ts';

export interface ChangeServicesOptions
  extends CoreServices,
    Pick<NetBoxServicesOptions, 'secrets' | 'log'>,
    Pick<BackgroundOptions, 'fleetTimeoutMs' | 'taskPollIntervalMs' | 'taskTimeoutMs'> {
  readonly alarms: AlarmEngine;
}

/** Assembles the services that change Proxmox or NetBox. A watching aggregator does not load this module. */
export function openChangeServices(options: ChangeServicesOptions): ChangeServices {
  const proxmox = options.writeServices && createProxmoxServices(options.writeServices, options);
  const { writeServices } = options;
  const automatic =
    proxmox && writeServices && createAutomaticChanges(proxmox.intent, writeServices, options);
  const netbox = openNetBoxServices({ ...options, intent: proxmox?.intent ?? null });
  return {
    proxmox,
    plugin: netbox.plugin,
    currentSync: netbox.currentSync,
    async start() {
      await netbox.start();
      await proxmox?.rolling.continueRuns();
      proxmox?.intent.cleanup.start();
      automatic?.start();
    },
    stopNetBox: netbox.stop,
    async dispose() {
      await automatic?.dispose();
      await proxmox?.rolling.dispose();
      await proxmox?.intent.dispose();
    },
  };
}

function createAutomaticChanges(
  intent: IntentService,
  { store }: WriteServices,
  { collector, logger }: ChangeServicesOptions,
): AutomaticChanges {
  const options = { intent, store, collector, logger };
  return new AutomaticChanges(
    { originals: new OriginalShutdownService(options), protections: new BackupProtectionService(options) },
    options,
  );
}

function createProxmoxServices(
  { store, configuredKeys, provider, hasAnyPermission, readSettings }: WriteServices,
  options: ChangeServicesOptions,
): NonNullable<ChangeServices['proxmox']> {
  const { config, clusters, collector, alarms, clock, logger, taskPollIntervalMs, taskTimeoutMs } = options;
  const common = {
    journal: store.audit,
    findActorByKey: createActorLookup(configuredKeys, store.keys, provider, store.clock),
    owner: store.processId,
    logger,
  };
  const intent = new IntentService({
    ...common,
    clusters: clusters.intentClusters,
    store,
    settings: readSettings,
    hasAnyPermission,
    clock: store.clock,
    syncClock: () => store.clock.sync(),
    isStoreUnavailable: isStoreUnreachable,
    ...(taskPollIntervalMs === undefined ? {} : { taskPollMs: taskPollIntervalMs }),
    ...(taskTimeoutMs === undefined ? {} : { taskTimeoutMs }),
  });
  const consoles = new ConsoleService({
    intent,
    getConsoleApi: (key) => clusters.readers.find((reader) => reader.key === key)?.endpoints,
    journal: store.audit,
    clock: store.clock,
    logger,
  });
  const snapshotSource = {
    collector,
    maxAgeMs: config.pollIntervalMs,
    waitMs: options.fleetTimeoutMs ?? 2_000,
  };
  const rolling = new RollingService({
    ...common,
    intent,
    store: store.rolling,
    changes: store.changes,
    clusterOf: createClusterLookup({
      intent,
      kernels: store.kernels,
      collector,
      alarms,
      clock,
      readSnapshot: (key, node) => readPredictionSnapshot(snapshotSource, key, [node]),
    }),
    pollMs: Math.min(config.pollIntervalMs / 2, 2 * (taskPollIntervalMs ?? 1_000)),
    collector,
    clock,
  });
  return { intent, consoles, rolling };
}
