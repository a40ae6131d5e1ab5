import fastifyCookie from '@fastify/cookie';
import Fastify, { type FastifyError, type FastifyInstance } from 'fastify';
import type { Logger } from '../../base/logger.ts';
import type { ServerCertificate } from '../identity/serverCertificate.ts';
import type { StoreHealth } from '../store/storeHealth.ts';
import { useSecurityHeaders } from './access/securityHeaders.ts';
import { isStoreUnusable, sendError } from './errorReplies.ts';

/** Creates a Fastify instance with the aggregator's limits, security headers and error responses. It has no routes yet. */
export function createHttpServer(
  tls: ServerCertificate | null,
  storeHealth: StoreHealth | null,
  logger: Logger,
  logsUnknownRoutes: boolean,
): FastifyInstance {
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
  useRawBodies(app);
  useSecurityHeaders(app, tls !== null);
  void app.register(fastifyCookie);

  app.addHook('onResponse', async (request, reply) => {
    if (request.is404 && !logsUnknownRoutes) return;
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
  return app;
}

function noCompiler(): never {
  throw new Error('Routes declare their schemas in the route table, not in Fastify.');
}

/** Makes Fastify pass bodies on as bytes. The registrar parses them with the route's schema. */
function useRawBodies(app: FastifyInstance): void {
  app.removeAllContentTypeParsers();
  app.addContentTypeParser('*', { parseAs: 'buffer' }, (_request, body, done) => done(null, body));
}
