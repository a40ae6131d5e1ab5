import { planDrain } from '../../../../../src/aggregator/changes/workflows/operations/drainPlan.ts';
import { toClusterSnapshot } from '../../../../../src/aggregator/collect/model/toClusterSnapshot.ts';
import type { DrainPlan } from '../../../../../src/contract/operate/drain.ts';
import type { ClusterSnapshot } from '../../../../../src/ha/prediction/clusterSnapshot.ts';
import { type FakeLayout, responsesOf } from '../../../../support/fakeCeph.ts';
import { FakeClock } from '../../../../support/fakeClock.ts';
import { CollectedCluster, FakeProxmox, failure, healthyLists, rowsOf } from '../harness.ts';

/** Builds Proxmox responses from a short cluster description, and computes snapshots and drain plans from them. */

const gib = 2 ** 30;

export interface NodeDescription {
  readonly name: string;
  readonly cpus?: number;
  readonly vendor?: 'GenuineIntel' | 'AuthenticAMD';
  /** The newest machine version. Default: 10.1. */
  readonly qemu?: string;
  readonly usedGib?: number;
  readonly cacheGib?: number;
  readonly bridges?: readonly string[];
  /** Default: `nas` (NFS), `tank` (ZFS) and `thin` (LVM-thin). `ceph` is on the cluster's Ceph. */
  readonly storages?: readonly string[];
  readonly unreachable?: readonly string[];
  readonly freeGib?: number;
  /** The state of the ZFS pool that holds `tank`. */
  readonly poolHealth?: string;
  /** The PCI mappings with a device on this node. `vgpu` supports live migration. */
  readonly mappings?: readonly string[];
}

/** A running guest. */
export interface GuestDescription {
  readonly vmid: number;
  readonly kind?: 'qemu' | 'lxc';
  /** Default: the first node. */
  readonly node?: string;
  readonly isHa?: boolean;
  /** Default: true. */
  readonly hasFailback?: boolean;
  /** The machine and QEMU version that a VM is running with. */
  readonly running?: readonly [machine: string, qemu: string];
  readonly memoryGib?: number;
  readonly config: Readonly<Record<string, string | number>>;
  /** The age of the replica in seconds by target, or `null` if it never completed. */
  readonly replicas?: Readonly<Record<string, number | null>>;
}

export interface ClusterDescription {
  readonly nodes: readonly NodeDescription[];
  readonly guests: readonly GuestDescription[];
  readonly rules?: readonly Readonly<Record<string, string | number>>[];
  readonly ceph?: FakeLayout;
}

const storageTypes: Readonly<Record<string, string>> = {
  nas: 'nfs',
  tank: 'zfspool',
  thin: 'lvmthin',
  ceph: 'rbd',
};
const nowSeconds = Math.floor(new FakeClock().now() / 1000);

export const sidOf = ({ kind, vmid }: GuestDescription): string => `${kind === 'lxc' ? 'ct' : 'vm'}:${vmid}`;

function nodeResponses(node: NodeDescription): Record<string, unknown> {
  const { name, bridges = ['vmbr0'], vendor = 'GenuineIntel', cacheGib = 0, unreachable = [] } = node;
  return {
    [`/nodes/${name}/network?type=any_bridge`]: bridges.map((iface) => ({ iface, active: 1 })),
    [`/nodes/${name}/disks/zfs`]: [{ name: 'data', health: node.poolHealth ?? 'ONLINE' }],
    [`/nodes/${name}/capabilities/qemu/machines`]: ['8.2', node.qemu ?? '10.1', '9.0'].map((version) => ({
      id: `pc-q35-${version}`,
    })),
    [`/nodes/${name}/tasks?typefilter=stopall&source=all&limit=5`]: [],
    [`/nodes/${name}/tasks?source=active&limit=500`]: [],
    [`/nodes/${name}/time`]: { time: nowSeconds },
    [`/nodes/${name}/status`]: { uptime: 1_000, cpuinfo: { vendor, flags: 'fpu aes avx' } },
    [`/nodes/${name}/rrddata?timeframe=hour&cf=AVERAGE`]: [{ time: nowSeconds, arcsize: cacheGib * gib }],
    ...Object.fromEntries(
      unreachable.map((storage) => [`/nodes/${name}/storage?storage=${storage}`, [{ storage, active: 0 }]]),
    ),
  };
}

function nodeRows(node: NodeDescription): object[] {
  const { name, cpus = 16, usedGib = 8, storages = ['nas', 'tank', 'thin'], freeGib = 500 } = node;
  return [
    {
      type: 'node',
      node: name,
      status: 'online',
      hastate: 'online',
      cpu: 0,
      maxcpu: cpus,
      mem: usedGib * gib,
      maxmem: 64 * gib,
    },
    ...storages.map((storage) => ({
      type: 'storage',
      node: name,
      storage,
      plugintype: storageTypes[storage],
      content: 'images,rootdir',
      shared: Number(storage === 'nas' || storage === 'ceph'),
      ...(node.unreachable?.includes(storage)
        ? { status: 'unknown' }
        : { status: 'available', disk: (1_000 - freeGib) * gib, maxdisk: 1_000 * gib }),
    })),
  ];
}

/** Returns the other resources of a guest's resource affinity rules of one kind. */
export function partnersOf(
  guest: GuestDescription,
  affinity: 'positive' | 'negative',
  { rules = [] }: ClusterDescription,
): string[] {
  return rules
    .filter((rule) => rule.type === 'resource-affinity' && rule.affinity === affinity)
    .map(({ resources }) => String(resources).split(','))
    .flatMap((sids) => (sids.includes(sidOf(guest)) ? sids.filter((sid) => sid !== sidOf(guest)) : []));
}

/** Like Proxmox, the migration check reports the devices of a VM and the guests that HA migrates with it. */
function migrationCheck(guest: GuestDescription, cluster: ClusterDescription): object {
  const { nodes } = cluster;
  const device = String(guest.config.hostpci0 ?? '');
  const mapping = /^mapping=(\w+)/.exec(device)?.[1];
  const lacking = nodes.filter(({ mappings = [] }) => mapping !== undefined && !mappings.includes(mapping));
  return {
    local_resources: device === '' || mapping === 'vgpu' ? [] : ['hostpci0'],
    'mapped-resources': mapping === undefined ? [] : ['hostpci0'],
    'dependent-ha-resources': partnersOf(guest, 'positive', cluster),
    not_allowed_nodes: Object.fromEntries(
      lacking.map(({ name }) => [name, { 'unavailable-resources': ['hostpci0'] }]),
    ),
  };
}

/** Returns a fake Proxmox for a description. */
export function describedProxmox(cluster: ClusterDescription): FakeProxmox {
  const { nodes, guests, rules = [], ceph } = cluster;
  const lists = healthyLists(
    'c1',
    nodes.map(({ name }) => name),
  );
  const node = nodes[0]?.name ?? '';
  const managed = guests.filter(({ isHa }) => isHa === true);
  const jobs = guests.flatMap(({ vmid, replicas = {} }) =>
    Object.entries(replicas).map(([target, ageSeconds], index) => ({
      id: `${vmid}-${index}`,
      guest: vmid,
      target,
      fail_count: 0,
      last_sync: ageSeconds === null ? 0 : nowSeconds - ageSeconds,
    })),
  );
  const service = { type: 'service', state: 'started', crm_state: 'started', request_state: 'started' };
  const resourceOf = (guest: GuestDescription): object => ({
    sid: sidOf(guest),
    max_restart: 1,
    max_relocate: 1,
    failback: Number(guest.hasFailback ?? true),
  });
  const responses: Record<string, unknown> = {
    ...lists,
    ...Object.assign({}, ...nodes.map(nodeResponses)),
    '/cluster/resources': [
      ...nodes.flatMap(nodeRows),
      ...guests.map(({ vmid, kind = 'qemu', isHa, memoryGib = 2, node: host = node }) => ({
        type: kind,
        vmid,
        node: host,
        name: `guest-${vmid}`,
        status: 'running',
        cpu: 0,
        maxcpu: 1,
        mem: gib,
        maxmem: memoryGib * gib,
        ...(isHa === true ? { hastate: 'started' } : {}),
      })),
    ],
    '/cluster/ha/status/current': [
      ...rowsOf(lists['/cluster/ha/status/current']).filter(({ type }) => type !== 'service'),
      ...managed.map((guest) => ({
        id: `service:${sidOf(guest)}`,
        node: guest.node ?? node,
        ...service,
        ...resourceOf(guest),
      })),
    ],
    '/cluster/ha/resources': managed.map((guest) => ({ state: 'started', ...resourceOf(guest) })),
    '/cluster/resources?type=storage': nodes.flatMap(nodeRows),
    '/cluster/ha/status/manager_status': {
      manager_status: { node_status: Object.fromEntries(nodes.map(({ name }) => [name, 'online'])) },
    },
    '/cluster/ha/rules': rules,
    '/storage': [
      { storage: 'tank', type: 'zfspool', pool: 'data/guests' },
      ...(ceph === undefined ? [] : [{ storage: 'ceph', type: 'rbd', pool: 'vms' }]),
    ],
    '/cluster/replication': jobs,
    [`/nodes/${node}/replication`]: jobs,
    '/cluster/mapping/pci': ['gpu', 'vgpu'].map((id) => ({
      id,
      map: nodes.flatMap(({ name, mappings = [] }) =>
        mappings.includes(id) ? [`node=${name},path=0000:01:00`] : [],
      ),
      'live-migration-capable': Number(id === 'vgpu'),
    })),
  };
  for (const [path, response] of Object.entries(ceph === undefined ? {} : responsesOf(ceph)))
    for (const prefix of ['/cluster', `/nodes/${node}`]) responses[`${prefix}${path}`] = response;
  for (const guest of guests) {
    const path = `/nodes/${guest.node ?? node}/${guest.kind ?? 'qemu'}/${guest.vmid}`;
    responses[`${path}/config`] = { digest: 'd', ...guest.config };
    responses[`${path}/config?current=1`] = responses[`${path}/config`];
    responses[`${path}/pending`] = Object.entries({ digest: 'd', ...guest.config }).map(([key, value]) => ({
      key,
      value,
    }));
    responses[`${path}/snapshot`] = [];
    responses[`/nodes/${guest.node ?? node}/replication?guest=${guest.vmid}`] = jobs;
    responses[`${path}/status/current`] = {
      status: 'running',
      'running-machine': guest.running?.[0],
      'running-qemu': guest.running?.[1],
    };
    responses[`${path}/migrate`] = migrationCheck(guest, cluster);
  }
  return new FakeProxmox(responses as FakeProxmox['lists']);
}

/** Returns the records of a described cluster after a prediction's reads, and the drain plan for its first node. */
export async function readSnapshotAndDrainPlan(
  description: ClusterDescription,
  forbidden: readonly string[] = [],
): Promise<{ readonly snapshot: ClusterSnapshot; readonly plan: DrainPlan }> {
  const proxmox = describedProxmox(description);
  for (const path of forbidden) Object.assign(proxmox.lists, { [path]: failure('forbidden', 'denied', 403) });
  const { collector, clock } = new CollectedCluster(proxmox);
  await collector.round();
  await collector.ceph.poll();
  await collector.ensureLocalResources(
    description.guests.map(({ vmid }) => vmid),
    1_000,
  );
  const snapshot = toClusterSnapshot(collector.records);
  // The token only watches, so the drain cannot list the volumes of replicas.
  const watching = { '/': { 'Sys.Audit': 1, 'VM.Audit': 1, 'Datastore.Audit': 1, 'Mapping.Audit': 1 } };
  Object.assign(proxmox.lists, { '/access/permissions': watching });
  const plan = await planDrain({ api: proxmox }, description.nodes[0]?.name ?? '', clock, snapshot);
  collector.dispose();
  if (snapshot === null || plan === null) throw new Error('the cluster was not read');
  return { snapshot, plan };
}
