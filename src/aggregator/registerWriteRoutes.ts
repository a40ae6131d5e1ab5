import type { AggregatorOptions, WriteServices } from './aggregatorOptions.ts';
import { toActor } from './changes/facts/actorLookup.ts';
import { RecoveryService } from './changes/workflows/recovery/recoveryService.ts';
import { registerPageRoutes } from './plugin/registerPageRoutes.ts';
import type { FleetReaders } from './registerReadRoutes.ts';
import { presentedKey } from './serve/access/presentedKey.ts';
import type { ActorOf } from './serve/access/requestActor.ts';
import { requireIntactStore } from './serve/access/requireIntactStore.ts';
import type { RouteRegistrar } from './serve/routeRegistrar.ts';
import { registerAcknowledgementRoutes } from './serve/routes/acknowledgementRoutes.ts';
import { registerApprovalRoutes } from './serve/routes/approvalRoutes.ts';
import { registerAuditRoutes } from './serve/routes/auditRoutes.ts';
import { registerClusterAccessRoute } from './serve/routes/clusterAccessRoute.ts';
import { registerGuidedChangeRoutes } from './serve/routes/guidedChangeRoutes.ts';
import { identityOf } from './serve/routes/identityRoutes.ts';
import { registerIntentRoutes } from './serve/routes/intentRoutes.ts';
import { registerLostGuestRoutes } from './serve/routes/lostGuestRoutes.ts';
import { readPredictionSnapshot } from './serve/routes/readPredictionSnapshot.ts';
import { registerRecoveryRoutes } from './serve/routes/recoveryRoutes.ts';
import { createRecoverySources } from './serve/routes/recoverySources.ts';
import { registerRollingRoutes } from './serve/routes/rollingRoutes.ts';
import { registerRunRoutes } from './serve/routes/runRoutes.ts';
import { registerSettingsRoutes } from './serve/routes/settingsRoutes.ts';
import { registerIntentionallyOffRoutes, registerSilenceRoutes } from './serve/routes/silenceRoutes.ts';
import { registerUploadRoutes } from './serve/routes/uploadRoutes.ts';
import type { RunEventStreams } from './serve/stream/runEventStreams.ts';

/** Registers the routes that change Proxmox, the settings or the suppression of alarms. They need a store. */
export function registerWriteRoutes(
  registrar: RouteRegistrar,
  options: AggregatorOptions & { readonly writeServices: WriteServices },
  { addressIndex, backups, snapshotSource }: FleetReaders,
  streams: RunEventStreams,
): void {
  const { collector, alarms, keys, plugin, writeServices, clock } = options;
  const { intent, store } = writeServices;
  intent.previewSources = (key) => ({
    readSnapshot: (vmids) => readPredictionSnapshot(snapshotSource, key, [], ({ vmid }) => vmids.has(vmid)),
    readAddresses: async () => (await addressIndex.list(key, snapshotSource.waitMs)).guests,
  });
  const attempts = alarms?.attempts;
  intent.operate.stepListener = (cluster, result) => attempts?.recordStep(cluster, result);
  registerGuidedChangeRoutes(registrar, intent);
  registerClusterAccessRoute(registrar, intent, store);
  const actorOf: ActorOf = (request, cluster) => {
    requireIntactStore(request, writeServices.storeHealth);
    const identity = identityOf(request);
    const verifyKey = () => keys.verify(presentedKey(request.headers) ?? '', true);
    return toActor(identity, cluster, identity.owner?.find ?? verifyKey);
  };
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
  if (options.rolling != null)
    registerRollingRoutes(registrar, {
      rolling: options.rolling,
      store: store.rolling,
      leases: store.leases,
      intent,
      actorOf,
    });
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
  registerSettingsRoutes(registrar, store.settings, intent.clusters);
  registerAuditRoutes(registrar, store.audit);
  if (alarms !== undefined && options.suppressions !== undefined) {
    const routeOptions = {
      store,
      publisher: options.suppressions,
      alarms,
      collector,
      backupServers: options.backupSources?.servers,
      clock,
    };
    registerAcknowledgementRoutes(registrar, routeOptions);
    registerSilenceRoutes(registrar, routeOptions);
    registerIntentionallyOffRoutes(registrar, routeOptions);
  }
}
