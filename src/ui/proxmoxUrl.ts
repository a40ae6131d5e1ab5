import type { FleetModel } from '../domain/fleet/fleetModel.ts';

/** Returns the URL of an object in the Proxmox web interface, or `null` if its cluster has no known endpoint. */
export function proxmoxUrl(model: FleetModel, id: string): string | null {
  const clusterId = model.clusterIdOf(id);
  const endpoints = clusterId === undefined ? [] : (model.cluster(clusterId)?.endpoints ?? []);
  const endpoint = endpoints.find((candidate) => candidate.state === 'responding') ?? endpoints[0];
  return endpoint === undefined ? null : `${endpoint.url}/${urlFragment(model, id)}`;
}

/** Whether an object can be opened in the Proxmox web interface. Simulated clusters do not have one. */
export function hasWebInterface(model: FleetModel, id: string): boolean {
  const entry = model.entryOf(id);
  return entry !== undefined && entry.connection.kind !== 'demo';
}

/** Returns the URL fragment that selects an object in the web interface. */
function urlFragment(model: FleetModel, id: string): string {
  const guest = model.guest(id) ?? model.guestOf(id);
  if (guest !== undefined) return `#v1:0:=${guest.kind === 'lxc' ? 'lxc' : 'qemu'}/${guest.vmid}`;
  const node = model.node(id);
  return node === undefined ? '' : `#v1:0:=node/${node.name}`;
}
