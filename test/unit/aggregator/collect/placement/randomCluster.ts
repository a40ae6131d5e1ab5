import type { Random } from '../../../../../src/simulator/world/random.ts';
import type { FakeLayout } from '../../../../support/fakeCeph.ts';
import {
  type ClusterDescription,
  type GuestDescription,
  type NodeDescription,
  sidOf,
} from './describedCluster.ts';

/** Generates random clusters, and derives the expected placement results from the generated data alone. */

/** A guest together with the facts that its configuration was generated from. */
export interface RandomGuest extends GuestDescription {
  readonly storage: string;
  readonly bridge: string;
  readonly vcpus: number;
  readonly extra:
    | 'none'
    | 'gpu'
    | 'vgpu'
    | 'passthrough'
    | 'bindMount'
    | 'snapshot'
    | 'skippedDisk'
    | 'hostCpu';
}

function randomNode(random: Random, index: number, hasCeph: boolean): NodeDescription {
  const isSource = index === 0;
  const some = (names: string[], chance: number): string[] =>
    names.filter(() => isSource || random.next() < chance);
  return {
    name: `n${index + 1}`,
    cpus: isSource ? 32 : random.pick([8, 32, 32]),
    vendor: random.pick(['GenuineIntel', 'GenuineIntel', 'AuthenticAMD'] as const),
    usedGib: random.pick([8, 30, 61]),
    cacheGib: random.pick([0, 6]),
    bridges: ['vmbr0', ...some(['dmz'], 0.5)],
    storages: some(['nas', 'tank', 'thin', ...(hasCeph ? ['ceph'] : [])], 0.85),
    unreachable: !isSource && random.next() < 0.15 ? ['nas'] : [],
    freeGib: random.pick([500, 500, 50]),
    mappings: some(['gpu', 'vgpu'], 0.5),
  };
}

function randomGuest(
  random: Random,
  vmid: number,
  others: readonly NodeDescription[],
  hasCeph: boolean,
): RandomGuest {
  const kind = random.pick(['qemu', 'qemu', 'lxc'] as const);
  const storage = random.pick([...(hasCeph ? ['ceph', 'ceph', 'ceph'] : ['nas']), 'nas', 'tank', 'thin']);
  const bridge = random.pick(['vmbr0', 'vmbr0', 'dmz']);
  const vcpus = random.pick([2, 2, 16]);
  const extras =
    kind === 'lxc'
      ? (['bindMount', 'snapshot'] as const)
      : (['gpu', 'vgpu', 'passthrough', 'snapshot', 'skippedDisk', 'hostCpu'] as const);
  const extra = random.next() < 0.5 ? 'none' : random.pick<RandomGuest['extra']>(extras);
  const settings: Record<RandomGuest['extra'], GuestDescription['config']> = {
    none: {},
    gpu: { hostpci0: 'mapping=gpu' },
    vgpu: { hostpci0: 'mapping=vgpu' },
    passthrough: { hostpci0: '0000:01:00' },
    bindMount: { mp0: '/srv,mp=/srv' },
    snapshot: { parent: 'before' },
    skippedDisk: { scsi1: `${storage}:vm-${vmid}-disk-1,replicate=0,size=1G` },
    hostCpu: { cpu: 'host' },
  };
  const targets = others.filter(() => storage === 'tank' && random.next() < 0.6);
  return {
    vmid,
    kind,
    storage,
    bridge,
    vcpus,
    extra,
    isHa: random.next() < 0.75,
    hasFailback: random.next() < 0.6,
    memoryGib: random.pick([2, 8]),
    replicas: Object.fromEntries(targets.map(({ name }) => [name, random.pick([600, 600, null])])),
    config: {
      [kind === 'lxc' ? 'rootfs' : 'scsi0']: `${storage}:vm-${vmid}-disk-0,size=${random.pick([8, 80])}G`,
      net0: `name=eth0,bridge=${bridge}`,
      cores: vcpus,
      ...settings[extra],
    },
  };
}

/** One OSD per host and one replicated pool, with enough placement groups that every set of hosts is used. */
interface RandomCeph {
  readonly hosts: readonly string[];
  readonly monitors: readonly string[];
  readonly size: number;
  readonly minSize: number;
  readonly stoppedOsds: readonly string[];
  readonly stoppedMonitors: readonly string[];
}

export interface RandomCluster extends ClusterDescription {
  readonly guests: readonly RandomGuest[];
  readonly cephFacts: RandomCeph | null;
}

function randomCeph(random: Random, names: readonly string[]): RandomCeph {
  const pickThree = (): readonly string[] => random.pick([names.slice(0, 3), names.slice(-3)]);
  const hosts = random.pick([names, pickThree()]);
  const monitors = pickThree();
  const [size, minSize] = random.pick([
    [3, 2],
    [3, 2],
    [3, 2],
    [2, 2],
    [2, 1],
  ] as const);
  return {
    hosts,
    monitors,
    size,
    minSize,
    stoppedOsds: size > minSize && random.next() < 0.25 ? [random.pick(hosts)] : [],
    stoppedMonitors: random.next() < 0.15 ? [random.pick(monitors)] : [],
  };
}

function layoutOf({ hosts, monitors, size, minSize, stoppedOsds, stoppedMonitors }: RandomCeph): FakeLayout {
  const pgCount = 256;
  return {
    nodes: hosts,
    monitors,
    pools: [{ name: 'vms', size, minSize, pgCount }],
    quorum: monitors.filter((name) => !stoppedMonitors.includes(name)),
    down: stoppedOsds.map((name) => hosts.indexOf(name)),
    pgs: { [stoppedOsds.length === 0 ? 'active+clean' : 'active+undersized+degraded']: pgCount },
  };
}

/** Whether I/O on Ceph hangs once a node has stopped. */
export function isCephBlockedWithout(node: string, ceph: RandomCeph): boolean {
  const lost = (all: readonly string[], stopped: readonly string[]): number =>
    all.filter((name) => name === node || stopped.includes(name)).length;
  return (
    lost(ceph.monitors, ceph.stoppedMonitors) > 1 ||
    ceph.size - lost(ceph.hosts, ceph.stoppedOsds) < ceph.minSize
  );
}

/** Returns rules that Proxmox accepts: one node affinity rule per group of guests, and at most one rule of each other kind. */
function randomRules(
  random: Random,
  guests: readonly RandomGuest[],
): NonNullable<ClusterDescription['rules']> {
  const local = guests.filter(({ isHa, node }) => isHa === true && node === undefined).map(sidOf);
  const remote = guests.filter(({ node }) => node !== undefined).map(sidOf);
  const together = local.length > 1 && random.next() < 0.4 ? local.slice(0, random.between(2, 3)) : [];
  const apart = local.length > 0 && random.next() < 0.4 ? [random.pick(local), ...remote] : [];
  const resourceRules = Object.entries({ positive: together, negative: apart }).flatMap(([affinity, sids]) =>
    sids.length === 0
      ? []
      : { rule: affinity, type: 'resource-affinity', affinity, resources: sids.join(',') },
  );
  const nodeRules = local
    .filter((sid) => !together.slice(1).includes(sid) && random.next() < 0.4)
    .map((sid) => {
      const isAlone = !together.includes(sid) && !apart.includes(sid);
      return {
        rule: `r${sid.slice(3)}`,
        type: 'node-affinity',
        resources: sid,
        strict: random.between(0, 1),
        ...random.pick<Readonly<Record<string, string>>>([
          { nodes: 'n1,n3' },
          { nodes: 'n1' },
          { nodes: 'n2', affinity: 'negative' },
          // Proxmox allows priorities only for a guest without resource affinity.
          ...(isAlone ? [{ nodes: 'n1:2,n2:1' }, { nodes: 'n1:3,n2:2,n3:1' }] : []),
        ]),
      };
    });
  return [...nodeRules, ...resourceRules];
}

/** Returns a cluster with three guests on `n1`, and one HA guest on another node. */
export function randomCluster(random: Random): RandomCluster {
  const hasCeph = random.next() < 0.5;
  const nodes = Array.from({ length: random.between(3, 4) }, (_, index) =>
    randomNode(random, index, hasCeph),
  );
  const host = random.pick(nodes.slice(1));
  const storage = host.storages?.includes('ceph') === true ? 'ceph' : 'nas';
  const guests: RandomGuest[] = [
    ...[100, 101, 102].map((vmid) => randomGuest(random, vmid, nodes.slice(1), hasCeph)),
    {
      vmid: 103,
      node: host.name,
      isHa: true,
      storage,
      bridge: 'vmbr0',
      vcpus: 1,
      extra: 'none',
      config: { scsi0: `${storage}:vm-103-disk-0,size=8G` },
    },
  ];
  const cephFacts = hasCeph
    ? randomCeph(
        random,
        nodes.map(({ name }) => name),
      )
    : null;
  return {
    nodes,
    guests,
    rules: randomRules(random, guests),
    cephFacts,
    ...(cephFacts === null ? {} : { ceph: layoutOf(cephFacts) }),
  };
}

/** Whether Proxmox would start the guest on a node or migrate it there, from the generated facts alone. */
export function isPossible(
  action: 'start' | 'migrate',
  guest: RandomGuest,
  node: NodeDescription | undefined,
): boolean {
  const { kind, storage, extra, replicas = {} } = guest;
  if (!node?.storages?.includes(storage) || node.unreachable?.includes(storage)) return false;
  if (!node.bridges?.includes(guest.bridge) || (kind === 'qemu' && guest.vcpus > (node.cpus ?? 0)))
    return false;
  if (extra === 'passthrough' || ((extra === 'gpu' || extra === 'vgpu') && !node.mappings?.includes(extra)))
    return false;
  const isShared = storage === 'nas' || storage === 'ceph';
  if (action === 'start') return isShared || (replicas[node.name] != null && extra !== 'skippedDisk');
  if (extra === 'gpu' || extra === 'bindMount') return false;
  if (kind === 'qemu' && Object.keys(replicas).length > 0 && !(node.name in replicas)) return false;
  return (
    extra !== 'snapshot' || isShared || (storage === 'tank' && (kind === 'lxc' || node.name in replicas))
  );
}
