import type { AggregatorOptions, WriteServices } from './aggregatorOptions.ts';
import { createActorOf } from './serve/access/requestActor.ts';
import type { RouteRegistrar } from './serve/routeRegistrar.ts';
import { registerAcknowledgementRoutes } from './serve/routes/acknowledgementRoutes.ts';
import { registerAuditRoutes } from './serve/routes/auditRoutes.ts';
import { registerChangeListRoutes } from './serve/routes/changeListRoutes.ts';
import { registerSettingsRoutes } from './serve/routes/settingsRoutes.ts';
import { registerIntentionallyOffRoutes, registerSilenceRoutes } from './serve/routes/silenceRoutes.ts';

/** Registers the routes that need a store, but change neither Proxmox nor NetBox. */
export function registerStoreRoutes(
  registrar: RouteRegistrar,
  options: AggregatorOptions,
  { store, storeHealth, readSettings }: WriteServices,
): void {
  const { collector, alarms, keys, intentClusters: clusters = [], clock } = options;
  const actorOf = createActorOf(keys, storeHealth);
  registerChangeListRoutes(registrar, { store, clusters, readSettings, actorOf });
  registerSettingsRoutes(registrar, store.settings, clusters);
  registerAuditRoutes(registrar, store.audit);
  if (alarms === undefined || options.suppressions === undefined) return;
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
