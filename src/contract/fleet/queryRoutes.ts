import * as z from 'zod';
import { noParams, route, segment } from '../http/routeDefinition.ts';
import {
  clusterSummarySchema,
  guestQuerySchema,
  nodeStatesSchema,
  nodeStopCheckSchema,
  storageStatesSchema,
} from '../model/fleetQueries.ts';

const cluster = segment.optional().describe('Only the cluster with this key.');

/** Routes that return the effective state, which the pages show, instead of the status that Proxmox reports. */
export const queryRoutes = {
  guestStates: route({
    method: 'GET',
    path: '/fleet/guest-states',
    isPublic: false,
    isCostly: true,
    scope: 'filtered',
    summary: 'Lists the guests that match a search, with their effective state and its cause',
    params: noParams,
    query: z.strictObject({
      cluster,
      q: z
        .string()
        .max(400)
        .optional()
        .describe('A query in the syntax of the search, such as `is:down tag:web` or an IP or MAC address.'),
      addresses: z.enum(['true', 'false']).optional().describe('Adds the IP addresses of each guest.'),
      usage: z.enum(['true', 'false']).optional().describe('Adds the CPU and memory use of each guest.'),
      order: z
        .enum(['vmid', 'problems'])
        .optional()
        .describe('By cluster and VMID (default), or worst state first.'),
      limit: z.coerce.number().int().min(1).max(10_000).optional().describe('Default: 1,000.'),
      offset: z.coerce.number().int().min(0).optional().describe('The number of matches to skip.'),
    }),
    reply: guestQuerySchema,
  }),
  nodeStates: route({
    method: 'GET',
    path: '/fleet/node-states',
    isPublic: false,
    scope: 'filtered',
    summary: 'Lists the nodes with their state and usage',
    params: noParams,
    query: z.strictObject({ cluster }),
    reply: nodeStatesSchema,
  }),
  storageStates: route({
    method: 'GET',
    path: '/fleet/storage-states',
    isPublic: false,
    scope: 'filtered',
    summary: 'Lists the storages with their state and usage',
    params: noParams,
    query: z.strictObject({ cluster }),
    reply: storageStatesSchema,
  }),
  okToStop: route({
    method: 'GET',
    path: '/fleet/clusters/{cluster}/nodes/{node}/ok-to-stop',
    isPublic: false,
    isCostly: true,
    scope: 'cluster',
    summary: 'Checks whether a node can be rebooted or powered off now',
    params: z.strictObject({ cluster: segment, node: segment }),
    query: z.strictObject({
      ignoreGuests: z
        .enum(['true', 'false'])
        .optional()
        .describe('Accepts that running guests go down if they could start again, such as before a drain.'),
    }),
    reply: nodeStopCheckSchema,
  }),
  summary: route({
    method: 'GET',
    path: '/fleet/summary',
    isPublic: false,
    scope: 'filtered',
    summary: 'Summarizes each cluster: guests by effective state, offline nodes and the worst problem',
    params: noParams,
    query: z.strictObject({ cluster }),
    reply: z.object({
      clusters: z.array(clusterSummarySchema).describe('One summary for each visible cluster.'),
      unwatchedClusters: z
        .array(z.string())
        .optional()
        .describe(
          'The visible clusters of the store that this aggregator does not watch. Absent if there are none, if the store does not respond, and with `cluster`.',
        ),
    }),
  }),
} as const;
