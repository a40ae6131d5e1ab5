import type { FastifyInstance } from 'fastify';
import type { RouteScope } from '../../../contract/http/routeDefinition.ts';
import type { Permission } from '../../../contract/intent/permissions.ts';
import { pluginPageRoutes } from '../../../contract/plugin/pluginPageRoutes.ts';
import type { KeyIdentity } from '../../identity/apiKeys.ts';
import type { OpenResponses } from '../stream/openResponses.ts';
import type { AccessCheck } from './accessCheck.ts';
import { requireAccess, requireRouteScope } from './clusterScope.ts';
import { type HostPolicy, rejectCrossSiteRequests } from './sameSite.ts';

declare module 'fastify' {
  interface FastifyContextConfig {
    /** True for routes that require no API key. */
    isPublic?: boolean;
    isReadOnly?: boolean;
    isFilePart?: boolean;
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

/** The paths that MCP clients try after a 401. A 404 shows them that the server offers no OAuth. */
const oauthDiscoveryPattern = /^\/(?:\.well-known\/|(?:register|authorize|token)(?:$|\?))/;

interface RequestGuardOptions {
  readonly access: AccessCheck;
  readonly responses: OpenResponses;
  readonly hostPolicy: () => HostPolicy;
  /** Returns the origin that may read the plugin's log without a key, or `null` if there is none. */
  readonly publicLogOrigin: () => string | null;
}

/** Checks the origin, the credential, the permission and the cluster scope of every request, before its body is read. */
export function guardRequests(
  app: FastifyInstance,
  { access, responses, hostPolicy, publicLogOrigin }: RequestGuardOptions,
): void {
  app.decorateRequest('identity', null);
  app.addHook('onRequest', async (request, reply) => {
    reply.header('cache-control', 'no-store');
    const logOrigin = publicLogOrigin();
    // The plugin's log page calls this route from the browser, and cannot send a key.
    if (
      logOrigin !== null &&
      request.headers.origin === logOrigin &&
      request.routeOptions.url === pluginPageRoutes.backendLogs.path
    ) {
      rejectCrossSiteRequests({ host: request.headers.host }, hostPolicy());
      reply.header('access-control-allow-origin', logOrigin);
      return;
    }
    rejectCrossSiteRequests(request.headers, hostPolicy());
    if (request.routeOptions.config.isPublic === true) return;
    // Other unknown paths require a key, so 401 takes precedence over 404.
    if (request.is404 && oauthDiscoveryPattern.test(request.url)) return;
    const identity = await access.check(request);
    responses.add(reply.raw, identity.id);
    const { permission, scope } = request.routeOptions.config;
    request.identity = permission == null ? identity : requireAccess(identity, permission);
    if (!request.is404) requireRouteScope(request.identity, scope);
  });
}
