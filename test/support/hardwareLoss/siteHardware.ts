import assert from 'node:assert/strict';
import type { ClusterSpec } from '../../../src/simulator/world/clusterSpec.ts';
import {
  backupServer,
  ceph,
  local,
  localZfs,
  nfs,
} from '../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import type { SimCluster, SimPool } from '../../../src/simulator/world/model.ts';
import { installPools, systemBytes } from '../../../src/simulator/world/nodePools.ts';
import type { Random } from '../../../src/simulator/world/random.ts';
import type { StorageSpec } from '../../../src/simulator/world/storageSpec.ts';
import { addressesOf, firstNode, type HostPlan, type JobPlan, type SitePlan } from './sitePlan.ts';

/** Turns a site's plan into simulated nodes, pools and storages. */

const gib = 1024 ** 3;
const rootVolumeBytes = 100_861_726_720;
/** The share of a device that ext4 reports as its size. */
const ext4Ratio = 63 / 64;
const separateDiskGib = { nas: 7452, server: 5589 };

const localLvm: StorageSpec = {
  ...localZfs,
  storage: 'local-lvm',
  type: 'lvmthin',
  configuration: { vgname: 'pve', thinpool: 'data' },
};
const tank: StorageSpec = {
  ...localZfs,
  storage: 'tank',
  configuration: { pool: 'tank', mountpoint: '/tank', sparse: 1 },
};
const directoryPaths = {
  systemFolder: '/mnt/backup',
  mountedDisk: '/mnt/backup',
  dataset: '/tank/dumps',
  managedDisk: '/mnt/pve/dumps',
};

/** Describes the cluster as it was before its history: each guest has only its system disk. */
export function toClusterSpec(plan: SitePlan, name: string): ClusterSpec {
  const storages = [{ ...local, totalGib: 900 }, plan.layout === 'lvm' ? localLvm : localZfs];
  if (plan.layout === 'ceph') storages.push(ceph);
  if (plan.hasTank) storages.push(tank);
  return {
    name,
    release: plan.release,
    standalone: plan.nodes.length === 1,
    hasBackupJob: false,
    nodes: plan.nodes.map((node) => ({ name: node, ip: addressesOf(node)[0], updates: 'current' })),
    storages: [...storages, ...plan.jobs.flatMap(targetStorage)],
    guests: plan.guests.map(({ vmid, type, name: guestName, node, disks: [disk = assert.fail()] }) => ({
      vmid,
      type,
      name: guestName,
      node,
      storage: disk.storage,
      diskGib: disk.gib,
      ageHours: (plan.historyDays + 1) * 24,
    })),
  };
}

function targetStorage({ storage, target }: JobPlan): StorageSpec[] {
  if (target.kind !== 'directory') {
    const spec = target.kind === 'nas' ? nfs : backupServer;
    const configuration = { ...spec.configuration, server: target.address };
    return [{ ...spec, storage, content: 'backup', files: [], configuration }];
  }
  if (target.on === 'local') return [];
  const configuration = {
    path: directoryPaths[target.on],
    ...(target.isMarkedAsMountPoint && { is_mountpoint: '1' }),
  };
  return [{ storage, type: 'dir', content: 'backup', totalGib: 900, configuration }];
}

/** Gives the nodes their pools and addresses, and each storage the sizes that follow from its place. */
export function installHardware(plan: SitePlan, cluster: SimCluster, random: Random): void {
  for (const node of cluster.nodes.values()) {
    node.secondAddress = addressesOf(node.name)[1];
    installPools(cluster, node, poolsOf(plan, node.name, random), random);
  }
  for (const { storage: name, target } of plan.jobs) {
    if (target.kind === 'directory') continue;
    const storage = cluster.volumes.storage(name) ?? assert.fail();
    const { usedBytes, totalBytes } = hostUsage(cluster, target, random);
    storage.usedBytes.set('', usedBytes);
    storage.totalBytesByNode = new Map(['', ...plan.nodes].map((node) => [node, totalBytes]));
  }
}

function randomBytes(random: Random, minGib: number, maxGib: number): number {
  return random.between(minGib * 1024, maxGib * 1024) * 1024 ** 2;
}

function poolsOf(plan: SitePlan, node: string, random: Random): SimPool[] {
  const share = (name: string, limitBytes?: number) => ({
    name,
    usedBytes: randomBytes(random, 30, 60),
    limitBytes,
  });
  const pool = (kind: SimPool['kind'], name: string, disks: string[], sizeGib: number): SimPool => ({
    kind,
    name,
    disks,
    sizeBytes: sizeGib * gib,
    usedBytes: kind === 'lvm' ? (sizeGib - 16) * gib : randomBytes(random, 250, 500),
    holdsSystem: disks.includes('sda'),
    storages: [],
  });
  const isLvm = plan.layout === 'lvm';
  const system = isLvm ? pool('lvm', 'pve', ['sda'], 1862) : pool('zfs', 'rpool', ['sda', 'sdb'], 1856);
  const localShare = share('local', isLvm ? rootVolumeBytes : undefined);
  const guestQuota = random.next() < 0.25 ? 1000 * gib : undefined;
  system.storages.push(localShare, isLvm ? share('local-lvm', 1710 * gib) : share('local-zfs', guestQuota));
  const second = pool('zfs', 'tank', ['sdc', 'sdd'], random.pick([1856, 3712]));
  second.storages.push(share('tank'));
  const pools = plan.hasTank ? [system, second] : [system];
  for (const { storage, target } of plan.jobs) {
    if (target.on === 'systemFolder')
      system.storages.push(
        isLvm ? { ...localShare, name: storage } : { name: storage, usedBytes: systemBytes },
      );
    if (target.on === 'dataset')
      second.storages.push(share(storage, target.hasQuota ? 500 * gib : undefined));
    if (target.on === 'managedDisk' || target.on === 'mountedDisk')
      pools.push({
        ...pool('ext4', storage, ['sde'], 2794),
        hasMountUnit: target.on === 'managedDisk',
        storages: [share(storage, 2794 * gib * ext4Ratio)],
      });
    if (target.on === 'node' && target.besideStorage === null && node === firstNode)
      pools.push(pool('ext4', 'datastore', ['sdf'], separateDiskGib.server));
  }
  return pools;
}

function hostUsage(cluster: SimCluster, host: HostPlan, random: Random) {
  const usedBytes = randomBytes(random, 60, 120);
  if (host.besideStorage === null) {
    const diskGib = host.guest?.disks.at(-1)?.gib ?? separateDiskGib[host.kind];
    return { usedBytes, totalBytes: diskGib * gib * ext4Ratio };
  }
  const node = cluster.nodes.get(firstNode) ?? assert.fail();
  if (host.besideStorage === 'local') return { usedBytes: node.usedRootBytes, totalBytes: node.rootBytes };
  return { usedBytes, totalBytes: usedBytes + cluster.volumes.freeBytes(firstNode, host.besideStorage) };
}
