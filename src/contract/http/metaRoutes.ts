import * as z from 'zod';
import { openEnum } from '../schemas/lenient.ts';
import { noParams, noQuery, route } from './routeDefinition.ts';

const storeStates = ['ok', 'unwritable', 'unreachable', 'damaged', 'absent', 'none'] as const;

/** The store's state in `GET /health`. A read-only aggregator reports `none`. */
export type StoreState = (typeof storeStates)[number];

/** The routes about the aggregator itself. */
export const metaRoutes = {
  root: route({
    method: 'GET',
    path: '/',
    isPublic: true,
    scope: 'none',
    summary: 'Identifies the server, and redirects a browser to the console',
    params: noParams,
    query: noQuery,
    reply: z.object({
      message: z.string(),
      // Also here, because an older server counts a request for /auth/methods toward its lockout.
      signIn: z
        .object({ name: z.string(), url: z.url({ protocol: /^https?$/ }) })
        .optional()
        .catch(undefined)
        .describe('The identity provider, and the address at which single sign-on starts.'),
    }),
  }),
  health: route({
    method: 'GET',
    path: '/health',
    isPublic: true,
    scope: 'none',
    summary: 'Reports whether the server is up and its store accepts writes (always 200)',
    params: noParams,
    query: noQuery,
    reply: z.object({
      status: z.string().describe('`ready`, or `degraded` while the store cannot be written.'),
      init_ok: z.boolean().catch(false),
      store: openEnum(storeStates),
    }),
  }),
  ready: route({
    method: 'GET',
    path: '/ready',
    isPublic: true,
    scope: 'none',
    summary: 'Returns 200 if the store accepts writes or none is configured, and otherwise 503',
    params: noParams,
    query: noQuery,
    statuses: [200, 503],
    reply: z.object({ ready: z.boolean().catch(false), store: openEnum(storeStates) }),
  }),
  openapi: route({
    method: 'GET',
    path: '/openapi.json',
    isPublic: false,
    scope: 'none',
    summary: 'Returns the OpenAPI 3.1 document',
    params: noParams,
    query: noQuery,
    reply: z.looseObject({
      info: z.looseObject({ version: z.string() }),
      paths: z.record(z.string(), z.unknown()),
    }),
  }),
  version: route({
    method: 'GET',
    path: '/version',
    isPublic: false,
    scope: 'none',
    summary: 'Returns the server version',
    params: noParams,
    query: noQuery,
    reply: z.object({ version: z.string() }),
  }),
} as const;
