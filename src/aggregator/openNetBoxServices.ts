import { readFileSync } from 'node:fs';
import type { Clock } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';
import type { WriteServices } from './aggregatorOptions.ts';
import type { IntentService } from './changes/workflows/intentService.ts';
import type { MutableFleetCollector } from './collect/fleetCollector.ts';
import type { ClusterSet } from './config/clusterSet.ts';
import type { ResolvedConfig } from './config/config.ts';
import { createFleetAccess } from './netbox/fleetAccess.ts';
import { NetBoxRunError } from './netbox/netboxRun.ts';
import { NetBoxSyncService } from './netbox/netboxSyncService.ts';
import { openNetBox } from './netbox/openNetBox.ts';
import { syncAfterRuns } from './netbox/syncAfterRuns.ts';
import { SyncLocks } from './netbox/write/syncLocks.ts';
import type { BackendLog } from './plugin/backendLog.ts';
import { Plugin } from './plugin/plugin.ts';
import type { RegisteredNetBox } from './plugin/pluginNetBox.ts';
import { RegisteredSyncService } from './plugin/registeredSyncService.ts';

export interface NetBoxServicesOptions {
  readonly config: ResolvedConfig;
  readonly clusters: ClusterSet;
  readonly collector: MutableFleetCollector;
  readonly writeServices: WriteServices | null;
  readonly intent: IntentService | null;
  readonly log: BackendLog;
  /** Credentials that NetBox sends are appended to this array. */
  readonly secrets: string[];
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface NetBoxServices {
  readonly plugin: Plugin | null;
  /** Returns the sync of the configured NetBox, or of the one that the plugin has registered. */
  currentSync(): Promise<NetBoxSyncService | null>;
  /** Opens the clusters that the plugin has registered, and starts following changes. Never rejects. */
  start(): Promise<void>;
  /** Stops the plugin's backend and the syncs. Resolves when their locks have been released. */
  stop(): Promise<void>;
}

/** Assembles the NetBox sync and the backend of the NetBox plugin. */
export function openNetBoxServices(options: NetBoxServicesOptions): NetBoxServices {
  const { config, clusters, collector, writeServices, intent, log, secrets, clock } = options;
  const logger = log.capture(options.logger, 'netbox');
  const { netbox } = config;
  const syncLocks = new SyncLocks(writeServices?.store.leases ?? null, clock);
  const openSyncService = ({ config: netboxConfig, error }: RegisteredNetBox): NetBoxSyncService =>
    new NetBoxSyncService({
      config: netboxConfig,
      locks: syncLocks,
      collector,
      openFleet: (onProgress) => createFleetAccess(collector, clusters.readers, onProgress),
      openClient: () => {
        if (error !== null) throw new NetBoxRunError(error);
        return openNetBox(netboxConfig, (path) => readFileSync(path));
      },
      clock,
      logger,
    });
  const configuredSync = netbox === null ? null : openSyncService({ config: netbox, error: null });
  const plugin =
    writeServices === null || intent === null
      ? null
      : new Plugin({
          store: writeServices.store,
          intent,
          encryptionKey: config.pluginEncryptionKey,
          clusters,
          collector,
          netbox,
          syncLocks,
          clock,
          logger,
          log,
          onSecret: (secret) => {
            if (!secrets.includes(secret)) secrets.push(secret);
          },
        });
  const registeredSync =
    netbox === null && plugin !== null && config.pluginEncryptionKey !== null
      ? new RegisteredSyncService({
          getRegistered: () => plugin.netbox.getRegistered(),
          open: openSyncService,
        })
      : null;
  const runSubscription =
    configuredSync === null || intent === null ? null : syncAfterRuns(intent, configuredSync, logger);
  return {
    currentSync: async () => registeredSync?.current() ?? configuredSync,
    plugin,
    async start() {
      configuredSync?.start();
      await plugin?.start();
    },
    stop() {
      plugin?.dispose();
      runSubscription?.dispose();
      configuredSync?.dispose();
      registeredSync?.dispose();
      return syncLocks.dispose();
    },
  };
}
