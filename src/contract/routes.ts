import * as z from 'zod';
import { lazyStrictObject } from './lazyObject.ts';
import { lenientRows, openEnum } from './lenient.ts';
import { clusterAddressesSchema } from './model/clusterAddresses.ts';
import { failedTasksQuerySchema, failedTasksSchema, tasksQuerySchema } from './model/failedTasks.ts';
import { fleetSnapshotSchema } from './model/fleet.ts';
import {
  fleetEventsExportQuerySchema,
  fleetEventsQuerySchema,
  fleetEventsSchema,
} from './model/fleetEvent.ts';
import { guestAddressesSchema } from './model/guests/guestAddresses.ts';
import { guestDetailSchema } from './model/guests/guestDetail.ts';
import { guestBackupsSchema, guestFactsSchema } from './model/guests/guestFacts.ts';
import { guestSearchQuerySchema, guestSearchSchema } from './model/guests/guestSearch.ts';
import { guestSnapshotSchema } from './model/guests/guestSnapshot.ts';
import { guestUsageSchema } from './model/guests/guestUsage.ts';
import { historyExportQuerySchema, historyQuerySchema, historySchema } from './model/history.ts';
import { loadTimeframes } from './model/loadTimeframe.ts';
import { maintenanceReadinessSchema, maintenanceRequestSchema } from './model/maintenance.ts';
import { nodeDetailQuerySchema, nodeDetailSchema } from './model/nodeDetail.ts';
import { outageCheckSchema } from './model/nodeOutage.ts';
import { placementExplanationSchema, placementRequestSchema } from './model/placementExplanation.ts';
import { fleetBackupsSchema } from './model/storage/backupCoverage.ts';
import { backupServersSchema } from './model/storage/backupServer.ts';
import { dataLossSchema } from './model/storage/dataLoss.ts';
import { storageDetailSchema, storageUsageSchema } from './model/storage/storageDetail.ts';
import { fleetUpdatesQuerySchema, fleetUpdatesSchema } from './model/updateStatus.ts';
import { whatIfRequestSchema, whatIfSchema } from './model/whatIf.ts';
import { noParams, noQuery, route, segment, vmid } from './routeDefinition.ts';
import { clusterResourcesSchema, clusterStatusSchema, wireNodesSchema } from './wire/cluster.ts';
import {
  haStatusItemSchema,
  haSummarySchema,
  haWireGroupSchema,
  haWireResourceSchema,
  haWireRuleSchema,
} from './wire/ha.ts';

/** The aggregator's read routes. */

/** Comma-separated endpoint IDs: at most 255 characters and 100 items. Empty means no filter. */
const endpointIds = z.string().max(255).optional();

/**
 * The endpoint selectors of proxbox-api. As there, `port` is accepted and ignored. The server also returns 400 for a
 * malformed ID list and for selectors that match nothing.
 */
export const selectorQuery = lazyStrictObject(() => ({
  source: z.string().optional(),
  proxmox_endpoint_ids: endpointIds,
  endpoint_ids: endpointIds,
  name: z.string().max(255).optional(),
  domain: z.string().max(255).optional(),
  ip_address: z.string().max(45).optional(),
  port: z.coerce.number().int().min(1).max(65535).optional(),
}));
export type SelectorQuery = z.infer<typeof selectorQuery>;

/** For proxbox-api routes, which accept any integer. An invalid VMID is simply not found. */
const anyVmid = z.coerce.number().int();

const storeStates = ['ok', 'unwritable', 'unreachable', 'damaged', 'none'] as const;
/** The store's state in `GET /health`. A read-only aggregator reports `none`. */
export type StoreState = (typeof storeStates)[number];

export const routes = {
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
  haStatus: route({
    method: 'GET',
    path: '/proxmox/cluster/ha/status',
    isPublic: false,
    scope: 'filtered',
    summary: 'Lists the HA status rows of all clusters',
    params: noParams,
    query: selectorQuery,
    reply: lenientRows(haStatusItemSchema),
  }),
  haResources: route({
    method: 'GET',
    path: '/proxmox/cluster/ha/resources',
    isPublic: false,
    scope: 'filtered',
    summary: 'Lists the configured HA resources with their runtime state',
    params: noParams,
    query: selectorQuery,
    reply: lenientRows(haWireResourceSchema),
  }),
  haResourceByVm: route({
    method: 'GET',
    path: '/proxmox/cluster/ha/resources/by-vm/{vmid}',
    isPublic: false,
    scope: 'filtered',
    summary: 'Returns the HA resource of a guest, or null if it is not managed by HA',
    params: z.strictObject({ vmid: anyVmid }),
    query: selectorQuery,
    reply: haWireResourceSchema.nullable(),
  }),
  haGroups: route({
    method: 'GET',
    path: '/proxmox/cluster/ha/groups',
    isPublic: false,
    scope: 'filtered',
    summary: 'Lists the HA groups of all clusters',
    params: noParams,
    query: selectorQuery,
    reply: lenientRows(haWireGroupSchema),
  }),
  haGroup: route({
    method: 'GET',
    path: '/proxmox/cluster/ha/groups/{group}',
    isPublic: false,
    scope: 'filtered',
    summary: 'Returns an HA group, or null if no cluster has it',
    params: z.strictObject({ group: segment }),
    query: selectorQuery,
    reply: haWireGroupSchema.nullable(),
  }),
  haRules: route({
    method: 'GET',
    path: '/proxmox/cluster/ha/rules',
    isPublic: false,
    scope: 'filtered',
    summary: 'Lists the HA rules of all clusters',
    params: noParams,
    query: selectorQuery,
    reply: lenientRows(haWireRuleSchema),
  }),
  haSummary: route({
    method: 'GET',
    path: '/proxmox/cluster/ha/summary',
    isPublic: false,
    scope: 'filtered',
    summary: 'Returns the HA status, groups, resources and rules in one response',
    params: noParams,
    query: selectorQuery,
    reply: haSummarySchema,
  }),
  clusterStatus: route({
    method: 'GET',
    path: '/proxmox/cluster/status',
    isPublic: false,
    scope: 'filtered',
    summary: 'Returns the mode, quorum and nodes of all clusters',
    params: noParams,
    query: selectorQuery,
    reply: lenientRows(clusterStatusSchema),
  }),
  clusterResources: route({
    method: 'GET',
    path: '/proxmox/cluster/resources',
    isPublic: false,
    scope: 'filtered',
    summary: 'Lists the guests, nodes and storages of all clusters',
    params: noParams,
    query: selectorQuery.extend({ type: z.enum(['vm', 'storage', 'node', 'sdn']).optional() }),
    reply: clusterResourcesSchema,
  }),
  nodes: route({
    method: 'GET',
    path: '/proxmox/nodes/',
    isPublic: false,
    scope: 'filtered',
    summary: 'Lists the nodes of all clusters with their load',
    params: noParams,
    query: selectorQuery,
    reply: wireNodesSchema,
  }),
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
  guestDetail: route({
    method: 'GET',
    path: '/fleet/clusters/{cluster}/guests/{vmid}',
    isPublic: false,
    scope: 'cluster',
    summary: "Returns a guest's HA state, configuration, run state, tasks and load history",
    params: z.strictObject({ cluster: segment, vmid }),
    query: z.strictObject({ timeframe: z.enum(loadTimeframes).optional() }),
    reply: guestDetailSchema,
  }),
  guestFacts: route({
    method: 'GET',
    path: '/fleet/clusters/{cluster}/guests/{vmid}/facts',
    isPublic: false,
    scope: 'cluster',
    summary: "Returns a guest's addresses, guest agent state and replication jobs",
    params: z.strictObject({ cluster: segment, vmid }),
    query: noQuery,
    reply: guestFactsSchema,
  }),
  guestBackups: route({
    method: 'GET',
    path: '/fleet/clusters/{cluster}/guests/{vmid}/backups',
    isPublic: false,
    scope: 'cluster',
    summary: "Lists a guest's latest backups on all storages",
    params: z.strictObject({ cluster: segment, vmid }),
    query: noQuery,
    reply: guestBackupsSchema,
  }),
  guestSnapshot: route({
    method: 'GET',
    path: '/fleet/clusters/{cluster}/guests/{vmid}/snapshots/{snapshot}',
    isPublic: false,
    scope: 'cluster',
    summary: 'Returns the guest configuration stored in a snapshot',
    params: z.strictObject({ cluster: segment, vmid, snapshot: segment }),
    query: noQuery,
    reply: guestSnapshotSchema,
  }),
  nodeDetail: route({
    method: 'GET',
    path: '/fleet/clusters/{cluster}/nodes/{node}',
    isPublic: false,
    scope: 'cluster',
    summary: "Returns a node's status, load history, disks, network, services, packages or system log",
    params: z.strictObject({ cluster: segment, node: segment }),
    query: nodeDetailQuerySchema,
    reply: nodeDetailSchema,
  }),
  storageDetail: route({
    method: 'GET',
    path: '/fleet/clusters/{cluster}/storages/{storage}',
    isPublic: false,
    isCostly: true,
    scope: 'cluster',
    summary: "Returns a storage's usage, thin pool, usage history and the guests with disks on it",
    params: z.strictObject({ cluster: segment, storage: segment }),
    query: z.strictObject({ node: segment.optional(), timeframe: z.enum(loadTimeframes).optional() }),
    reply: storageDetailSchema,
  }),
  storageUsage: route({
    method: 'GET',
    path: '/fleet/clusters/{cluster}/storages/{storage}/usage',
    isPublic: false,
    isCostly: true,
    scope: 'cluster',
    summary: 'Lists what uses the space of a storage',
    params: z.strictObject({ cluster: segment, storage: segment }),
    query: z.strictObject({ node: segment.optional().describe('The node of a local storage.') }),
    reply: storageUsageSchema,
  }),
  guestSearch: route({
    method: 'GET',
    path: '/fleet/guests',
    isPublic: false,
    scope: 'filtered',
    summary: 'Searches guests by IP or MAC address, indexing them on demand',
    params: noParams,
    query: guestSearchQuerySchema,
    reply: guestSearchSchema,
  }),
  guestAddresses: route({
    method: 'GET',
    path: '/fleet/clusters/{cluster}/guest-addresses',
    isPublic: false,
    scope: 'cluster',
    summary: "Lists the IP and MAC addresses of a cluster's guests, indexing them on demand",
    params: z.strictObject({ cluster: segment }),
    query: noQuery,
    reply: guestAddressesSchema,
  }),
  guestUsage: route({
    method: 'GET',
    path: '/fleet/clusters/{cluster}/guest-usage',
    isPublic: false,
    isCostly: true,
    scope: 'cluster',
    summary: "Reads the uptime and disk usage of a cluster's guests",
    params: z.strictObject({ cluster: segment }),
    query: noQuery,
    reply: guestUsageSchema,
  }),
  fleetBackups: route({
    method: 'GET',
    path: '/fleet/backups',
    isPublic: false,
    isCostly: true,
    scope: 'filtered',
    summary: "Lists each guest's backup jobs, last backups, excluded disks and snapshots",
    params: noParams,
    query: z.strictObject({
      cluster: z.string().min(1).max(63).optional(),
      vmid: vmid.optional(),
      order: z
        .enum(['vmid', 'problems'])
        .optional()
        .describe('By cluster and VMID (default), or with the worst backup state first.'),
      limit: z.coerce
        .number()
        .int()
        .min(1)
        .optional()
        .describe('The maximum number of guests. Default: all.'),
      offset: z.coerce.number().int().min(0).optional().describe('The number of guests to skip.'),
      utcOffsetMinutes: z.coerce
        .number()
        .int()
        .min(-840)
        .max(840)
        .optional()
        .describe("The time zone of `days`. Default: the server's."),
    }),
    reply: fleetBackupsSchema,
  }),
  backupServers: route({
    method: 'GET',
    path: '/fleet/backup-servers',
    isPublic: false,
    scope: 'filtered',
    summary: 'Lists the backup servers with their datastores and jobs',
    params: noParams,
    query: noQuery,
    reply: backupServersSchema,
  }),
  dataLoss: route({
    method: 'GET',
    path: '/fleet/clusters/{cluster}/data-loss',
    isPublic: false,
    isCostly: true,
    scope: 'cluster',
    summary: 'Predicts which guests can be restored after the loss of a cluster, a node or a storage',
    params: z.strictObject({ cluster: segment }),
    query: z.strictObject({
      storage: segment
        .optional()
        .describe('The storage that is lost, with the pool or server below it. Default: all storages.'),
      node: segment
        .optional()
        .describe('The lost node, or the node that loses a local storage. Default: all nodes.'),
    }),
    reply: dataLossSchema,
  }),
  backupServerLoss: route({
    method: 'GET',
    path: '/fleet/backup-servers/{server}/data-loss',
    isPublic: false,
    isCostly: true,
    scope: 'filtered',
    summary: 'Predicts which guests still have a backup after the loss of a backup server',
    params: z.strictObject({ server: segment }),
    query: noQuery,
    reply: dataLossSchema,
  }),
  fleetUpdates: route({
    method: 'GET',
    path: '/fleet/updates',
    isPublic: false,
    isCostly: true,
    scope: 'filtered',
    summary: "Lists each node's versions and pending updates, and whether it needs a reboot",
    params: noParams,
    query: fleetUpdatesQuerySchema,
    reply: fleetUpdatesSchema,
  }),
  failedTasks: route({
    method: 'GET',
    path: '/fleet/failed-tasks',
    isPublic: false,
    isCostly: true,
    scope: 'filtered',
    summary: "Lists the tasks in the nodes' history that failed or had warnings",
    params: noParams,
    query: failedTasksQuerySchema,
    reply: failedTasksSchema,
  }),
  tasks: route({
    method: 'GET',
    path: '/fleet/tasks',
    isPublic: false,
    isCostly: true,
    scope: 'cluster',
    summary: 'Lists the running and recent tasks of a cluster or node, and who started them',
    params: noParams,
    query: tasksQuerySchema,
    reply: failedTasksSchema,
  }),
  clusterAddresses: route({
    method: 'GET',
    path: '/fleet/clusters/{cluster}/addresses',
    isPublic: false,
    scope: 'cluster',
    summary: "Returns the addresses and certificates of a cluster's nodes, and the cluster CA",
    params: z.strictObject({ cluster: segment }),
    query: noQuery,
    reply: clusterAddressesSchema,
  }),
} as const;
