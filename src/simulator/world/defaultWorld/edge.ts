import type { ClusterSpec } from '../clusterSpec.ts';
import { local, localZfs } from './commonSpecs.ts';

/** The `edge` demo cluster: a standalone node without HA. */
export function edgeSpec(): ClusterSpec {
  return {
    name: 'edge',
    release: '9.1',
    standalone: true,
    nodes: [
      {
        name: 'edge-01',
        ip: '127.200.2.5',
        cores: 8,
        memoryGib: 32,
        cpuModel: 'Intel(R) N305',
        updates: 'current',
      },
    ],
    storages: [local, { ...localZfs, totalGib: 460 }],
    guests: [
      { vmid: 100, name: 'router', node: 'edge-01', memoryGib: 2, tags: ['infra'] },
      {
        vmid: 101,
        name: 'camera-nvr',
        node: 'edge-01',
        cores: 4,
        memoryGib: 8,
        diskGib: 200,
        averageCpu: 0.5,
        snapshots: [{ name: 'before-firmware', description: '', hoursAgo: 45 * 24 }],
      },
      { vmid: 102, type: 'lxc', name: 'mqtt', node: 'edge-01', memoryGib: 0.5 },
      {
        vmid: 103,
        type: 'lxc',
        name: 'home-dns',
        node: 'edge-01',
        memoryGib: 0.5,
        status: 'stopped',
        isNew: true,
      },
    ],
  };
}
