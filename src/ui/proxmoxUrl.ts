import type { ClusterNode } from '../contract/model/node.ts';
import type { Span } from '../contract/pages/page.ts';
import type { FleetModel } from '../domain/fleet/fleetModel.ts';
import { onlineNodes } from './onlineNodes.ts';
import { proxmoxPageMessages } from './proxmoxPageMessages.ts';

type ObjectType = 'qemu' | 'lxc' | 'node' | 'storage' | 'root';

/** The tab of the web interface for each task, by the type of the selected object. `root` is the datacenter. */
const tabs = {
  hardware: { qemu: 'hardware', lxc: 'resources' },
  options: { qemu: 'options', lxc: 'options' },
  firewall: { qemu: 'firewall', lxc: 'firewall', node: 'firewall', root: 'firewall' },
  backupJobs: { root: 'backup' },
  replication: { qemu: 'replication', lxc: 'replication', node: 'replication', root: 'replication' },
  fileRestore: { qemu: 'backup', lxc: 'backup' },
  template: { qemu: 'summary', lxc: 'summary' },
  osds: { node: 'ceph-osdtree' },
  vmDisks: { storage: 'contentImages' },
  containerVolumes: { storage: 'contentRootdir' },
  backupFiles: { storage: 'contentBackup' },
  isoImages: { storage: 'contentIso' },
  containerTemplates: { storage: 'contentVztmpl' },
  mappings: { root: 'resources' },
  cloudInit: { qemu: 'cloudinit' },
  console: { qemu: 'console', lxc: 'consolejs', node: 'jsconsole' },
  updates: { node: 'apt' },
} as const;

/** A task that Proxbox leaves to the Proxmox web interface. */
export type ProxmoxPage = keyof typeof tabs;

/** The order of the tabs in a URL fragment, from `StateProvider.js` of the web interface. */
const tabSlots = ['node', 'storage', 'sdn', 'pool', 'qemu', 'lxc', 'root'];

/** Returns the URL of an object in the Proxmox web interface, or `null` if its cluster has no known endpoint. */
export function proxmoxUrl(model: FleetModel, id: string, page?: ProxmoxPage): string | null {
  const clusterId = model.clusterIdOf(id);
  const endpoints = clusterId === undefined ? [] : (model.cluster(clusterId)?.endpoints ?? []);
  const endpoint = endpoints.find((candidate) => candidate.state === 'responding') ?? endpoints[0];
  return endpoint === undefined ? null : `${endpoint.url}/${urlFragment(model, id, page) ?? ''}`;
}

/** Whether an object can be opened in the Proxmox web interface. Simulated clusters do not have one. */
export function hasWebInterface(model: FleetModel, id: string): boolean {
  const entry = model.entryOf(id);
  return entry !== undefined && entry.connection.kind !== 'demo';
}

/** Returns the pages that apply to an object. */
export function proxmoxPages(model: FleetModel, id: string): ProxmoxPage[] {
  return (Object.keys(tabs) as ProxmoxPage[]).filter((page) => urlFragment(model, id, page) !== null);
}

/** Returns a line of links to pages of the web interface. */
export function proxmoxLinks(id: string, ...pages: readonly ProxmoxPage[]): Span[] {
  return pages.flatMap((page, index): Span[] => [
    index === 0 ? { muted: `${proxmoxPageMessages.inProxmox()} ` } : ' · ',
    { link: proxmoxPageMessages[page](), action: { kind: 'openInProxmox', id, page } },
  ]);
}

/** Returns the URL fragment that selects an object and a tab; `null` if the page does not apply to the object. */
function urlFragment(model: FleetModel, id: string, page: ProxmoxPage | undefined): string | null {
  const { type, name } = objectOf(model, id, page);
  const object = `#v1:0:=${type}/${name}`;
  if (page === undefined) return type === 'root' ? '' : object;
  const tabByType: Partial<Record<ObjectType, string>> = tabs[page];
  const owner = type in tabByType ? type : 'root';
  if (!(owner in tabByType)) return null;
  const slots = tabSlots.map((slot) => (slot === owner ? `=${tabByType[owner]}` : ''));
  return [owner === 'root' ? '#v1:0:=root' : object, '=tasks', ...slots].join(':');
}

function objectOf(
  model: FleetModel,
  id: string,
  page: ProxmoxPage | undefined,
): { readonly type: ObjectType; readonly name: string } {
  const guest = model.guest(id) ?? model.guestOf(id);
  if (guest !== undefined) return { type: guest.kind === 'lxc' ? 'lxc' : 'qemu', name: String(guest.vmid) };
  const storage = model.storage(id);
  const host = storage?.nodes.find((name) => !model.isOffline(model.clusterIdOf(id) ?? '', name));
  if (storage !== undefined && host !== undefined)
    return { type: 'storage', name: `${host}/${storage.name}` };
  const node = model.node(id) ?? (page === 'osds' ? cephNode(model, id) : undefined);
  return node === undefined ? { type: 'root', name: '' } : { type: 'node', name: node.name };
}

/** The datacenter has no tab for OSDs, but each node lists those of the whole cluster. */
function cephNode(model: FleetModel, clusterId: string): ClusterNode | undefined {
  return model.cluster(clusterId)?.ceph == null ? undefined : onlineNodes(model, clusterId)[0];
}
