import { PveError, parameterError } from '../pveError.ts';
import type { ClusterView } from '../world/clusterView.ts';
import { registrationIn } from '../world/guestUid.ts';
import { type SimGuest, sidOf } from '../world/model.ts';
import { isAtLeast } from '../world/release.ts';
import { isOnNode, type SimStorage, totalBytesOn } from '../world/storage.ts';
import { proposedVmid, vmidPolicyError, vmidRange } from '../world/vmidPolicy.ts';
import { enumParameter, get, integerParameter, type Route, type RouteContext, reply } from './route.ts';
import { hasGuestStats, nodeStats } from './stats.ts';

/** Routes that list the resources of the whole cluster, and its next free VMID. */

type Row = Record<string, unknown>;
export type GuestRow = Row;

/** `/cluster/resources`: guests, nodes, pools, storages and networks of the whole cluster; `/cluster/nextid`. */
export const clusterResourceRoutes: readonly Route[] = [
  get('/cluster/resources', null, (context) => {
    const { query } = context;
    const type = enumParameter(query, 'type', ['vm', 'storage', 'node', 'sdn']);
    const rows: Row[] = [];
    const guests = visibleGuests(context).map((guest) => {
      const row = guestRow(context.view, guest);
      if (guest.pool !== null && !context.hasPrivilege(`/pool/${guest.pool}`, 'Pool.Audit')) delete row.pool;
      return row;
    });
    if (type === null) rows.push(...poolRows(context, guests));
    if (type === null || type === 'vm') rows.push(...guests);
    if (type === null || type === 'node') rows.push(...nodeRows(context));
    if (type === null || type === 'storage') rows.push(...storageRows(context));
    if (type === null || type === 'sdn') rows.push(...networkRows(context));
    return reply(rows);
  }),
  get('/cluster/nextid', null, ({ view, query }) => {
    const { cluster } = view;
    if (query.has('vmid')) {
      const vmid = integerParameter(query, 'vmid', 100, 100);
      if (cluster.guests.has(vmid))
        throw parameterError({
          vmid: isAtLeast(cluster.release, '9.3')
            ? `guest ID ${vmid} is already in use`
            : `VM ${vmid} already exists`,
        });
      const error = vmidPolicyError(cluster, vmid);
      if (error !== null) throw parameterError({ vmid: `${error}\n` });
      return reply(String(vmid));
    }
    const next = proposedVmid(cluster);
    if (next !== null) return reply(String(next));
    const { lower, upper } = vmidRange(cluster);
    throw new PveError(500, `unable to get any free VMID in range [${lower}, ${upper}]\n`);
  }),
];

function visibleGuests(context: RouteContext): SimGuest[] {
  const { view } = context;
  // An isolated node does not know about guests that were created since the partition.
  const all = [...view.cluster.guests.values()].filter(({ vmid }) => view.store.guestNodes.has(vmid));
  if (context.hasPrivilege('/vms', 'VM.Audit')) return all;
  return all.filter((guest) => context.hasPrivilege(`/vms/${guest.vmid}`, 'VM.Audit'));
}

/** Returns a guest's row for cluster-wide lists. */
export function guestRow(view: ClusterView, guest: SimGuest): GuestRow {
  const row: GuestRow = {
    id: `${guest.type}/${guest.vmid}`,
    vmid: guest.vmid,
    node: view.nodeOf(guest),
    type: guest.type,
    status: 'unknown',
    ...(hasGuestStats(view, guest) ? view.lastBroadcastOf(guest) : null),
  };
  if (guest.pool !== null) row.pool = guest.pool;
  Object.assign(row, registrationIn(guest.config));
  if (guest.lock !== null) row.lock = guest.lock;
  if (guest.tags.length > 0) row.tags = guest.tags.join(';');
  const sid = sidOf(guest);
  const record = view.serviceOf(sid);
  const resource = view.store.resources.get(sid);
  if (record !== undefined) row.hastate = record.state;
  else if (resource !== undefined) row.hastate = resource.state ?? null;
  return row;
}

function nodeRows(context: RouteContext): Row[] {
  const { view } = context;
  return view.nodes.map((node) => {
    const row = nodeStats(view, node, context.hasPrivilege(`/nodes/${node.name}`, 'Sys.Audit'));
    if (row.maxcpu !== undefined) row['cgroup-mode'] = 2;
    if (node.isArm) row['host-arch'] = 'aarch64';
    const hastate = view.store.managerStatus?.node_status[node.name];
    if (hastate !== undefined) row.hastate = hastate;
    return row;
  });
}

function poolRows({ view, hasPrivilege }: RouteContext, guests: readonly Row[]): Row[] {
  return [...view.cluster.pools.keys()]
    .filter((pool) => hasPrivilege(`/pool/${pool}`, 'Pool.Audit'))
    .map((pool) => {
      const row: Row = { id: `/pool/${pool}`, pool, type: 'pool' };
      const running = guests.filter((guest) => guest.pool === pool && Number(guest.uptime ?? 0) > 0);
      if (running.length === 0) return row;
      const sum = (key: string): number =>
        running.reduce((total, guest) => total + Number(guest[key] ?? 0), 0);
      const maxcpu = sum('maxcpu');
      row.uptime = Math.max(...running.map((guest) => Number(guest.uptime)));
      row.mem = sum('mem');
      row.maxmem = sum('maxmem');
      row.maxcpu = maxcpu;
      row.cpu =
        running.reduce((total, guest) => total + Number(guest.cpu ?? 0) * Number(guest.maxcpu ?? 0), 0) /
        maxcpu;
      return row;
    });
}

function storageRows({ view, hasPrivilege }: RouteContext): Row[] {
  const rows: Row[] = [];
  for (const storage of view.cluster.storages) {
    if (storage.configuration.disable) continue;
    if (!hasPrivilege(`/storage/${storage.storage}`, 'Datastore.Audit')) continue;
    for (const node of view.nodes.filter(({ name }) => isOnNode(storage, name))) {
      const row: Row = {
        id: `storage/${node.name}/${storage.storage}`,
        storage: storage.storage,
        node: node.name,
        type: 'storage',
        status: 'unknown',
        plugintype: storage.type,
        content: storage.content,
        shared: storage.shared ? 1 : 0,
      };
      if (view.hasReportOf(node) && !storage.isUnreachable) {
        row.status = 'available';
        row.maxdisk = totalBytesOn(storage, node.name);
        row.disk = usedBytes(storage, node.name);
      }
      rows.push(row);
    }
  }
  return rows;
}

/** Returns the used space of a storage as one node sees it. */
export function usedBytes(storage: SimStorage, node: string): number {
  return storage.usedBytes.get(storage.shared ? '' : node) ?? 0;
}

function networkRows({ view, hasPrivilege }: RouteContext): Row[] {
  if (!hasPrivilege('/sdn/zones/localnetwork', 'SDN.Audit')) return [];
  return view.nodes.map((node) => {
    const status = view.hasStatsFor(node) ? 'ok' : 'unknown';
    return view.cluster.release.hasNetworkResources
      ? {
          id: `network/${node.name}/zone/localnetwork`,
          type: 'network',
          'network-type': 'zone',
          network: 'localnetwork',
          node: node.name,
          status,
        }
      : { id: `sdn/${node.name}/localnetwork`, type: 'sdn', sdn: 'localnetwork', node: node.name, status };
  });
}
