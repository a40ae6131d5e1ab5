import { planDrain } from '../../../../src/aggregator/changes/operations/drainPlan.ts';
import { toClusterSnapshot } from '../../../../src/aggregator/model/toClusterSnapshot.ts';
import type { DrainPlan } from '../../../../src/contract/operate/drain.ts';
import type { ClusterSnapshot } from '../../../../src/ha/prediction/clusterSnapshot.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { CollectedCluster, FakeProxmox, failure, healthyLists, rowsOf } from '../collect/harness.ts';

/** Turns a short description of a cluster into Proxmox responses, and asks for predictions and drain plans on them. */

const gib = 2 ** 30;

export interface NodeDescription {
  readonly name: string;
  readonly cpus?: number;
  readonly vendor?: 'GenuineIntel' | 'AuthenticAMD';
  readonly usedGib?: number;
  readonly cacheGib?: number;
  readonly bridges?: readonly string[];
  /** Default: `nas` (NFS), `tank` (ZFS) and `thin` (LVM-thin). */
  readonly storages?: readonly string[];
  readonly unreachable?: readonly string[];
  readonly freeGib?: number;
  /** The state of the ZFS pool that holds `tank`. */
  readonly poolHealth?: string;
  /** The PCI mappings with a device on this node. `vgpu` supports live migration. */
  readonly mappings?: readonly string[];
}

/** A running guest on the first node. */
export interface GuestDescription {
  readonly vmid: number;
  readonly kind?: 'qemu' | 'lxc';
  readonly isHa?: boolean;
  readonly memoryGib?: number;
  readonly config: Readonly<Record<string, string | number>>;
  /** The age of the replica in seconds by target, or `null` if it never completed. */
  readonly replicas?: Readonly<Record<string, number | null>>;
}

export interface ClusterDescription {
  readonly nodes: readonly NodeDescription[];
  readonly guests: readonly GuestDescription[];
  readonly rules?: readonly object[];
}

const storageTypes: Readonly<Record<string, string>> = { nas: 'nfs', tank: 'zfspool', thin: 'lvmthin' };
const nowS = Math.floor(new FakeClock().now() / 1000);

export const sidOf = ({ kind, vmid }: GuestDescription): string => `${kind === 'lxc' ? 'ct' : 'vm'}:${vmid}`;

function nodeResponses(node: NodeDescription): Record<string, unknown> {
  const { name, bridges = ['vmbr0'], vendor = 'GenuineIntel', cacheGib = 0, unreachable = [] } = node;
  return {
    [`/nodes/${name}/network?type=any_bridge`]: bridges.map((iface) => ({ iface, active: 1 })),
    [`/nodes/${name}/disks/zfs`]: [{ name: 'data', health: node.poolHealth ?? 'ONLINE' }],
    [`/nodes/${name}/status`]: { cpuinfo: { vendor, flags: 'fpu aes avx' } },
    [`/nodes/${name}/rrddata?timeframe=hour&cf=AVERAGE`]: [{ time: nowS, arcsize: cacheGib * gib }],
    ...Object.fromEntries(
      unreachable.map((storage) => [`/nodes/${name}/storage?storage=${storage}`, [{ storage, active: 0 }]]),
    ),
  };
}

function nodeRows(node: NodeDescription): object[] {
  const { name, cpus = 16, usedGib = 8, storages = Object.keys(storageTypes), freeGib = 500 } = node;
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
      ...{
        type: 'storage',
        node: name,
        storage,
        plugintype: storageTypes[storage],
        content: 'images,rootdir',
      },
      shared: Number(storage === 'nas'),
      ...(node.unreachable?.includes(storage)
        ? { status: 'unknown' }
        : { status: 'available', disk: (1_000 - freeGib) * gib, maxdisk: 1_000 * gib }),
    })),
  ];
}

/** Like Proxmox, the migration check reports only the devices of a VM. */
function migrationCheck({ config }: GuestDescription, nodes: readonly NodeDescription[]): object {
  const device = String(config.hostpci0 ?? '');
  const mapping = /^mapping=(\w+)/.exec(device)?.[1];
  const lacking = nodes.filter(({ mappings = [] }) => mapping !== undefined && !mappings.includes(mapping));
  return {
    local_resources: device === '' || mapping === 'vgpu' ? [] : ['hostpci0'],
    'mapped-resources': mapping === undefined ? [] : ['hostpci0'],
    not_allowed_nodes: Object.fromEntries(
      lacking.map(({ name }) => [name, { 'unavailable-resources': ['hostpci0'] }]),
    ),
  };
}

/** Returns a fake Proxmox for a description. */
export function describedProxmox({ nodes, guests, rules = [] }: ClusterDescription): FakeProxmox {
  const lists = healthyLists(
    'c1',
    nodes.map(({ name }) => name),
  );
  const node = nodes[0]?.name ?? '';
  const managed = guests.filter(({ isHa }) => isHa === true).map(sidOf);
  const jobs = guests.flatMap(({ vmid, replicas = {} }) =>
    Object.entries(replicas).map(([target, ageS], index) => ({
      ...{ id: `${vmid}-${index}`, guest: vmid, target, fail_count: 0 },
      last_sync: ageS === null ? 0 : nowS - ageS,
    })),
  );
  const service = { type: 'service', node, state: 'started', crm_state: 'started', request_state: 'started' };
  const limits = { max_restart: 1, max_relocate: 1, failback: 1 };
  const responses: Record<string, unknown> = {
    ...lists,
    ...Object.assign({}, ...nodes.map(nodeResponses)),
    '/cluster/resources': [
      ...nodes.flatMap(nodeRows),
      ...guests.map(({ vmid, kind = 'qemu', isHa, memoryGib = 2 }) => ({
        ...{ type: kind, vmid, node, name: `guest-${vmid}`, status: 'running', cpu: 0, maxcpu: 1 },
        ...{ mem: gib, maxmem: memoryGib * gib, ...(isHa === true ? { hastate: 'started' } : {}) },
      })),
    ],
    '/cluster/ha/status/current': [
      ...rowsOf(lists['/cluster/ha/status/current']).filter(({ type }) => type !== 'service'),
      ...managed.map((sid) => ({ id: `service:${sid}`, sid, ...service, ...limits })),
    ],
    '/cluster/ha/resources': managed.map((sid) => ({ sid, state: 'started', ...limits })),
    '/cluster/ha/rules': rules,
    '/storage': [{ storage: 'tank', type: 'zfspool', pool: 'data/guests' }],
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
  for (const guest of guests) {
    const path = `/nodes/${node}/${guest.kind ?? 'qemu'}/${guest.vmid}`;
    responses[`${path}/config`] = { digest: 'd', ...guest.config };
    responses[`${path}/config?current=1`] = responses[`${path}/config`];
    responses[`${path}/migrate`] = migrationCheck(guest, nodes);
  }
  return new FakeProxmox(responses as FakeProxmox['lists']);
}

/** Returns the records of a described cluster after a prediction's reads, and the drain plan for its first node. */
export async function examine(
  description: ClusterDescription,
  forbidden: readonly string[] = [],
): Promise<{ readonly snapshot: ClusterSnapshot; readonly plan: DrainPlan }> {
  const proxmox = describedProxmox(description);
  for (const path of forbidden) Object.assign(proxmox.lists, { [path]: failure('forbidden', 'denied', 403) });
  const { collector, clock } = new CollectedCluster(proxmox);
  await collector.round();
  await collector.ensureLocalResources(
    description.guests.map(({ vmid }) => vmid),
    1_000,
  );
  const snapshot = toClusterSnapshot(collector.records);
  const plan = await planDrain(proxmox, description.nodes[0]?.name ?? '', clock, snapshot);
  collector.dispose();
  if (snapshot === null || plan === null) throw new Error('the cluster was not read');
  return { snapshot, plan };
}
