import * as z from 'zod';
import { noParams, noQuery, route } from '../http/routeDefinition.ts';

const endpoint = {
  path: '/mcp',
  isPublic: false,
  isReadOnly: true,
  acceptsBearerToken: true,
  scope: 'filtered',
  params: noParams,
  query: noQuery,
} as const;

/** The Streamable HTTP endpoint of the Model Context Protocol. */
export const mcpRoutes = {
  message: route({
    ...endpoint,
    method: 'POST',
    summary: 'Serves the read-only tools over the Model Context Protocol',
    statuses: [200, 202],
    mediaTypes: ['application/json', 'text/event-stream'],
    reply: z.looseObject({ jsonrpc: z.string() }),
  }),
  /** Clients try this with their bearer token. An undeclared route would count that as a wrong key. */
  stream: route({
    ...endpoint,
    method: 'GET',
    summary: 'Returns 405, because the server sends no MCP notifications',
    statuses: [405],
    reply: z.object({ detail: z.string() }),
  }),
  endSession: route({
    ...endpoint,
    method: 'DELETE',
    summary: 'Returns 405, because the server keeps no MCP sessions',
    statuses: [405],
    reply: z.object({ detail: z.string() }),
  }),
} as const;
