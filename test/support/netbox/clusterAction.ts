import { pluginPath } from './netboxFields.ts';
import { NetBoxApiError, type Row } from './netboxRow.ts';
import type { NetBoxTables } from './netboxTables.ts';

const clustersPath = '/virtualization/clusters/';
const recordsPath = `${pluginPath}/proxmox-clusters/`;

/** Emulates the plugin's action `sync-cluster`, which creates or renames an endpoint's cluster and links its records. */
export function syncCluster(
  tables: NetBoxTables,
  endpointId: number,
  { name, mode, cluster_type: type }: Row,
): Row {
  const endpoint = tables.get(`${pluginPath}/endpoints/proxmox/`, endpointId);
  if (endpoint === undefined) throw new NetBoxApiError(404, null);
  if (mode !== 'cluster' && mode !== 'standalone')
    throw new NetBoxApiError(400, { mode: ['Not a valid choice.'] });
  const records = tables.all(recordsPath).filter((row) => row.endpoint === endpointId);
  const owned = endpoint.netbox_cluster ?? records.find((row) => row.netbox_cluster !== null)?.netbox_cluster;
  if (owned != null) tables.update(clustersPath, [{ id: owned, name, type }]);
  const id = owned ?? tables.put(clustersPath, { name, type });
  const recordId =
    records.find((row) => row.name === name)?.id ??
    tables.put(recordsPath, { endpoint: endpointId, name, mode });
  const statesPath = `${pluginPath}/sync-state/clusters/`;
  const stateId =
    tables.all(statesPath).find((row) => row.cluster === id)?.id ?? tables.put(statesPath, { cluster: id });
  endpoint.netbox_cluster = id;
  Object.assign(tables.get(recordsPath, recordId) ?? {}, { netbox_cluster: id });
  Object.assign(tables.get(statesPath, stateId) ?? {}, {
    proxmox_cluster: recordId,
    proxmox_cluster_name: name,
  });
  return { cluster: { id }, proxmox_cluster: recordId };
}
