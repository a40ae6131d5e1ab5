import { isIP } from 'node:net';
import { compareNatural } from '../../../base/text.ts';
import type { FleetError } from '../../../contract/model/fleetError.ts';
import type { ClusterResource, ClusterStatus, WireNode } from '../../../contract/wire/cluster.ts';
import type { PveList } from '../../../pve/clusterLists.ts';
import { isStandalone } from '../../../pve/clusterStatus.ts';
import type { RawRow } from '../../../pve/values.ts';
import type { ClusterReader } from '../../collect/collector.ts';
import { coerceBool, coerceInt, coerceNumber, coerceText, getAliasedField } from '../coercion.ts';
import { malformedEntriesText } from '../queryClusters.ts';

/** Maps Proxmox cluster, resource and node rows to the response format of proxbox-api. */

type ConfiguredCluster = Pick<ClusterReader, 'key' | 'addresses'>;

/** Sites and tenants belong to NetBox, so configured endpoints have none. */
const noSiteOrTenant = {
  site_id: null,
  site_slug: null,
  site_name: null,
  tenant_id: null,
  tenant_slug: null,
  tenant_name: null,
};

/**
 * Builds an item of `GET /proxmox/cluster/status`. More than one row, or a row that is not a node, means cluster
 * mode. Unlike in proxbox-api, a missing quorum flag stays `null` and is never inferred from the node count. A
 * standalone node counts as quorate, but an incomplete cluster status does not.
 */
export function toClusterStatus(
  name: string,
  { rows, parsed }: PveList<'status'>,
  reader: ConfiguredCluster,
): ClusterStatus {
  const clusterRow = rows.find((row) => row.type === 'cluster');
  const nodeRows = rows.filter((row) => row.type === 'node');
  const malformed = parsed.dropped;
  const isSingleNode = isStandalone(parsed.rows, malformed);
  return {
    id: coerceText(clusterRow?.id) ?? `cluster/${name}`,
    name: coerceText(clusterRow?.name) ?? name,
    type: coerceText(clusterRow?.type) ?? 'cluster',
    mode: isSingleNode ? 'standalone' : 'cluster',
    nodes: coerceInt(clusterRow?.nodes) ?? nodeRows.length,
    quorate: isSingleNode ? true : coerceBool(clusterRow?.quorate),
    version: coerceInt(clusterRow?.version) ?? 0,
    ...noSiteOrTenant,
    node_list: nodeRows
      .map((row) => ({
        id: coerceText(row.id),
        name: coerceText(row.name),
        type: coerceText(row.type),
        ip: coerceText(row.ip) ?? '',
        level: coerceText(row.level),
        local: coerceBool(row.local) ?? false,
        nodeid: coerceInt(row.nodeid) ?? 0,
        online: coerceBool(row.online) ?? false,
      }))
      .sort((a, b) => compareNatural(a.name ?? '', b.name ?? '')),
    error: malformed === 0 ? null : malformedEntriesText(malformed),
    ...endpointOf(reader),
  };
}

/** Builds the item for an unreadable cluster, with its name and error but no data. */
export function toClusterStatusError(
  name: string,
  error: FleetError,
  reader: ConfiguredCluster,
): ClusterStatus {
  return {
    id: null,
    name,
    type: 'cluster',
    /** proxbox-api calls a connection restricted if its credential may not read the cluster status. */
    mode: error.code === 'forbidden' ? 'restricted' : null,
    nodes: null,
    quorate: null,
    version: null,
    ...noSiteOrTenant,
    node_list: [],
    error: error.message,
    ...endpointOf(reader),
  };
}

/** Returns the endpoint fields of a cluster. They always describe its first address, whichever one responded. */
function endpointOf({ key, addresses }: ConfiguredCluster) {
  const [address] = addresses;
  const host = address?.host ?? null;
  const isAddress = host !== null && isIP(host) !== 0;
  return {
    endpoint_name: key,
    db_endpoint_id: address?.endpointId ?? null,
    endpoint_source: 'database',
    domain: isAddress ? null : host,
    ip_address: isAddress ? host : null,
    http_port: address?.port ?? null,
    node_device_name_template: null,
  };
}

/** The row types that each value of the `type` filter selects. */
export const resourceTypesByFilter = {
  vm: ['qemu', 'lxc', 'openvz'],
  storage: ['storage'],
  node: ['node'],
  sdn: ['sdn', 'network'],
} as const;

/**
 * Builds a row of `GET /proxmox/cluster/resources`. The documented keys are always present, and other keys pass
 * through.
 */
export function toClusterResource(row: RawRow): ClusterResource {
  return {
    ...row,
    ...('template' in row ? { template: coerceBool(row.template) } : {}),
    ...('shared' in row ? { shared: coerceBool(row.shared) } : {}),
    id: coerceText(row.id),
    type: coerceText(row.type),
    node: coerceText(row.node),
    name: coerceText(row.name),
    status: coerceText(row.status),
    hastate: coerceText(row.hastate),
    vmid: coerceInt(row.vmid),
    cpu: coerceNumber(row.cpu),
    maxcpu: coerceNumber(row.maxcpu),
    mem: coerceNumber(row.mem),
    maxmem: coerceNumber(row.maxmem),
    disk: coerceNumber(row.disk),
    maxdisk: coerceNumber(row.maxdisk),
    uptime: coerceNumber(row.uptime),
    pool: coerceText(row.pool),
    level: coerceText(row.level),
    storage: coerceText(row.storage),
    content: coerceText(row.content),
    plugintype: coerceText(row.plugintype),
    cgroup_mode: coerceInt(getAliasedField(row, 'cgroup_mode', 'cgroup-mode')),
  };
}

/** Builds the resource rows of one cluster, without duplicate IDs. */
export function toClusterResources(rows: readonly RawRow[]): ClusterResource[] {
  const seen = new Set<string>();
  return rows.map(toClusterResource).filter((row) => {
    if (row.id === null) return true;
    if (seen.has(row.id)) return false;
    seen.add(row.id);
    return true;
  });
}

/** Builds the error row for a cluster whose resources could not be read. */
export function toClusterResourceError(message: string): ClusterResource {
  return { ...toClusterResource({}), status: `error: ${message}`, error: message };
}

/** Builds a row of `GET /proxmox/nodes/`. Unlike in proxbox-api, offline nodes are included, without metrics. */
export function toWireNode(row: RawRow): WireNode {
  return {
    node: coerceText(row.node),
    status: coerceText(row.status),
    cpu: coerceNumber(row.cpu),
    level: coerceText(row.level),
    maxcpu: coerceNumber(row.maxcpu),
    maxmem: coerceNumber(row.maxmem),
    mem: coerceNumber(row.mem),
    ssl_fingerprint: coerceText(row.ssl_fingerprint),
    uptime: coerceNumber(row.uptime),
    disk: coerceNumber(row.disk),
    maxdisk: coerceNumber(row.maxdisk),
  };
}

/** Builds the node rows in natural order (pve2 before pve10). Proxmox's own order varies. */
export function toWireNodes(rows: readonly RawRow[]): WireNode[] {
  return rows.map(toWireNode).sort((a, b) => compareNatural(a.node ?? '', b.node ?? ''));
}

/** Builds the error row for a cluster whose nodes could not be read. */
export function toWireNodeError(message: string): WireNode {
  return { ...toWireNode({}), status: `error: ${message}` };
}
