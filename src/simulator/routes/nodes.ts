import type { ClusterView } from '../world/clusterView.ts';
import { cpuFlagsOf } from '../world/cpuModels.ts';
import { cpuTypes } from '../world/cpuTypes.ts';
import { supportedMachineVersions } from '../world/machineVersions.ts';
import type { SimNode } from '../world/model.ts';
import { managerVersion, versionInfo } from '../world/packages.ts';
import { enumParameter, get, nodeFromPath, type Route, reply } from './route.ts';
import { nodeSeries, timeframes } from './rrd.ts';
import { nodeStats, nodeUptime } from './stats.ts';

/** Routes for the node list, a node's status, configuration and metrics, the storages and the datacenter options. */
export const nodeRoutes: readonly Route[] = [
  get('/nodes', null, ({ view, random, hasPrivilege }) =>
    reply(
      random.shuffle(
        view.nodes.map((node) => ({
          ...nodeStats(view, node, hasPrivilege(`/nodes/${node.name}`, 'Sys.Audit')),
          ssl_fingerprint: node.fingerprint,
        })),
      ),
    ),
  ),
  get('/nodes/{node}', null, () =>
    reply(
      [
        'apt',
        'certificates',
        'firewall',
        'journal',
        'lxc',
        'network',
        'qemu',
        'replication',
        'rrddata',
        'services',
        'status',
        'storage',
        'tasks',
        'time',
        'version',
      ].map((name) => ({ name })),
    ),
  ),
  get('/nodes/{node}/version', null, (context) =>
    reply(versionInfo(nodeFromPath(context).packages, context.view.cluster.release)),
  ),
  get('/nodes/{node}/capabilities/qemu/machines', null, (context) =>
    reply(
      supportedMachineVersions(context.view.cluster, nodeFromPath(context).name).flatMap((version) =>
        ['i440fx', 'q35'].map((type) => ({ id: `pc-${type}-${version}`, type, version })),
      ),
    ),
  ),
  get('/nodes/{node}/capabilities/qemu/cpu', null, () =>
    reply(cpuTypes.map((name) => ({ name, custom: 0, vendor: 'default' }))),
  ),
  get('/nodes/{node}/config', ['/', 'Sys.Audit'], (context) => {
    const { wakeOnLanMac } = nodeFromPath(context);
    return reply({
      digest: '4d1fdbb2c5a0e7f4b3a6978d8c5e2f1a0b9c8d7e',
      ...(wakeOnLanMac === null ? {} : { wakeonlan: wakeOnLanMac }),
    });
  }),
  get('/nodes/{node}/time', ['/nodes/{node}', 'Sys.Audit'], (context) => {
    const time = Math.floor(context.view.nowMs / 1000) + (nodeFromPath(context).clockOffsetSeconds ?? 0);
    return reply({ timezone: 'Etc/UTC', time, localtime: time });
  }),
  get('/nodes/{node}/status', ['/nodes/{node}', 'Sys.Audit'], (context) =>
    reply(nodeStatus(context.view, nodeFromPath(context))),
  ),
  get('/nodes/{node}/rrddata', ['/nodes/{node}', 'Sys.Audit'], (context) =>
    reply(
      nodeSeries(
        nodeFromPath(context),
        enumParameter(context.query, 'timeframe', timeframes) ?? 'hour',
        context.view,
      ),
    ),
  ),
  get('/storage', null, ({ view, hasPrivilege }) =>
    reply(
      view.cluster.storages
        .filter((storage) => hasPrivilege(`/storage/${storage.storage}`, 'Datastore.Audit'))
        .map((storage) => ({
          storage: storage.storage,
          type: storage.type,
          content: storage.content,
          digest: '6d0c7b1f2e3a4958c7b6a5f4e3d2c1b0a9f8e7d6',
          ...(storage.shared ? { shared: 1 } : {}),
          ...(storage.nodes === null ? {} : { nodes: storage.nodes.join(',') }),
          ...storage.configuration,
        })),
    ),
  ),
  get('/cluster/options', null, ({ view, hasPrivilege }) => {
    const { cluster } = view;
    const options: Record<string, unknown> = {
      description: '',
      keyboard: 'de',
      'allowed-tags': [...tagsOf(view)],
    };
    const colors = Object.entries(cluster.tagColors).map((pair) => pair.join(':'));
    if (colors.length > 0) options['tag-style'] = { 'color-map': colors.join(';') };
    if (cluster.tokenPolicy) options['token-policy'] = cluster.tokenPolicy;
    if (!hasPrivilege('/', 'Sys.Audit')) return reply(options);
    if (cluster.nextId) options['next-id'] = cluster.nextId;
    options.mac_prefix = 'BC:24:11';
    options.migration = { type: 'secure' };
    options.ha = { shutdown_policy: cluster.shutdownPolicy };
    if (cluster.scheduler !== 'basic')
      options.crs = { ha: cluster.scheduler, ...(cluster.rebalances && { 'ha-auto-rebalance': '1' }) };
    return reply(options);
  }),
];

function tagsOf(view: ClusterView): string[] {
  const tags = new Set<string>();
  for (const guest of view.cluster.guests.values()) for (const tag of guest.tags) tags.add(tag);
  return [...tags].sort();
}

function nodeStatus(view: ClusterView, node: SimNode): Record<string, unknown> {
  const { release } = view.cluster;
  const kernel = node.packages.runningKernel;
  const load = node.cpu * node.cores;
  const freeRoot = node.rootBytes - node.usedRootBytes;
  const isRootOnZfs = node.pools?.some(({ kind, holdsSystem }) => holdsSystem && kind === 'zfs');
  const freeMemory = node.memoryBytes - node.usedMemoryBytes;
  return {
    cpu: node.cpu,
    wait: node.cpu * 0.02,
    idle: 0,
    uptime: nodeUptime(view, node),
    loadavg: [load * 1.04, load, load * 0.96].map((value) => value.toFixed(2)),
    pveversion: `pve-manager/${managerVersion(node.packages)}/${release.repoid}`,
    kversion: `Linux ${kernel} #1 SMP PREEMPT_DYNAMIC PMX ${kernel.replace('-pve', '')}`,
    'current-kernel': {
      sysname: 'Linux',
      release: kernel,
      version: `#1 SMP PREEMPT_DYNAMIC PMX ${kernel.replace('-pve', '')}`,
      machine: 'x86_64',
    },
    'boot-info': { mode: 'efi', secureboot: 0 },
    cpuinfo: {
      model: node.cpuModel,
      cores: node.cores / 2,
      cpus: node.cores,
      sockets: 1,
      mhz: '2994.374',
      user_hz: 100,
      hvm: '1',
      ...(release.haRules
        ? node.cpuModel.startsWith('AMD')
          ? { vendor: 'AuthenticAMD', family: '25' }
          : { vendor: 'GenuineIntel', family: '6' }
        : {}),
      flags: cpuFlagsOf(node.cpuModel),
    },
    memory: {
      total: node.memoryBytes,
      used: node.usedMemoryBytes,
      free: Math.floor(freeMemory * 0.8),
      ...(release.hasHostMemoryStats ? { available: freeMemory } : {}),
    },
    swap: { total: 8_589_930_496, used: 0, free: 8_589_930_496 },
    rootfs: {
      total: node.rootBytes,
      used: node.usedRootBytes,
      avail: isRootOnZfs ? freeRoot : Math.floor(freeRoot * 0.95),
      free: freeRoot,
    },
    ksm: { shared: 0 },
  };
}
