import type { FastifyInstance } from 'fastify';
import { mcpRoutes } from '../../../contract/fleet/mcpRoutes.ts';
import { ReplyError } from '../replyError.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { handleMcpRequest } from './handleMcpRequest.ts';

/** Registers `/mcp`. The SDK is loaded with the first request, because most aggregators never need it. */
export function registerMcpRoutes(registrar: RouteRegistrar, app: FastifyInstance): void {
  registrar.route(mcpRoutes.message, (_input, request, reply) => handleMcpRequest(app, request, reply));
  for (const route of [mcpRoutes.stream, mcpRoutes.endSession])
    registrar.route(route, () => {
      throw ReplyError.detail(405, 'Method Not Allowed', { allow: 'POST' });
    });
}
