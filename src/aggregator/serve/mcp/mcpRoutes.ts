import { mcpRoutes } from '../../../contract/mcpRoutes.ts';
import { ReplyError } from '../replyError.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';

/** Registers `/mcp`. The SDK is loaded with the first request, because most aggregators never need it. */
export function registerMcpRoutes(registrar: RouteRegistrar): void {
  registrar.route(mcpRoutes.message, async (_input, request, reply) => {
    const { handleMcpRequest } = await import('./handleMcpRequest.ts');
    return handleMcpRequest(request, reply);
  });
  registrar.route(mcpRoutes.stream, () => {
    throw ReplyError.detail(405, 'Method Not Allowed', { allow: 'POST' });
  });
}
