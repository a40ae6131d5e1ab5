import { PveError } from '../pveError.ts';
import type { SimCluster, SimNode } from '../world/model.ts';
import { isOnNode, type SimStorage, totalBytesOn } from '../world/storage.ts';
import { usedBytes } from './clusterResources.ts';
import { poolDiskRows, vdevPaths } from './poolDisks.ts';
import { get, nodeFromPath, type Route, reply } from './route.ts';

const metadataBytes = 1024 ** 3;

/** Routes for a node's ZFS pools, thin pools and physical disks. By default, a node has two mirrored SSDs. */
export const diskRoutes: readonly Route[] = [
  get('/nodes/{node}/disks/zfs', ['/', 'Sys.Audit'], (context) => {
    const node = nodeFromPath(context);
    const health = node.diskFaults.poolHealth ?? 'ONLINE';
    return reply(
      [...zfsPoolsOf(context.view.cluster, node)].map(([name, { size, alloc }]) => ({
        name,
        health,
        size,
        alloc,
        free: size - alloc,
        frag: 9,
        dedup: 1,
      })),
    );
  }),
  get('/nodes/{node}/disks/zfs/{name}', ['/', 'Sys.Audit'], (context) => {
    const node = nodeFromPath(context);
    const { diskFaults } = node;
    const name = context.parameters.name ?? '';
    const pool = zfsPoolsOf(context.view.cluster, node).get(name);
    if (pool === undefined)
      throw new PveError(500, `command '/sbin/zpool status -P ${name}' failed: exit code 1\n`);
    const state = diskFaults.poolHealth ?? 'ONLINE';
    // A mirror is degraded without its second disk, and stops working without both.
    const disks = pool.devices.map((device, index) =>
      vdev(
        device,
        state === 'ONLINE' || (state === 'DEGRADED' && index === 0)
          ? (diskFaults.survivorState ?? 'ONLINE')
          : 'FAULTED',
      ),
    );
    disks[1] = { ...disks[1], cksum: diskFaults.checksumErrors ?? 0 };
    const errors = diskFaults.dataErrors
      ? `${diskFaults.dataErrors} data errors, use '-v' for a list`
      : 'No known data errors';
    const children = [vdev(name, state, [vdev('mirror-0', state, disks)])];
    if (diskFaults.spareState !== undefined)
      children.push({ name: 'spares', leaf: 0, children: [vdev('/dev/sdc1', diskFaults.spareState)] });
    return reply({ name, state, errors, leaf: 0, children });
  }),
  get('/nodes/{node}/disks/lvmthin', ['/', 'Sys.Audit'], (context) => {
    const { name: node, diskFaults } = nodeFromPath(context);
    return reply(
      storagesOf(context.view.cluster, node, 'lvmthin').map((storage) => ({
        vg: storage.configuration.vgname ?? 'pve',
        lv: storage.configuration.thinpool ?? 'data',
        lv_state: 'a',
        lv_size: totalBytesOn(storage, node),
        used: usedBytes(storage, node),
        metadata_size: metadataBytes,
        metadata_used: Math.floor(metadataBytes * (diskFaults.metadataRatio ?? 0.03)),
      })),
    );
  }),
  get('/nodes/{node}/disks/list', ['/nodes/{node}', 'Sys.Audit'], (context) => {
    const node = nodeFromPath(context);
    if (node.pools !== undefined) return reply(poolDiskRows(node, context.query));
    const { nodeId, diskFaults } = node;
    return reply(
      [0, 1].map((index) => ({
        devpath: `/dev/nvme${index}n1`,
        type: 'nvme',
        model: 'Simulated NVMe SSD',
        serial: `SIM${nodeId}0${index}`,
        size: 1_920_383_410_176,
        used: 'BIOS boot',
        osdid: -1,
        health: (index === 1 ? diskFaults.smartHealth : undefined) ?? 'PASSED',
        wearout: (index === 1 ? diskFaults.remainingLifePercent : undefined) ?? 97 - index,
        ...(index === 1 && diskFaults.pendingSectors !== undefined && { devpath: '/dev/sda', type: 'ssd' }),
        ...(context.query.get('skipsmart') === '1' && { health: 'UNKNOWN', wearout: 'N/A' }),
      })),
    );
  }),
  get('/nodes/{node}/disks/smart', ['/', 'Sys.Audit'], (context) => {
    const { pendingSectors, smartHealth: health = 'PASSED' } = nodeFromPath(context).diskFaults;
    const disk = context.query.get('disk');
    if (nodeFromPath(context).pools?.some(({ disks }) => disks.some((name) => disk === `/dev/${name}`)))
      return reply({ health: 'PASSED', type: 'ata', attributes: [] });
    if (disk === '/dev/nvme0n1') return reply({ health: 'PASSED', type: 'text', text: '' });
    if (disk !== (pendingSectors === undefined ? '/dev/nvme1n1' : '/dev/sda'))
      throw new PveError(500, 'not a valid block device\n');
    if (pendingSectors === undefined) return reply({ health, type: 'text', text: '' });
    const attributes = [{ id: '197', name: 'Current_Pending_Sector', raw: String(pendingSectors) }];
    return reply({ health, type: 'ata', attributes });
  }),
];

interface ZfsPool {
  readonly size: number;
  readonly alloc: number;
  readonly devices: readonly string[];
}

/** Returns a node's ZFS pools by name. Unless the node defines them, they derive from its storages. */
function zfsPoolsOf(cluster: SimCluster, node: SimNode): Map<string | undefined, ZfsPool> {
  if (node.pools !== undefined)
    return new Map(
      node.pools
        .filter(({ kind }) => kind === 'zfs')
        .map((pool) => [
          pool.name,
          { size: pool.sizeBytes, alloc: pool.usedBytes, devices: vdevPaths(node, pool) },
        ]),
    );
  const devices = [0, 1].map(
    (index) => `/dev/disk/by-id/nvme-Simulated_NVMe_SSD_SIM${node.nodeId}0${index}-part3`,
  );
  return new Map(
    storagesOf(cluster, node.name, 'zfspool').map((storage) => [
      String(storage.configuration.pool ?? storage.storage).split('/')[0],
      { size: storage.totalBytes, alloc: usedBytes(storage, node.name), devices },
    ]),
  );
}

/** Returns a line of `zpool status` as Proxmox parses it. */
function vdev(name: string, state: string, children?: readonly object[]): object {
  const hasErrors = children === undefined && state === 'FAULTED';
  const counters = { read: 0, write: hasErrors ? 37 : 0, cksum: 0, msg: hasErrors ? 'too many errors' : '' };
  return { name, state, ...counters, ...(children === undefined ? { leaf: 1 } : { leaf: 0, children }) };
}

function storagesOf({ storages }: SimCluster, node: string, type: string): SimStorage[] {
  return storages.filter((storage) => storage.type === type && isOnNode(storage, node));
}
