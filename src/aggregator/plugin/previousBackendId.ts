import { isRecord } from '../../netbox/actual.ts';
import type { NetBoxClient } from '../netbox/netboxClient.ts';

/**
 * Returns the endpoint ID that a previous backend used for a cluster, or `null` if there was none. NetBox stores that
 * ID with the cluster's devices and does not accept a different one.
 */
export async function previousBackendId(client: NetBoxClient, clusterName: string): Promise<number | null> {
  const fields = 'id,proxmox_cluster_name,proxmox_endpoint_raw_id';
  const rows = await client.list('/plugins/proxbox/sync-state/devices/', [['fields', fields]]);
  const ids = rows.flatMap((row) =>
    isRecord(row) && row.proxmox_cluster_name === clusterName ? [Number(row.proxmox_endpoint_raw_id)] : [],
  );
  return ids.find((id) => Number.isInteger(id) && id > 0) ?? null;
}
