import { Server as TlsServer } from 'node:tls';
import type { FastifyInstance } from 'fastify';
import { loadOnce } from '../base/loadOnce.ts';
import type { AggregatorOptions, ChangeServices } from './aggregatorOptions.ts';
import type { ServerCertificate } from './identity/serverCertificate.ts';
import { SessionVerifier } from './identity/sessionVerifier.ts';
import { registerReadRoutes } from './registerReadRoutes.ts';
import { registerStoreRoutes } from './registerStoreRoutes.ts';
import { AccessCheck } from './serve/access/accessCheck.ts';
import { guardRequests } from './serve/access/guardRequests.ts';
import type { HostPolicy } from './serve/access/sameSite.ts';
import { SessionCookies } from './serve/access/sessionCookies.ts';
import { registerBrowserConsole } from './serve/browserConsole.ts';
import { sendError, unknownRouteError } from './serve/errorReplies.ts';
import { createHttpServer } from './serve/httpServer.ts';
import { forwardUnknownRoutes } from './serve/onDemandRoutes.ts';
import { ReplyError } from './serve/replyError.ts';
import { RouteRegistrar } from './serve/routeRegistrar.ts';
import { registerPeopleRoutes, registerSessionRoutes } from './serve/routes/accessRoutes.ts';
import { registerIdentityRoutes } from './serve/routes/identityRoutes.ts';
import { registerMetaRoutes } from './serve/routes/metaRoutes.ts';
import { registerSignInRoutes } from './serve/routes/signInRoutes.ts';
import { FleetViews } from './serve/stream/fleetViews.ts';
import { OpenResponses } from './serve/stream/openResponses.ts';
import type { RunEventStreams } from './serve/stream/runEventStreams.ts';

/** Builds the aggregator's HTTP server and registers its routes. */

export interface Aggregator {
  /** Accepts injected requests immediately. Call `listen` to open a socket. */
  readonly app: FastifyInstance;
  /** `null` until their first use. The caller disposes of them. */
  readonly changes: ChangeServices | null;
  /** Loads the services and routes that are otherwise loaded on first use, and resolves when stored work has resumed. */
  loadAll(): Promise<void>;
  /** Changes the number of requests per client and minute. */
  setRateLimit(perMinute: number): void;
  /** Changes the accepted host names. */
  setHostPolicy(policy: HostPolicy): void;
  /** Replaces the certificate for new connections. It cannot turn TLS on or off. */
  setCertificate(certificate: ServerCertificate | null): void;
  /** Ends streams, waits briefly for running requests, then closes all sockets. It does not dispose of the collector. */
  dispose(): Promise<void>;
}

/** What is loaded on first use. */
interface OnDemandParts {
  readonly app: FastifyInstance;
  readonly changes: ChangeServices | null;
  readonly runStreams: RunEventStreams | null;
  /** Requests do not wait for it, because some must work while the store hangs. */
  readonly started: Promise<void> | undefined;
}

/** Clients poll this route to find out whether the server syncs a NetBox. */
const netBoxStatePath = '/netbox';
/** Browsers request these files by themselves. */
const browserFilePattern = /^\/(?:favicon\.ico|robots\.txt|apple-touch-icon[\w-]*\.png)$/;

/** How long running requests may take to finish during shutdown. */
const shutdownGraceMs = 500;

/**
 * Creates the aggregator's HTTP server. It reads no environment variables, arguments or files and opens no socket, so
 * it behaves the same standalone, embedded and in tests.
 */
export function createAggregator(options: AggregatorOptions): Aggregator {
  const { collector, keys, clock, logger, writeServices, pluginLog } = options;
  const { sessions, publicUrl = () => null, tls = null } = options;
  const responses = new OpenResponses();
  const verifier = new SessionVerifier({
    sessions,
    leases: writeServices?.store.leases ?? null,
    changes: writeServices?.store.changes,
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
  let loaded: OnDemandParts | null = null;
  let closing: Promise<void> | null = null;
  const storeHealth = writeServices?.storeHealth ?? null;
  let hostPolicy: HostPolicy = { hosts: options.allowedHosts, publicOrigin: options.publicOrigin ?? null };
  const disconnect = (keyId: string): void => {
    views.endStreamsOfKey(keyId);
    loaded?.runStreams?.endStreamsOfKey(keyId);
    loaded?.changes?.proxmox?.consoles.closeConsolesForKey(keyId);
    // Abort responses last, so that the streams above can close gracefully.
    responses.abortResponsesOfKey(keyId);
  };
  const revocations = keys.onDidRevoke(disconnect);
  verifier.onDidRevoke(disconnect);

  const setUpRouting = (server: FastifyInstance, parent?: RouteRegistrar): RouteRegistrar => {
    guardRequests(server, {
      access,
      responses,
      hostPolicy: () => hostPolicy,
      publicLogOrigin: () => options.publicLogOrigin ?? null,
    });
    const own = new RouteRegistrar({
      app: server,
      parent,
      readers: collector.readers,
      clock,
      logger: pluginLog?.capture(logger, 'proxmox') ?? logger,
      stragglerGraceMs: options.stragglerGraceMs ?? 1_000,
      maxWaitMs: options.maxWaitMs ?? 9_000,
      pluginClusters: async () => (await load()).changes?.plugin?.endpoints.clustersById(),
    });
    server.setNotFoundHandler((request, reply) =>
      sendError(unknownRouteError(request.url, own.registered), request, reply, logger),
    );
    return own;
  };
  const load = loadOnce(async (): Promise<OnDemandParts> => {
    const { registerOnDemandRoutes } = await import('./registerOnDemandRoutes.ts');
    const createChanges = await options.loadChanges?.();
    if (closing !== null) throw ReplyError.detail(503, 'Service Unavailable');
    const changes = createChanges?.() ?? null;
    const second = createHttpServer(tls, storeHealth, logger, true);
    const routeOptions = { ...options, app, readers, changes };
    const runStreams = registerOnDemandRoutes(setUpRouting(second, registrar), routeOptions);
    const parts = { app: second, changes, runStreams, started: changes?.start() };
    loaded = parts;
    await second.ready();
    return parts;
  });
  const loadIntent = async () => (await load()).changes?.proxmox?.intent;

  const app = createHttpServer(tls, storeHealth, logger, false);
  forwardUnknownRoutes(
    app,
    async () => (await load()).app,
    (url) => browserFilePattern.test(url) || (options.canSyncNetBox !== true && url === netBoxStatePath),
  );
  const registrar = setUpRouting(app);
  registerBrowserConsole(app);
  const signIn = { sessions, verifier, access, cookies, publicUrl, logger };
  registerMetaRoutes(registrar, storeHealth, signIn);
  const readers = registerReadRoutes(registrar, options, views, loadIntent);
  registerSignInRoutes(registrar, signIn);
  registerSessionRoutes(registrar, sessions);
  registerIdentityRoutes(registrar, {
    isDemo: options.isDemo === true,
    store: writeServices?.store ?? null,
    keyRing: writeServices?.keyRing ?? null,
    configuredKeys: writeServices?.configuredKeys ?? null,
    keys,
    clusters: collector.readers,
    hasSingleUser: () => writeServices?.hasSingleUser() === true,
    withdrawVoidApprovals: async () => (await loadIntent())?.approvers.withdrawAllVoid(),
    bootstrapSecret: writeServices?.bootstrapSecret ?? null,
  });
  if (writeServices !== null) {
    registerPeopleRoutes(registrar, writeServices, verifier);
    registerStoreRoutes(registrar, options, writeServices);
  }

  const close = async (): Promise<void> => {
    revocations.dispose();
    verifier.dispose();
    readers.dispose();
    views.dispose();
    loaded?.runStreams?.dispose();
    // The server waits for all open connections, but Node does not track upgraded WebSocket connections.
    await loaded?.changes?.proxmox?.consoles.dispose();
    const forceTimer = clock.setTimeout(() => app.server.closeAllConnections(), shutdownGraceMs);
    try {
      await app.close();
    } finally {
      forceTimer.dispose();
    }
  };
  return {
    app,
    get changes() {
      return loaded?.changes ?? null;
    },
    loadAll: async () => (await load()).started,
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
