import type { Proxmox } from './proxmox.ts';

/** Reads the state of the cluster under test directly from Proxmox. */

export type GuestKind = 'qemu' | 'lxc';

export interface ListedGuest {
  readonly vmid: number;
  readonly type: GuestKind;
  readonly node: string;
}

export interface NodeStatus {
  readonly name: string;
  readonly online: number;
  /** 1 for the node that answered. */
  readonly local: number;
}

/** A resource as the HA manager tracks it. */
export interface HaService {
  readonly state: string;
  readonly node: string;
}

/** Lists all guests. Only ID, type and node are current in this list; its other fields lag by up to 10 seconds. */
export function listGuests(pve: Proxmox): Promise<ListedGuest[]> {
  return pve.get('/cluster/resources', { type: 'vm' });
}

export function guestPath({ node, type, vmid }: ListedGuest): string {
  return `/nodes/${node}/${type}/${vmid}`;
}

export async function listNodes(pve: Proxmox): Promise<NodeStatus[]> {
  const rows = await pve.get<(NodeStatus & { type: string })[]>('/cluster/status');
  return rows.filter(({ type }) => type === 'node').sort((a, b) => a.name.localeCompare(b.name));
}

export async function onlineNodes(pve: Proxmox): Promise<string[]> {
  return (await listNodes(pve)).filter(({ online }) => online === 1).map(({ name }) => name);
}

/** Returns the VMIDs of the guests that are running on a node. */
export async function runningGuests(pve: Proxmox, node: string): Promise<number[]> {
  const lists = ['qemu', 'lxc'].map((kind) =>
    pve.get<{ vmid: number | string; status: string }[]>(`/nodes/${node}/${kind}`),
  );
  return (await Promise.all(lists))
    .flat()
    .filter(({ status }) => status !== 'stopped')
    .map(({ vmid }) => Number(vmid));
}

/** Returns the HA manager's resources by their ID, such as `vm:100`. */
export async function haServices(pve: Proxmox): Promise<Partial<Record<string, HaService>>> {
  const status = await pve.get<{ manager_status?: { service_status?: Record<string, HaService> } }>(
    '/cluster/ha/status/manager_status',
  );
  return status.manager_status?.service_status ?? {};
}

/** Whether the local resource manager of a node has acquired its lock, which it does for its first HA resource. */
export async function isLrmActive(pve: Proxmox, node: string): Promise<boolean> {
  const rows = await pve.get<{ id: string; status?: string }[]>('/cluster/ha/status/current');
  return rows.some(({ id, status }) => id === `lrm:${node}` && status?.includes('(active') === true);
}

/** Returns `armed`, `standby`, `disarming` or `disarmed`; `undefined` on versions that cannot disarm HA. */
export async function haArmedState(pve: Proxmox): Promise<string | undefined> {
  const rows = await pve.get<{ type: string; 'armed-state'?: string }[]>('/cluster/ha/status/current');
  return rows.find(({ type }) => type === 'fencing')?.['armed-state'];
}

/** Lists the backups on a storage, as one node sees it. */
export function listBackups(
  pve: Proxmox,
  node: string,
  storage: string,
): Promise<{ volid: string; vmid?: number; protected?: number }[]> {
  return pve.get(`/nodes/${node}/storage/${storage}/content`, { content: 'backup' });
}

export async function listBridges(pve: Proxmox, node: string): Promise<string[]> {
  const rows = await pve.get<{ iface: string }[]>(`/nodes/${node}/network`, { type: 'any_bridge' });
  return rows.map(({ iface }) => iface);
}

export interface CephStatus {
  readonly osdmap: { readonly num_osds: number; readonly num_up_osds: number };
  readonly pgmap: { readonly pgs_by_state: readonly { readonly state_name: string }[] };
  readonly health: { readonly checks: object };
}

/** Returns whether a storage uses the cluster's own Ceph. */
export async function usesCeph(pve: Proxmox): Promise<boolean> {
  const storages = await pve.get<{ type: string; monhost?: string }[]>('/storage');
  return storages.some(({ type, monhost }) => type === 'rbd' && monhost === undefined);
}

/** Waits until all Ceph daemons are running and all placement groups are clean, if the cluster has Ceph. */
export async function waitForCleanCeph(pve: Proxmox): Promise<void> {
  if (!(await usesCeph(pve))) return;
  await pve.until('Ceph to recover', async () => {
    const { osdmap, pgmap, health } = await pve.get<CephStatus>('/cluster/ceph/status');
    return (
      osdmap.num_up_osds === osdmap.num_osds &&
      !Object.keys(health.checks).some((code) => /_DOWN$|^PG_/.test(code)) &&
      pgmap.pgs_by_state.every(({ state_name: state }) => state.startsWith('active+clean'))
    );
  });
}
