import { Server as TlsServer } from 'node:tls';
import fastifyCookie from '@fastify/cookie';
import Fastify, {
  type FastifyError,
  type FastifyInstance,
  type FastifyReply,
  type FastifyRequest,
} from 'fastify';
import type { Clock } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';
import type { Permission } from '../contract/intent/permissions.ts';
import { notificationRoutes } from '../contract/notificationRoutes.ts';
import { pluginPageRoutes } from '../contract/plugin/pluginPageRoutes.ts';
import type { RouteScope } from '../contract/routeDefinition.ts';
import type { AlarmEngine } from './alarms/engine/alarmEngine.ts';
import type { AlarmRecorder } from './alarms/engine/alarmRecorder.ts';
import type { NotificationService } from './alarms/notifications/notificationService.ts';
import type { SuppressionPublisher } from './alarms/silences/suppressionPublisher.ts';
import { toActor } from './changes/actorLookup.ts';
import type { ConsoleService } from './changes/consoleProxy/consoleService.ts';
import type { IntentService } from './changes/intentService.ts';
import { RecoveryService } from './changes/recovery/recoveryService.ts';
import type { RollingService } from './changes/rolling/rollingService.ts';
import type { FleetCollector } from './collect/collector.ts';
import { FillingStorages } from './collect/details/fillingStorages.ts';
import { FleetAddressIndex } from './collect/details/fleetAddressIndex.ts';
import { type BackupSources, FleetBackupReader } from './collect/details/fleetBackups.ts';
import { StorageForecastReader } from './collect/details/storageForecasts.ts';
import type { HistoryRecorder } from './collect/history/historyRecorder.ts';
import { UpdateStatusReader } from './collect/updates/updateStatusReader.ts';
import type { ApiKeyVerifier, KeyIdentity } from './identity/apiKeys.ts';
import type { BootstrapSecret } from './identity/bootstrapSecret.ts';
import type { PersonAccess } from './identity/revokePerson.ts';
import type { ServerCertificate } from './identity/serverCertificate.ts';
import type { Sessions } from './identity/sessions.ts';
import { SessionVerifier } from './identity/sessionVerifier.ts';
import type { Plugin } from './plugin/plugin.ts';
import { registerPageRoutes } from './plugin/registerPageRoutes.ts';
import { registerPluginRoutes } from './plugin/registerPluginRoutes.ts';
import { AccessCheck, isReadOnly } from './serve/access/accessCheck.ts';
import { requireAccess, requireRouteScope } from './serve/access/clusterScope.ts';
import { presentedKey } from './serve/access/presentedKey.ts';
import type { ActorOf } from './serve/access/requestActor.ts';
import { requireIntactStore } from './serve/access/requireIntactStore.ts';
import { type HostPolicy, rejectCrossSiteRequests } from './serve/access/sameSite.ts';
import { useSecurityHeaders } from './serve/access/securityHeaders.ts';
import { SessionCookies } from './serve/access/sessionCookies.ts';
import { registerBrowserConsole } from './serve/browserConsole.ts';
import { registerClusterRoutes } from './serve/compat/clusterRoutes.ts';
import { registerHaRoutes } from './serve/compat/haRoutes.ts';
import { ConsoleSockets } from './serve/consoleSockets.ts';
import { registerMcpRoutes } from './serve/mcp/mcpRoutes.ts';
import { notFound, ReplyError, storeFailure } from './serve/replyError.ts';
import { type AnyRoute, RouteRegistrar } from './serve/routeRegistrar.ts';
import { registerPeopleRoutes, registerSessionRoutes } from './serve/routes/accessRoutes.ts';
import { registerAcknowledgementRoutes } from './serve/routes/acknowledgementRoutes.ts';
import { registerAlarmRoutes } from './serve/routes/alarmRoutes.ts';
import { registerApprovalRoutes } from './serve/routes/approvalRoutes.ts';
import { registerAttentionRoutes } from './serve/routes/attentionRoutes.ts';
import { registerAuditRoutes } from './serve/routes/auditRoutes.ts';
import { registerBackupRoutes } from './serve/routes/backupRoutes.ts';
import { registerConsoleRoutes } from './serve/routes/consoleRoutes.ts';
import { registerDetailRoutes } from './serve/routes/detailRoutes.ts';
import { type FleetRoutesOptions, registerFleetRoutes } from './serve/routes/fleetRoutes.ts';
import { registerGuidedChangeRoutes } from './serve/routes/guidedChangeRoutes.ts';
import { registerHistoryRoutes } from './serve/routes/historyRoutes.ts';
import { identityOf, registerIdentityRoutes } from './serve/routes/identityRoutes.ts';
import { registerIntentRoutes } from './serve/routes/intentRoutes.ts';
import { registerMetaRoutes } from './serve/routes/metaRoutes.ts';
import { registerMetricsRoutes } from './serve/routes/metricsRoutes.ts';
import { type FindSyncService, registerNetBoxRoutes } from './serve/routes/netboxRoutes.ts';
import { registerNodeMaintenanceRoutes } from './serve/routes/nodeMaintenanceRoutes.ts';
import { registerQueryRoutes } from './serve/routes/queryRoutes.ts';
import { readPredictionSnapshot } from './serve/routes/readPredictionSnapshot.ts';
import { registerRecoveryRoutes } from './serve/routes/recoveryRoutes.ts';
import { createRecoverySources } from './serve/routes/recoverySources.ts';
import { registerRollingRoutes } from './serve/routes/rollingRoutes.ts';
import { registerRunRoutes } from './serve/routes/runRoutes.ts';
import { registerSettingsRoutes } from './serve/routes/settingsRoutes.ts';
import { registerSignInRoutes } from './serve/routes/signInRoutes.ts';
import { registerIntentionallyOffRoutes, registerSilenceRoutes } from './serve/routes/silenceRoutes.ts';
import { createTaskActorLookup } from './serve/routes/taskActors.ts';
import { FleetViews } from './serve/stream/fleetViews.ts';
import { OpenResponses } from './serve/stream/openResponses.ts';
import { RunEventStreams } from './serve/stream/runEventStreams.ts';
import type { StreamLimits } from './serve/stream/streamHub.ts';
import { AuditUnavailableError } from './store/audit/auditUnavailableError.ts';
import { createInMemoryKernelObservationStore } from './store/records/pinnedKernel.ts';
import { isStoreFailure } from './store/storeFailure.ts';
import type { StoreHealth } from './store/storeHealth.ts';
import { isStoreUnreachable } from './store/storeUnreachableError.ts';

/** Builds the aggregator's HTTP server and registers its routes. */

declare module 'fastify' {
  interface FastifyContextConfig {
    /** True for routes that require no API key. */
    isPublic?: boolean;
    isReadOnly?: boolean;
    acceptsBearerToken?: boolean;
    /** The required permission, or `null` if any valid key is accepted. */
    permission?: Permission | null;
    scope?: RouteScope;
  }
  interface FastifyRequest {
    /** The caller, limited to the clusters in which they have the route's permission. `null` on public routes. */
    identity: KeyIdentity | null;
  }
}

export interface AggregatorOptions extends Pick<FleetRoutesOptions, 'readOutageInputs'> {
  /** Whether the clusters are those of the demo, whose browser console offers a tour. */
  readonly isDemo?: boolean;
  readonly collector: FleetCollector;
  /** If omitted, no backups are served. The caller disposes of them. */
  readonly backupSources?: BackupSources;
  /** The timeline recorder. The caller disposes of it. */
  readonly history: HistoryRecorder;
  /** The alarm engine. The caller disposes of it. Without it, there are no alarm routes. */
  readonly alarms?: AlarmEngine;
  /**
   * Without it, there are no routes for acknowledgements, silences and intentionally-off marks. The caller disposes of
   * it.
   */
  readonly suppressions?: SuppressionPublisher;
  /** Without it, there is no route for the history of alarms. */
  readonly alarmRecorder?: AlarmRecorder;
  /** The notification channels, whose state appears in the metrics. */
  readonly notifications?: Pick<NotificationService, 'statuses' | 'sendTest'>;
  readonly keys: ApiKeyVerifier;
  readonly sessions: Sessions;
  /** Returns the URL under which people reach the aggregator. Default: none. */
  readonly publicUrl?: () => string | null;
  /** Without it, the server uses plain HTTP. */
  readonly tls?: ServerCertificate | null;
  /** The services that can make changes. `null` on a read-only aggregator. */
  readonly writeServices: WriteServices | null;
  /** Without it, there are no routes for rolling updates. The caller disposes of it. */
  readonly rolling?: RollingService | null;
  /** Returns the NetBox sync service. Omit it if NetBox cannot be configured. The caller disposes of the service. */
  readonly netbox?: FindSyncService | null;
  /** The backend for the NetBox plugin. Omit it if there is no store. */
  readonly plugin?: Plugin | null;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The maximum number of requests per client address in a sliding one-minute window. */
  readonly rateLimitPerMinute: number;
  /** The accepted host names, without ports. Pass `loopbackHosts` when listening on loopback. `null` accepts any name. */
  readonly allowedHosts: readonly string[] | null;
  /** The origin of the reverse proxy. Default: none. */
  readonly publicOrigin?: string | null;
  /** The maximum data age for `GET /fleet`. Default: 5,000. */
  readonly maxAgeMs?: number;
  /** How long `GET /fleet` waits for a cluster. Default: 2,000. */
  readonly fleetTimeoutMs?: number;
  /** How much longer proxbox-api routes wait for the other clusters once one has responded. Default: 1,000. */
  readonly stragglerGraceMs?: number;
  /** The maximum time that proxbox-api routes wait for any cluster. Default: 9,000. */
  readonly maxWaitMs?: number;
  readonly streamLimits?: Partial<StreamLimits>;
}

/** The services of an aggregator that has a store. The caller disposes of them. */
export interface WriteServices extends PersonAccess {
  /** `approvals.peopleOnly` of the configuration. */
  readonly requiresPersonToApprove: boolean;
  readonly storeHealth: StoreHealth;
  readonly intent: IntentService;
  readonly consoles: ConsoleService;
  /** Exists while there is no API key. `null` if the first key can only be created on the command line. */
  readonly bootstrapSecret: BootstrapSecret | null;
}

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

/** The paths that MCP clients try after a 401. A 404 shows them that the server offers no OAuth. */
const oauthDiscoveryPattern = /^\/(?:\.well-known\/|(?:register|authorize|token)(?:$|\?))/;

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

  const app: FastifyInstance = Fastify({
    https: tls,
    logger: false,
    exposeHeadRoutes: false,
    // The time limit for receiving a request. It does not apply to streamed responses.
    requestTimeout: 30_000,
    keepAliveTimeout: 30_000,
    return503OnClosing: true,
    routerOptions: { ignoreTrailingSlash: true, maxParamLength: 255 },
    // The registrar validates and serializes with zod. Without these, Fastify would load its JSON Schema compilers.
    schemaController: { compilersFactory: { buildValidator: noCompiler, buildSerializer: noCompiler } },
    frameworkErrors: (error, request, reply) => {
      sendError(error, request, reply, logger);
    },
  });
  app.decorateRequest('identity', null);
  useRawBodies(app);
  useSecurityHeaders(app, tls !== null);
  void app.register(fastifyCookie);

  app.addHook('onRequest', async (request, reply) => {
    reply.header('cache-control', 'no-store');
    // The plugin's log page calls this route from the browser, and cannot send a key.
    if (
      plugin?.publicLogOrigin != null &&
      request.headers.origin === plugin.publicLogOrigin &&
      request.routeOptions.url === pluginPageRoutes.backendLogs.path
    ) {
      rejectCrossSiteRequests({ host: request.headers.host }, hostPolicy);
      reply.header('access-control-allow-origin', plugin.publicLogOrigin);
      return;
    }
    rejectCrossSiteRequests(request.headers, hostPolicy);
    if (request.routeOptions.config.isPublic === true) return;
    // Other unknown paths require a key, so 401 takes precedence over 404.
    if (request.is404 && oauthDiscoveryPattern.test(request.url)) return;
    const identity = await access.check(request);
    responses.add(reply.raw, identity.id);
    const { permission, scope } = request.routeOptions.config;
    request.identity = permission == null ? identity : requireAccess(identity, permission);
    if (!request.is404) requireRouteScope(request.identity, scope);
  });
  app.addHook('onResponse', async (request, reply) => {
    logger.debug('request', {
      method: request.method,
      route: request.routeOptions.url ?? 'unknown',
      status: reply.statusCode,
      durationMs: Math.round(reply.elapsedTime),
    });
  });
  app.setErrorHandler((error: FastifyError, request, reply) => {
    if (isStoreUnusable(error)) storeHealth?.recordFailure(error);
    return sendError(error, request, reply, logger);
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
  registerHaRoutes(registrar);
  registerClusterRoutes(registrar);
  const addTaskActors = createTaskActorLookup(writeServices?.store.taskActors ?? null, clock);
  registerFleetRoutes(registrar, {
    addTaskActors,
    readOutageInputs: options.readOutageInputs,
    alarms: options.alarms,
    collector,
    views,
    maxAgeMs: options.maxAgeMs ?? 5_000,
    waitMs: options.fleetTimeoutMs ?? 2_000,
  });
  const { alarms, notifications } = options;
  const backupServers = options.backupSources?.servers;
  if (alarms !== undefined) {
    registerAlarmRoutes(registrar, { alarms, recorder: options.alarmRecorder, collector });
    registerMetricsRoutes(registrar, { alarms, collector, notifications, storeHealth, clock, backupServers });
  }
  if (notifications !== undefined)
    registrar.route(notificationRoutes.test, async () => ({ channels: await notifications.sendTest() }));
  const addressIndex = new FleetAddressIndex(collector);
  const backups = new FleetBackupReader(collector, options.backupSources ?? null, clock);
  const forecasts = new StorageForecastReader(collector, clock);
  const fillingStorages = new FillingStorages({ collector, forecasts, backupServers, clock });
  const forecastUpdates = collector.onDidChange(() => {
    if (views.hasStreams) fillingStorages.updateInBackground();
  });
  const snapshotSource = {
    collector,
    maxAgeMs: options.maxAgeMs ?? 5_000,
    waitMs: options.fleetTimeoutMs ?? 2_000,
  };
  const readSnapshot = (key: string, node: string) => readPredictionSnapshot(snapshotSource, key, [node]);
  if (alarms !== undefined) {
    registerQueryRoutes(registrar, {
      alarms,
      clusterNames: writeServices?.store.clusterNames ?? null,
      clock,
      addressIndex,
      fillingStorages,
      readBackups: (keys) => backups.read(keys, {}),
    });
    registerNodeMaintenanceRoutes(registrar, {
      alarms,
      clock,
      intent: writeServices?.intent ?? null,
      readOutageInputs: options.readOutageInputs,
      readSnapshot,
    });
    registerMcpRoutes(registrar);
  }
  const kernels = writeServices?.store.kernels ?? createInMemoryKernelObservationStore();
  const updates = new UpdateStatusReader({ collector, kernels, clock, logger });
  const readers = { backups, updates, forecasts, clock };
  if (alarms !== undefined)
    registerAttentionRoutes(registrar, {
      ...readers,
      alarms,
      fillingStorages,
      store: writeServices?.store ?? null,
    });
  registerDetailRoutes(registrar, {
    ...readers,
    collector,
    addressIndex,
    addTaskActors,
    maxAgeMs: options.maxAgeMs ?? 5_000,
    waitMs: options.fleetTimeoutMs ?? 2_000,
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
  registerSignInRoutes(registrar, signIn);
  registerSessionRoutes(registrar, sessions);
  registerIdentityRoutes(registrar, {
    isDemo: options.isDemo === true,
    store: writeServices?.store ?? null,
    keyRing: writeServices?.keyRing ?? null,
    configuredKeys: writeServices?.configuredKeys ?? null,
    keys,
    clusters: collector.readers,
    withdrawVoidApprovals: async () => writeServices?.intent.approvers.withdrawAllVoid(),
    bootstrapSecret: writeServices?.bootstrapSecret ?? null,
  });
  if (writeServices !== null && runStreams !== null) {
    const { intent, store } = writeServices;
    intent.previewSources = (key) => ({
      readSnapshot: (vmids) => readPredictionSnapshot(snapshotSource, key, [], ({ vmid }) => vmids.has(vmid)),
      readAddresses: async () => (await addressIndex.list(key, snapshotSource.waitMs)).guests,
    });
    registerGuidedChangeRoutes(registrar, intent);
    const actorOf: ActorOf = (request, cluster) => {
      requireIntactStore(request, writeServices.storeHealth);
      const identity = identityOf(request);
      const verifyKey = () => keys.verify(presentedKey(request.headers) ?? '', true);
      return toActor(identity, cluster, identity.owner?.find ?? verifyKey);
    };
    registerPeopleRoutes(registrar, writeServices, verifier);
    registerIntentRoutes(registrar, {
      intent,
      streams: runStreams,
      readSnapshot,
      pluginChanges: plugin?.changes,
      actorOf,
    });
    if (plugin != null) registerPageRoutes(registrar, { plugin, intent, actorOf });
    registerRunRoutes(registrar, { intent, streams: runStreams, actorOf });
    registerApprovalRoutes(registrar, { intent, pluginDeletions: plugin?.deletions, actorOf });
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
        clock,
      });
      const recovery = new RecoveryService(intent, store, sources);
      intent.duplicateBlocker = (cluster, step) => recovery.duplicateBlocker(cluster, step);
      registerRecoveryRoutes(registrar, recovery, { intent, actorOf });
    }
    registerSettingsRoutes(registrar, store.settings, intent.clusters);
    registerAuditRoutes(registrar, store.audit);
    if (alarms !== undefined && options.suppressions !== undefined) {
      const routeOptions = {
        store,
        publisher: options.suppressions,
        alarms,
        collector,
        backupServers,
        clock,
      };
      registerAcknowledgementRoutes(registrar, routeOptions);
      registerSilenceRoutes(registrar, routeOptions);
      registerIntentionallyOffRoutes(registrar, routeOptions);
    }
    registerConsoleRoutes(registrar, writeServices.consoles, new ConsoleSockets(app));
  }
  if (plugin != null)
    registerPluginRoutes(registrar, plugin, { clock, logger: plugin.log.capture(logger, 'netbox') });
  if (options.netbox != null)
    registerNetBoxRoutes(registrar, options.netbox, () => plugin?.stages.lastWriteAtMs ?? null);
  app.setNotFoundHandler((request, reply) => {
    const allowed = allowedMethods(request.url, registrar.registered);
    const error =
      allowed.length === 0
        ? notFound()
        : ReplyError.detail(405, 'Method Not Allowed', { allow: allowed.join(', ') });
    return sendError(error, request, reply, logger);
  });

  let closing: Promise<void> | null = null;
  const close = async (): Promise<void> => {
    revocations.dispose();
    verifier.dispose();
    forecastUpdates.dispose();
    views.dispose();
    addressIndex.dispose();
    backups.dispose();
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

function noCompiler(): never {
  throw new Error('Routes declare their schemas in the route table, not in Fastify.');
}

/** Makes Fastify pass bodies on as bytes. The registrar parses them with the route's schema. */
function useRawBodies(app: FastifyInstance): void {
  app.removeAllContentTypeParsers();
  app.addContentTypeParser('*', { parseAs: 'buffer' }, (_request, body, done) => done(null, body));
}

function sendError(
  error: Error | FastifyError | ReplyError,
  request: FastifyRequest,
  reply: FastifyReply,
  logger: Logger,
): FastifyReply {
  const replyError = error instanceof ReplyError ? error : toReplyError(error, request, logger);
  if (replyError.status === 401 && request.routeOptions?.config?.acceptsBearerToken === true)
    reply.header('www-authenticate', 'Bearer realm="proxbox"');
  return reply
    .code(replyError.status)
    .headers({ 'cache-control': 'no-store', 'x-content-type-options': 'nosniff', ...replyError.headers })
    .type('application/json; charset=utf-8')
    .send(JSON.stringify(replyError.body));
}

function isStoreUnusable(error: Error): boolean {
  return isStoreFailure(error) || error instanceof AuditUnavailableError;
}

/** Keeps the status of Fastify's own 4xx errors. Any unexpected error becomes a 500 that reveals no internal details. */
function toReplyError(error: Error | FastifyError, request: FastifyRequest, logger: Logger): ReplyError {
  const status = 'statusCode' in error ? error.statusCode : undefined;
  if (status !== undefined && status >= 400 && status < 500) {
    const texts: Readonly<Record<number, string>> = { 413: 'Request body too large', 414: 'URI too long' };
    return ReplyError.detail(status, texts[status] ?? 'Bad Request');
  }
  if (isStoreUnusable(error)) {
    logger.error('the store is not working', { error });
    // A change starts only after its caller has been verified.
    return storeFailure(request.identity === null || isReadOnly(request), isStoreUnreachable(error));
  }
  logger.error('a request failed unexpectedly', {
    method: request.method,
    route: request.routeOptions?.url ?? 'unknown',
    cause: error.message,
    stack: error.stack,
  });
  return ReplyError.application(500, 'Internal server error');
}

/** Returns the HTTP methods that the route table supports for a URL. */
function allowedMethods(url: string, routes: readonly AnyRoute[]): string[] {
  const segments = pathSegments(url.split('?', 1)[0] ?? '');
  const isMatch = (route: AnyRoute): boolean => {
    const expected = pathSegments(route.path);
    return (
      expected.length === segments.length &&
      expected.every((part, index) => part.startsWith('{') || part === segments[index])
    );
  };
  return routes
    .filter(isMatch)
    .flatMap(({ method, isPublic }) => (method === 'GET' && isPublic ? [method, 'HEAD'] : [method]));
}

function pathSegments(path: string): string[] {
  return path.replace(/\/$/, '').split('/');
}
