import * as z from 'zod';
import { metaRoutes } from '../http/metaRoutes.ts';
import { noParams, noQuery, route, segment } from '../http/routeDefinition.ts';
import { fleetSnapshotSchema } from '../model/fleet.ts';
import {
  fleetEventsExportQuerySchema,
  fleetEventsQuerySchema,
  fleetEventsSchema,
} from '../model/fleetEvent.ts';
import { historyExportQuerySchema, historyQuerySchema, historySchema } from '../model/history.ts';
import { maintenanceReadinessSchema, maintenanceRequestSchema } from '../model/maintenance.ts';
import { outageCheckSchema } from '../model/nodeOutage.ts';
import { placementExplanationSchema, placementRequestSchema } from '../model/placementExplanation.ts';
import { whatIfRequestSchema, whatIfSchema } from '../model/whatIf.ts';
import { proxboxApiRoutes } from '../wire/proxboxApiRoutes.ts';
import { detailRoutes } from './detailRoutes.ts';

/** The aggregator's read routes. */

export const routes = {
  ...metaRoutes,
  ...proxboxApiRoutes,
  fleet: route({
    method: 'GET',
    path: '/fleet',
    isPublic: false,
    isCostly: true,
    scope: 'filtered',
    summary: 'Returns a snapshot of the whole fleet',
    params: noParams,
    query: noQuery,
    reply: fleetSnapshotSchema,
  }),
  fleetStream: route({
    method: 'GET',
    path: '/fleet/stream',
    isPublic: false,
    scope: 'filtered',
    summary: 'Streams a snapshot, then deltas and heartbeats, as server-sent events',
    params: noParams,
    query: noQuery,
    mediaTypes: ['text/event-stream'],
    reply: z.unknown(),
  }),
  fleetRefresh: route({
    method: 'POST',
    path: '/fleet/refresh',
    isPublic: false,
    isReadOnly: true,
    scope: 'filtered',
    summary: 'Polls Proxmox now and returns when every cluster has responded or failed',
    params: noParams,
    query: z.strictObject({ cluster: segment.optional() }),
    reply: z.object({ refreshed: z.array(z.string()).catch([]) }),
  }),
  whatIf: route({
    method: 'POST',
    path: '/fleet/what-if',
    isPublic: false,
    isReadOnly: true,
    isCostly: true,
    scope: 'cluster',
    summary: 'Predicts the effect of node failures, without changing anything',
    params: noParams,
    query: noQuery,
    body: whatIfRequestSchema,
    reply: whatIfSchema,
  }),
  outageCheck: route({
    method: 'GET',
    path: '/fleet/clusters/{cluster}/nodes/{node}/outage-check',
    isPublic: false,
    scope: 'cluster',
    summary:
      'Checks against the live cluster whether powering off a node would break quorum, Ceph or a migration',
    params: z.strictObject({ cluster: segment, node: segment }),
    query: noQuery,
    reply: outageCheckSchema,
  }),
  maintenanceReadiness: route({
    method: 'POST',
    path: '/fleet/maintenance-readiness',
    isPublic: false,
    isReadOnly: true,
    isCostly: true,
    scope: 'cluster',
    summary: 'Predicts the effect of draining and powering off a node, without changing anything',
    params: noParams,
    query: noQuery,
    body: maintenanceRequestSchema,
    reply: maintenanceReadinessSchema,
  }),
  fleetEvents: route({
    method: 'GET',
    path: '/fleet/events',
    isPublic: false,
    scope: 'filtered',
    summary: 'Lists timeline events, newest first',
    params: noParams,
    query: fleetEventsQuerySchema,
    reply: fleetEventsSchema,
  }),
  fleetEventsExport: route({
    method: 'GET',
    path: '/fleet/events/export',
    isPublic: false,
    isCostly: true,
    scope: 'filtered',
    summary: 'Exports timeline events as JSON or CSV, newest first',
    params: noParams,
    query: fleetEventsExportQuerySchema,
    mediaTypes: ['application/json', 'text/csv'],
    reply: z.unknown(),
  }),
  history: route({
    method: 'GET',
    path: '/fleet/history',
    isPublic: false,
    isCostly: true,
    scope: 'filtered',
    summary: 'Lists events, tasks, changed guest settings and journal entries with their users, newest first',
    params: noParams,
    query: historyQuerySchema,
    reply: historySchema,
  }),
  historyExport: route({
    method: 'GET',
    path: '/fleet/history/export',
    isPublic: false,
    isCostly: true,
    scope: 'filtered',
    summary: 'Exports the history as JSON or CSV, newest first',
    params: noParams,
    query: historyExportQuerySchema,
    mediaTypes: ['application/json', 'text/csv'],
    reply: z.unknown(),
  }),
  explainPlacement: route({
    method: 'POST',
    path: '/fleet/placement',
    isPublic: false,
    isReadOnly: true,
    isCostly: true,
    scope: 'cluster',
    summary: 'Explains why an HA resource is on its node and whether it will move, without changing anything',
    params: noParams,
    query: noQuery,
    body: placementRequestSchema,
    reply: placementExplanationSchema,
  }),
  ...detailRoutes,
} as const;
