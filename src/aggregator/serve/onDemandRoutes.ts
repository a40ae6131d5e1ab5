import type { FastifyInstance } from 'fastify';

/**
 * Passes the requests that match no route of `app` to a second server, which `load` creates on first use. Fastify
 * accepts no routes once it has started. Call this before adding other hooks, because the second server has its own.
 */
export function forwardUnknownRoutes(
  app: FastifyInstance,
  load: () => Promise<FastifyInstance>,
  isUnserved: (url: string) => boolean,
): void {
  app.addHook('onRequest', async (request, reply) => {
    if (!request.is404 || isUnserved(request.url)) return;
    const second = await load();
    reply.hijack();
    second.routing(request.raw, reply.raw);
  });
}
