import * as z from 'zod';
import { noParams, noQuery, route, segment, vmid } from '../http/routeDefinition.ts';
import { clusterAddressesSchema } from '../model/clusterAddresses.ts';
import { failedTasksQuerySchema, failedTasksSchema, tasksQuerySchema } from '../model/failedTasks.ts';
import { guestAddressesSchema } from '../model/guests/guestAddresses.ts';
import { guestDetailSchema } from '../model/guests/guestDetail.ts';
import { guestBackupsSchema, guestFactsSchema } from '../model/guests/guestFacts.ts';
import { guestSearchQuerySchema, guestSearchSchema } from '../model/guests/guestSearch.ts';
import { guestSnapshotSchema } from '../model/guests/guestSnapshot.ts';
import { guestUsageSchema } from '../model/guests/guestUsage.ts';
import { loadTimeframes } from '../model/loadTimeframe.ts';
import { nodeDetailQuerySchema, nodeDetailSchema } from '../model/nodeDetail.ts';
import { nodeJournalQuerySchema, nodeJournalSchema } from '../model/nodeJournal.ts';
import { fleetBackupsSchema } from '../model/storage/backupCoverage.ts';
import { backupServersSchema } from '../model/storage/backupServer.ts';
import { dataLossSchema } from '../model/storage/dataLoss.ts';
import { storageDetailSchema, storageUsageSchema } from '../model/storage/storageDetail.ts';
import { fleetUpdatesQuerySchema, fleetUpdatesSchema } from '../model/updateStatus.ts';

/** The routes for data that the fleet records do not carry. */
export const detailRoutes = {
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
  nodeJournal: route({
    method: 'GET',
    path: '/fleet/clusters/{cluster}/nodes/{node}/journal',
    isPublic: false,
    isCostly: true,
    scope: 'cluster',
    summary: "Returns the lines of a node's system log before and after a moment",
    params: z.strictObject({ cluster: segment, node: segment }),
    query: nodeJournalQuerySchema,
    reply: nodeJournalSchema,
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
