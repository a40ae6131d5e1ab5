import * as z from 'zod';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientFlag, lenientNumber, lenientRows, lenientText } from '../schemas/lenient.ts';

/** The cluster, resource and node rows of the routes that are compatible with proxbox-api. */

/** A node in a {@link clusterStatusSchema} row. */
export const clusterStatusNodeSchema = lazyObject(() => ({
  id: lenientText,
  name: lenientText,
  type: lenientText,
  ip: lenientText,
  level: lenientText,
  local: lenientFlag,
  nodeid: lenientNumber,
  online: lenientFlag,
}));

/**
 * A row of `GET /proxmox/cluster/status`, one per cluster. Unlike in proxbox-api, `quorate` is `null` if Proxmox did
 * not report it. A standalone node is quorate. A failed cluster has a row with the additional field `error` and no
 * other data.
 */
export const clusterStatusSchema = lazyObject(() => ({
  id: lenientText,
  name: lenientText,
  type: lenientText,
  /** `cluster`, `standalone`, `restricted`. */
  mode: lenientText,
  nodes: lenientNumber,
  quorate: lenientFlag,
  version: lenientNumber,
  site_id: lenientNumber,
  site_slug: lenientText,
  site_name: lenientText,
  tenant_id: lenientNumber,
  tenant_slug: lenientText,
  tenant_name: lenientText,
  node_list: lenientRows(clusterStatusNodeSchema),
  error: lenientText,
  /** The cluster's name in the configuration. This and the following fields exist since proxbox-api 0.0.30. */
  endpoint_name: lenientText,
  /** The ID to use in the `endpoint_ids` selector. */
  db_endpoint_id: lenientNumber,
  endpoint_source: lenientText,
  /** The host if it is a name. An address goes in `ip_address`. */
  domain: lenientText,
  ip_address: lenientText,
  http_port: lenientNumber,
  /** The template for the device names of nodes, which only NetBox knows. */
  node_device_name_template: lenientText,
}));
export type ClusterStatus = z.infer<typeof clusterStatusSchema>;

/** Row inside `GET /proxmox/cluster/resources`; Proxmox's other keys pass through. */
export const clusterResourceSchema = z.looseObject({
  id: lenientText,
  type: lenientText,
  node: lenientText,
  name: lenientText,
  status: lenientText,
  hastate: lenientText,
  vmid: lenientNumber,
  cpu: lenientNumber,
  maxcpu: lenientNumber,
  mem: lenientNumber,
  maxmem: lenientNumber,
  disk: lenientNumber,
  maxdisk: lenientNumber,
  uptime: lenientNumber,
  pool: lenientText,
  level: lenientText,
  storage: lenientText,
  content: lenientText,
  plugintype: lenientText,
  cgroup_mode: lenientNumber,
});
export type ClusterResource = z.infer<typeof clusterResourceSchema>;

/** Body of `GET /proxmox/cluster/resources`: one single-key map per cluster. */
export const clusterResourcesSchema = lenientRows(z.record(z.string(), lenientRows(clusterResourceSchema)));

/** A node in `GET /proxmox/nodes/`. Unlike in proxbox-api, every node is reported, not only the first. */
export const wireNodeSchema = lazyObject(() => ({
  node: lenientText,
  status: lenientText,
  cpu: lenientNumber,
  level: lenientText,
  maxcpu: lenientNumber,
  maxmem: lenientNumber,
  mem: lenientNumber,
  ssl_fingerprint: lenientText,
  /** `uptime`, `disk` and `maxdisk` are not in proxbox-api. */
  uptime: lenientNumber,
  disk: lenientNumber,
  maxdisk: lenientNumber,
}));
export type WireNode = z.infer<typeof wireNodeSchema>;

/** Body of `GET /proxmox/nodes/`: one single-key map per node, keyed by the cluster's name. */
export const wireNodesSchema = lenientRows(z.record(z.string(), wireNodeSchema));
