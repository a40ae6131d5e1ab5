import type { ClusterSpec } from './clusterSpec.ts';
import { installMedia } from './defaultWorld/commonSpecs.ts';
import type { GuestSpec } from './guestSpec.ts';
import type { HaGroup, HaRule } from './model.ts';
import type { ReleaseName } from './release.ts';

/** Generates clusters of a given size, for benchmarks and for trying large fleets. */

/** The size of a generated fleet. All counts are per cluster. */
export interface GeneratedFleetSize {
  readonly clusterNames: readonly string[];
  readonly nodes: number;
  readonly guests: number;
  /** How many of the guests are HA resources. */
  readonly ha: number;
  /** The releases to assign to the clusters, in round-robin order. */
  readonly releases: readonly ReleaseName[];
}

const roles = ['web', 'db', 'app', 'cache', 'mail', 'dns', 'ci-runner', 'queue', 'search', 'backup'];

export function generateClusterSpecs(size: GeneratedFleetSize): ClusterSpec[] {
  return size.clusterNames.map((name, index) =>
    generateClusterSpec(name, index, size, size.releases[index % size.releases.length] ?? '9.2'),
  );
}

function generateClusterSpec(
  name: string,
  index: number,
  size: GeneratedFleetSize,
  release: ReleaseName,
): ClusterSpec {
  const nodes = Array.from({ length: size.nodes }, (_, position) => ({
    name: `${name}-n${String(position + 1).padStart(2, '0')}`,
    ip: `127.201.${index % 256}.${position + 1}`,
    cores: 64,
    memoryGib: 512,
  }));
  const guests = Array.from({ length: size.guests }, (_, position): GuestSpec => {
    const isContainer = position % 4 === 3;
    return {
      vmid: 100 + position,
      type: isContainer ? 'lxc' : 'qemu',
      name: `${roles[position % roles.length]}-${String(Math.floor(position / roles.length) + 1).padStart(3, '0')}`,
      node: nodes[position % nodes.length]?.name ?? '',
      cores: 1 + (position % 4),
      memoryGib: 1 + (position % 8),
      tags: [roles[position % roles.length] ?? 'misc'],
      storage: 'ceph-vm',
      averageCpu: 0.1 + 0.05 * (position % 7),
      ...(position % 17 === 16 && position >= size.ha ? { status: 'stopped' } : {}),
      ...(position % 97 === 96 && position >= size.ha ? { template: true } : {}),
      ...(position < size.ha ? { ha: { state: 'started' as const } } : {}),
    };
  });
  const isStandalone = size.nodes === 1;
  const groups: HaGroup[] = [];
  const rules: HaRule[] = [];
  if (size.ha >= 2 && size.nodes >= 3) {
    const preferred = new Map(nodes.slice(0, 3).map((node, position) => [node.name, 3 - position]));
    if (release.startsWith('8')) groups.push({ group: 'preferred', nodes: preferred });
    else
      rules.push({
        type: 'resource-affinity',
        rule: 'apart',
        resources: ['vm:100', 'vm:101'],
        affinity: 'negative',
      });
  }
  return {
    name,
    release,
    standalone: isStandalone,
    nodes,
    guests,
    groups,
    rules,
    storages: [
      {
        storage: 'local',
        type: 'dir',
        content: 'iso,vztmpl,backup',
        totalGib: 94,
        files: installMedia,
        configuration: { path: '/var/lib/vz' },
      },
      {
        storage: 'ceph-vm',
        type: 'rbd',
        content: 'images,rootdir',
        shared: true,
        totalGib: 40_000,
        configuration: { pool: 'ceph-vm', krbd: 0 },
      },
    ],
  };
}
