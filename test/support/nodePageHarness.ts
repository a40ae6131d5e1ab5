import assert from 'node:assert/strict';
import type { FleetRecords } from '../../src/contract/model/fleet.ts';
import { openNodePage } from '../../src/ui/node/nodePage.ts';
import { pageText } from '../../src/ui/pages/pageText.ts';
import { onlyConnection, openModel } from '../unit/ui/support.ts';
import { settle } from './fakeClock.ts';
import { buildFleet, buildNode, buildStorage, builtAtMs } from './fleetBuilders.ts';
import { buildNodeUpdates, pendingUpdate } from './updateFixtures.ts';

/** A fixture that opens the node page with sample data. */

const gib = 2 ** 30;
const nowSeconds = builtAtMs / 1000;

/** A name that is long, not ASCII, and looks like markup. */
export const oddName = `<b>東京</b>-${'ü'.repeat(90)}`;

const service = (name: string, activeState: string, description: string) => ({
  name,
  description,
  activeState,
  state: activeState === 'active' ? 'running' : 'dead',
  unitState: 'enabled',
});
const installed = (name: string, installedVersion: string, candidateVersion = installedVersion) => ({
  name,
  installedVersion,
  candidateVersion,
  title: 'Proxmox Virtual Environment',
  state: 'Installed',
});
const disk = { type: 'nvme', model: 'Datacenter SSD 1.92TB', serial: 'S1234567', sizeBytes: 1_788 * gib };

const logLines = [
  '-- Reboot --',
  'Nov 20 11:58:01 pve1 corosync[1302]:   [KNET  ] link: host: 3 link: 0 is down',
  `Nov 20 11:59:30 pve1 pvedaemon[812]: ${oddName.repeat(3)}`,
];

/** The data of each part of a node's details. */
const partData: Readonly<Record<string, unknown>> = {
  status: {
    managerVersion: '9.1.4',
    kernel: '6.17.2-1-pve',
    bootMode: 'efi',
    cpuModel: 'AMD EPYC 7313P',
    sockets: 1,
    loadAverage: [5.4, 5.1, 4.9],
    swapBytes: 0,
    maxSwapBytes: 8 * gib,
  },
  load: Array.from({ length: 60 }, (_, index) => {
    const wave = 1 + Math.sin(index / 4) / 4;
    return {
      timeSeconds: nowSeconds - (59 - index) * 60,
      cpuRatio: 0.3 * wave,
      ioWaitRatio: 0.03 * wave,
      memoryBytes: 61 * gib,
      maxMemoryBytes: 100 * gib,
      netInBytesPerSecond: 4e6 * wave,
      netOutBytesPerSecond: 1e6,
    };
  }),
  disks: [
    {
      ...disk,
      path: '/dev/nvme0n1',
      usage: 'ZFS',
      smart: 'passed',
      smartText: 'PASSED',
      lifeLeftPercent: 97,
    },
    { ...disk, path: '/dev/nvme1n1', osds: [3], smart: 'failed', smartText: 'FAILED!', lifeLeftPercent: 4 },
    { ...disk, path: '/dev/sda', type: 'hdd', model: oddName, smart: 'unknown' },
  ],
  network: [
    { name: 'eno1', type: 'eth', isActive: true, mtu: 9000 },
    {
      name: 'bond0',
      type: 'bond',
      isActive: false,
      isAutostart: true,
      ports: ['eno2', 'eno3'],
      bondMode: '802.3ad',
    },
    {
      name: 'vmbr0',
      type: 'bridge',
      isActive: true,
      isVlanAware: true,
      ports: ['eno1'],
      comment: oddName,
      addresses: ['192.0.2.11/24', '2001:db8::11/64'],
      gateways: ['192.0.2.1'],
    },
  ],
  services: [
    service('corosync', 'active', 'Corosync Cluster Engine'),
    service('pvestatd', 'inactive', 'PVE Status Daemon'),
    service('systemd-timesyncd', 'inactive', oddName),
  ],
  packages: [
    installed('pve-manager', '9.1.4'),
    installed('proxmox-kernel-6.17.13-4-pve-signed', '6.17.13-4'),
    installed('qemu-server', '9.1.3', '9.1.4'),
  ],
  log: logLines,
};

const updates = {
  cluster: 'prod',
  differences: [{ component: 'manager', versions: ['9.1.5', '9.1.4'] }],
  nodes: [
    buildNodeUpdates('pve1', { pending: [pendingUpdate], newestKernel: '6.17.13-4-pve', reboot: 'needed' }),
  ],
};

const tasks = ['mira', undefined].map((actor, index) => ({
  cluster: 'prod',
  upid: `UPID:${index}`,
  node: 'pve1',
  type: 'qmstop',
  vmid: 103,
  user: 'root@pam',
  actor,
  startSeconds: nowSeconds - 600 * (index + 1),
  endSeconds: nowSeconds - 600 * (index + 1) + 4,
  status: index === 0 ? 'OK' : 'timeout',
}));

/** A cluster whose first node has a degraded ZFS pool and two storages. */
export function nodePageFleet(): FleetRecords {
  const fleet = buildFleet('prod');
  const zfsPools = [{ name: 'rpool', health: 'DEGRADED', storages: ['local-zfs'] }];
  const diskHealth = { zfsPools, disks: null, readErrors: [] };
  return {
    ...fleet,
    nodes: [
      buildNode('pve1', { diskHealth, diskBytes: 21 * gib, maxDiskBytes: 94 * gib }),
      ...fleet.nodes.slice(1),
    ],
    storages: [
      buildStorage('local-zfs', { type: 'zfspool', usedRatio: 0.93 }),
      buildStorage('nas', { node: null, type: 'nfs', unresponsiveNodes: ['pve1'] }),
    ],
  };
}

/** Opens the page of pve1. `overrides` replaces parts of the server's later replies. */
export async function showNodePage(records: Partial<FleetRecords> | null = nodePageFleet()) {
  const fixture = openModel({ demo: records });
  const { model, clock } = fixture;
  const connection = onlyConnection(fixture);
  const overrides: Record<string, unknown> = {};
  const requests: Record<string, string>[] = [];
  const commands: unknown[][] = [];
  connection.responder = (path, query) => {
    if (path.endsWith('attention')) return { items: [], notChecked: [], isLoading: false };
    requests.push({ path, ...query });
    if (path.endsWith('tasks')) return { serverTimeMs: builtAtMs, tasks, ...overrides };
    if (path.endsWith('updates')) return { serverTimeMs: builtAtMs, clusters: [updates] };
    if (path.endsWith('journal')) {
      const before = logLines.map((text) => ({ atMs: builtAtMs - 3 * 3_600_000, text }));
      return {
        serverTimeMs: builtAtMs,
        cluster: 'prod',
        node: 'pve1',
        before,
        hasEarlier: true,
        ...overrides,
      };
    }
    const parts = (query.parts?.split(',') ?? []).map((name) => [name, { data: partData[name] }]);
    return {
      serverTimeMs: builtAtMs,
      cluster: 'prod',
      node: 'pve1',
      ...Object.fromEntries(parts),
      ...overrides,
    };
  };
  const run = async (...command: unknown[]): Promise<void> => void commands.push(command);
  const services = { model, clock, run, copy: run };
  const page = openNodePage('node:demo.prod/pve1', services, { snapshot: () => undefined }) ?? assert.fail();
  page.setVisible?.(true);
  await settle();
  return {
    page,
    clock,
    model,
    connection,
    overrides,
    requests,
    commands,
    content: () => page.build(clock.now()),
    text: () => pageText(page.build(clock.now())),
    async input(name: string, value = ''): Promise<void> {
      await page.handle({ kind: 'input', name, value });
      await settle();
    },
  };
}
