import type { AggregatorOptions, ChangeServices, WriteServices } from './aggregatorOptions.ts';
import { RecoveryService } from './changes/workflows/recovery/recoveryService.ts';
import { registerPageRoutes } from './plugin/registerPageRoutes.ts';
import type { FleetReaders } from './registerReadRoutes.ts';
import { createActorOf } from './serve/access/requestActor.ts';
import type { RouteRegistrar } from './serve/routeRegistrar.ts';
import { registerApprovalRoutes } from './serve/routes/approvalRoutes.ts';
import { registerClusterAccessRoute } from './serve/routes/clusterAccessRoute.ts';
import { registerGuidedChangeRoutes } from './serve/routes/guidedChangeRoutes.ts';
import { registerIntentRoutes } from './serve/routes/intentRoutes.ts';
import { registerLostGuestRoutes } from './serve/routes/lostGuestRoutes.ts';
import { readPredictionSnapshot } from './serve/routes/readPredictionSnapshot.ts';
import { registerRecoveryRoutes } from './serve/routes/recoveryRoutes.ts';
import { createRecoverySources } from './serve/routes/recoverySources.ts';
import { registerRollingRoutes } from './serve/routes/rollingRoutes.ts';
import { registerRunRoutes } from './serve/routes/runRoutes.ts';
import { registerUploadRoutes } from './serve/routes/uploadRoutes.ts';
import type { RunEventStreams } from './serve/stream/runEventStreams.ts';

/** Registers the routes that change Proxmox. They need a store. */
export function registerWriteRoutes(
  registrar: RouteRegistrar,
  options: AggregatorOptions &
    NonNullable<ChangeServices['proxmox']> &
    Pick<ChangeServices, 'plugin'> & { readonly writeServices: WriteServices },
  { addressIndex, backups, snapshotSource }: FleetReaders,
  streams: RunEventStreams,
): void {
  const { collector, alarms, keys, intent, rolling, plugin, writeServices, clock } = options;
  const { store } = writeServices;
  intent.previewSources = (key) => ({
    readSnapshot: (vmids) => readPredictionSnapshot(snapshotSource, key, [], ({ vmid }) => vmids.has(vmid)),
    readAddresses: async () => (await addressIndex.list(key, snapshotSource.waitMs)).guests,
  });
  const attempts = alarms?.attempts;
  intent.operate.stepListener = (cluster, result) => attempts?.recordStep(cluster, result);
  registerGuidedChangeRoutes(registrar, intent);
  registerClusterAccessRoute(registrar, intent, store);
  const actorOf = createActorOf(keys, writeServices.storeHealth);
  registerIntentRoutes(registrar, {
    intent,
    streams,
    readSnapshot: (key, node) => readPredictionSnapshot(snapshotSource, key, [node]),
    pluginChanges: plugin?.changes,
    actorOf,
    attempts,
  });
  if (plugin != null) registerPageRoutes(registrar, { plugin, intent, actorOf });
  registerRunRoutes(registrar, { intent, streams, actorOf });
  registerUploadRoutes(registrar, { intent, actorOf });
  registerApprovalRoutes(registrar, { intent, pluginDeletions: plugin?.deletions, actorOf, attempts });
  registerRollingRoutes(registrar, { rolling, leases: store.leases, intent, actorOf });
  if (alarms !== undefined && options.backupSources !== undefined) {
    const sources = createRecoverySources({
      ...options.backupSources,
      collector,
      alarms,
      backups,
      addressIndex,
      history: store.history,
      clock,
    });
    const recovery = new RecoveryService(intent, store, sources);
    registerRecoveryRoutes(registrar, recovery, { intent, actorOf, attempts });
    registerLostGuestRoutes(registrar, {
      collector,
      inventory: options.backupSources.inventory,
      audit: store.audit,
    });
  }
}
