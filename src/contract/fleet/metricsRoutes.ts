import * as z from 'zod';
import { noParams, noQuery, route } from '../http/routeDefinition.ts';

/** The route that Prometheus scrapes. */
export const metricsRoutes = {
  metrics: route({
    method: 'GET',
    path: '/metrics',
    isPublic: false,
    acceptsBearerToken: true,
    scope: 'filtered',
    summary: 'Returns the health of the fleet and the aggregator in the Prometheus text format',
    params: noParams,
    query: noQuery,
    mediaTypes: ['text/plain'],
    reply: z.string(),
  }),
} as const;
