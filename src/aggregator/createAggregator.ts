import { Server as TlsServer } from 'node:tls';
import type { FastifyInstance } from 'fastify';
import type { AggregatorOptions } from './aggregatorOptions.ts';
import type { ServerCertificate } from './identity/serverCertificate.ts';
import { SessionVerifier } from './identity/sessionVerifier.ts';
import { registerPluginRoutes } from './plugin/registerPluginRoutes.ts';
import { registerReadRoutes } from './registerReadRoutes.ts';
import { registerWriteRoutes } from './registerWriteRoutes.ts';
import { AccessCheck } from './serve/access/accessCheck.ts';
import { guardRequests } from './serve/access/guardRequests.ts';
import type { HostPolicy } from './serve/access/sameSite.ts';
import { SessionCookies } from './serve/access/sessionCookies.ts';
import { registerBrowserConsole } from './serve/browserConsole.ts';
import { ConsoleSockets } from './serve/consoleSockets.ts';
import { sendError, unknownRouteError } from './serve/errorReplies.ts';
import { createHttpServer } from './serve/httpServer.ts';
import { RouteRegistrar } from './serve/routeRegistrar.ts';
import { registerPeopleRoutes, registerSessionRoutes } from './serve/routes/accessRoutes.ts';
import { registerConsoleRoutes } from './serve/routes/consoleRoutes.ts';
import { registerIdentityRoutes } from './serve/routes/identityRoutes.ts';
import { registerMetaRoutes } from './serve/routes/metaRoutes.ts';
import { registerNetBoxRoutes } from './serve/routes/netboxRoutes.ts';
import { registerSignInRoutes } from './serve/routes/signInRoutes.ts';
import { FleetViews } from './serve/stream/fleetViews.ts';
import { OpenResponses } from './serve/stream/openResponses.ts';
import { RunEventStreams } from './serve/stream/runEventStreams.ts';

/** Builds the aggregator's HTTP server and registers its routes. */

export interface Aggregator {
  /** Accepts injected requests immediately. Call `listen` to open a socket. */
  readonly app: FastifyInstance;
  /** Changes the number of requests per client and minute. */
  setRateLimit(perMinute: number): void;
  /** Changes the accepted host names. */
  setHostPolicy(policy: HostPolicy): void;
  /** Replaces the certificate for new connections. It cannot turn TLS on or off. */
  setCertificate(certificate: ServerCertificate | null): void;
  /** Ends streams, waits briefly for running requests, then closes all sockets. It does not dispose of the collector. */
  dispose(): Promise<void>;
}

/** The maximum number of open run event streams. */
const maxRunStreams = 100;

/** How long running requests may take to finish during shutdown. */
const shutdownGraceMs = 500;

/**
 * Creates the aggregator's HTTP server. It reads no environment variables, arguments or files and opens no socket, so
 * it behaves the same standalone, embedded and in tests.
 */
export function createAggregator(options: AggregatorOptions): Aggregator {
  const { collector, keys, clock, logger, writeServices, plugin } = options;
  const { sessions, publicUrl = () => null, tls = null } = options;
  const responses = new OpenResponses();
  const verifier = new SessionVerifier({
    sessions,
    leases: writeServices?.store.leases ?? null,
    isConnected: (id) => responses.has(id),
    clock,
    logger,
  });
  const cookies = new SessionCookies(publicUrl);
  const access = new AccessCheck({
    keys,
    verifier,
    cookies,
    clock,
    logger,
    rateLimitPerMinute: options.rateLimitPerMinute,
  });
  const views = new FleetViews({
    collector,
    alarms: options.alarms,
    clock,
    logger,
    limits: options.streamLimits ?? {},
  });
  const runStreams =
    writeServices === null
      ? null
      : new RunEventStreams({ intent: writeServices.intent, clock, logger, maxStreams: maxRunStreams });
  const storeHealth = writeServices?.storeHealth ?? null;
  let hostPolicy: HostPolicy = { hosts: options.allowedHosts, publicOrigin: options.publicOrigin ?? null };
  const disconnect = (keyId: string): void => {
    views.endStreamsOfKey(keyId);
    runStreams?.endStreamsOfKey(keyId);
    writeServices?.consoles.closeConsolesForKey(keyId);
    // Abort responses last, so that the streams above can close gracefully.
    responses.abortResponsesOfKey(keyId);
  };
  const revocations = keys.onDidRevoke(disconnect);
  verifier.onDidRevoke(disconnect);

  const app = createHttpServer(tls, storeHealth, logger);
  guardRequests(app, {
    access,
    responses,
    hostPolicy: () => hostPolicy,
    publicLogOrigin: () => plugin?.publicLogOrigin ?? null,
  });

  const registrar = new RouteRegistrar({
    app,
    readers: collector.readers,
    clock,
    logger: plugin?.log.capture(logger, 'proxmox') ?? logger,
    stragglerGraceMs: options.stragglerGraceMs ?? 1_000,
    maxWaitMs: options.maxWaitMs ?? 9_000,
    pluginClusters: plugin == null ? undefined : () => plugin.endpoints.clustersById(),
  });
  registerBrowserConsole(app);
  const signIn = { sessions, verifier, access, cookies, publicUrl, logger };
  registerMetaRoutes(registrar, storeHealth, signIn);
  const readers = registerReadRoutes(registrar, options, views);
  registerSignInRoutes(registrar, signIn);
  registerSessionRoutes(registrar, sessions);
  registerIdentityRoutes(registrar, {
    isDemo: options.isDemo === true,
    store: writeServices?.store ?? null,
    keyRing: writeServices?.keyRing ?? null,
    configuredKeys: writeServices?.configuredKeys ?? null,
    keys,
    clusters: collector.readers,
    hasStrictApprovals: writeServices?.hasStrictApprovals === true,
    hasSingleUser: () => writeServices?.hasSingleUser() === true,
    withdrawVoidApprovals: async () => writeServices?.intent.approvers.withdrawAllVoid(),
    bootstrapSecret: writeServices?.bootstrapSecret ?? null,
  });
  if (writeServices !== null && runStreams !== null) {
    registerPeopleRoutes(registrar, writeServices, verifier);
    registerWriteRoutes(registrar, { ...options, writeServices }, readers, runStreams);
    registerConsoleRoutes(registrar, writeServices.consoles, new ConsoleSockets(app));
  }
  if (plugin != null)
    registerPluginRoutes(registrar, plugin, { clock, logger: plugin.log.capture(logger, 'netbox') });
  if (options.netbox != null)
    registerNetBoxRoutes(registrar, options.netbox, () => plugin?.stages.lastWriteAtMs ?? null);
  app.setNotFoundHandler((request, reply) =>
    sendError(unknownRouteError(request.url, registrar.registered), request, reply, logger),
  );

  let closing: Promise<void> | null = null;
  const close = async (): Promise<void> => {
    revocations.dispose();
    verifier.dispose();
    readers.dispose();
    views.dispose();
    runStreams?.dispose();
    // The server waits for all open connections, but Node does not track upgraded WebSocket connections.
    await writeServices?.consoles.dispose();
    const forceTimer = clock.setTimeout(() => app.server.closeAllConnections(), shutdownGraceMs);
    try {
      await app.close();
    } finally {
      forceTimer.dispose();
    }
  };
  return {
    app,
    setRateLimit: (perMinute) => access.setRateLimit(perMinute),
    setCertificate(certificate) {
      if (certificate !== null && app.server instanceof TlsServer) app.server.setSecureContext(certificate);
    },
    setHostPolicy(policy) {
      hostPolicy = policy;
    },
    dispose() {
      closing ??= close();
      return closing;
    },
  };
}
