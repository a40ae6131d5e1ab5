import type { ClusterSpec } from '../../../src/simulator/world/clusterSpec.ts';
import type { StorageSpec } from '../../../src/simulator/world/storageSpec.ts';

const content = 'images,rootdir,iso,vztmpl,backup,snippets,import';
const local: StorageSpec = {
  storage: 'local',
  type: 'dir',
  content: 'images,rootdir,iso,vztmpl,backup,snippets',
  totalGib: 250,
  configuration: { path: '/var/lib/vz', 'prune-backups': 'keep-all=1' },
};

/** The three-node cluster whose responses were recorded, with the guests that the recordings refer to. */
export const testlab: ClusterSpec = {
  name: 'testlab',
  release: '9.2',
  nodes: [1, 2, 3].map((index) => ({ name: `pve${index}`, ip: `10.77.0.1${index}` })),
  storages: [
    local,
    {
      ...local,
      storage: 'shared',
      content,
      shared: true,
      configuration: { path: '/mnt/shared' },
      files: [
        { content: 'import', name: 'halt.raw', mib: 1 },
        { content: 'vztmpl', name: 'debian-13-tiny_13.1-1_amd64.tar.gz', mib: 1 },
      ],
    },
  ],
  rules: [
    {
      type: 'node-affinity',
      rule: 'web-nodes',
      resources: ['vm:101'],
      nodes: new Map([
        ['pve2', 2],
        ['pve3', 1],
      ]),
    },
    { type: 'resource-affinity', rule: 'db-apart', resources: ['vm:102'], affinity: 'negative' },
  ],
  guests: [
    { vmid: 100, name: 'web-1', node: 'pve1', storage: 'shared', status: 'stopped', tags: ['lab', 'web'] },
    {
      vmid: 101,
      name: 'web-2',
      node: 'pve2',
      storage: 'shared',
      tags: ['prod', 'web'],
      ha: { state: 'started', max_restart: 2, max_relocate: 1, comment: 'web' },
    },
    { vmid: 102, name: 'db-1', node: 'pve3', storage: 'shared', ha: { state: 'started' } },
    { vmid: 130, name: 'fresh', node: 'pve1', storage: 'shared', tags: ['x'] },
    { vmid: 131, name: 'fresh2', node: 'pve1', storage: 'shared', status: 'stopped' },
    { vmid: 200, type: 'lxc', name: 'dns-1', node: 'pve1', storage: 'local', tags: ['dns'] },
    { vmid: 211, type: 'lxc', name: 'loop', node: 'pve3', storage: 'local', status: 'stopped' },
    { vmid: 333, name: 'split-1', node: 'pve3', storage: 'local', status: 'stopped' },
    { vmid: 900, name: 'tmpl-debian', node: 'pve1', storage: 'shared', template: true },
  ],
};

/** A standalone node on which HA has never been used. */
export const standaloneNode: ClusterSpec = {
  name: 'pve4',
  release: '8.4',
  standalone: true,
  nodes: [{ name: 'pve4', ip: '10.77.0.14' }],
  storages: [
    local,
    {
      ...local,
      storage: 'shared8',
      content: 'images,iso,rootdir',
      configuration: { path: '/var/lib/shared8' },
    },
  ],
  guests: [100, 101].map((vmid) => ({
    vmid,
    name: `g${vmid}`,
    node: 'pve4',
    storage: 'local',
    tags: vmid === 100 ? ['a'] : [],
  })),
};
