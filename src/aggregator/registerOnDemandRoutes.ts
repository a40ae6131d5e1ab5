import type { FastifyInstance } from 'fastify';
import { metaRoutes } from '../contract/http/metaRoutes.ts';
import type { AggregatorOptions, ChangeServices } from './aggregatorOptions.ts';
import { registerPluginRoutes } from './plugin/registerPluginRoutes.ts';
import type { FleetReaders } from './registerReadRoutes.ts';
import { registerWriteRoutes } from './registerWriteRoutes.ts';
import { ConsoleSockets } from './serve/consoleSockets.ts';
import { registerMcpRoutes } from './serve/mcp/mcpRoutes.ts';
import { type OpenApiDocument, openApiDocument } from './serve/openApi.ts';
import type { RouteRegistrar } from './serve/routeRegistrar.ts';
import { registerConsoleRoutes } from './serve/routes/consoleRoutes.ts';
import { registerNetBoxRoutes } from './serve/routes/netboxRoutes.ts';
import { registerNodeMaintenanceRoutes } from './serve/routes/nodeMaintenanceRoutes.ts';
import { readPredictionSnapshot } from './serve/routes/readPredictionSnapshot.ts';
import { registerRootCommandRoutes } from './serve/routes/rootCommandRoutes.ts';
import { RunEventStreams } from './serve/stream/runEventStreams.ts';

/** The maximum number of open run event streams. */
const maxRunStreams = 100;

export interface OnDemandRoutesOptions extends AggregatorOptions {
  /** The server that listens, and that has the other routes. */
  readonly app: FastifyInstance;
  readonly readers: FleetReaders;
  readonly changes: ChangeServices | null;
}

/**
 * Registers the routes that a watching aggregator does not need, and so does not load. None of their paths may also
 * match a route of the listening server. Returns the streams of runs, which the caller disposes of.
 */
export function registerOnDemandRoutes(
  registrar: RouteRegistrar,
  options: OnDemandRoutesOptions,
): RunEventStreams | null {
  const { app, readers, changes, alarms, writeServices, intentClusters = [], clock, logger } = options;
  const { proxmox = null, plugin = null } = changes ?? {};
  let document: OpenApiDocument | undefined;
  registrar.route(metaRoutes.openapi, () => {
    document ??= openApiDocument(registrar.registered);
    return document;
  });
  registerRootCommandRoutes(registrar, intentClusters, proxmox?.intent, clock, alarms?.attempts);
  if (alarms !== undefined) {
    registerNodeMaintenanceRoutes(registrar, {
      alarms,
      clock,
      clusters: intentClusters,
      intent: proxmox?.intent ?? null,
      readOutageInputs: options.readOutageInputs,
      readSnapshot: (key, node) => readPredictionSnapshot(readers.snapshotSource, key, [node]),
    });
    registerMcpRoutes(registrar, app);
  }
  if (plugin !== null)
    registerPluginRoutes(registrar, plugin, { clock, logger: plugin.log.capture(logger, 'netbox') });
  if (changes !== null && options.canSyncNetBox === true)
    registerNetBoxRoutes(registrar, changes.currentSync, () => plugin?.stages.lastWriteAtMs ?? null);
  if (writeServices === null || proxmox === null) return null;
  const streams = new RunEventStreams({ intent: proxmox.intent, clock, logger, maxStreams: maxRunStreams });
  registerWriteRoutes(registrar, { ...options, ...proxmox, writeServices, plugin }, readers, streams);
  registerConsoleRoutes(registrar, proxmox.consoles, new ConsoleSockets(app));
  return streams;
}
