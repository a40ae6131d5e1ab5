import type { SimNode, SimPool } from '../world/model.ts';
import { get, nodeFromPath, type Route, reply } from './route.ts';

/** Describes the physical disks below a node's {@link SimNode.pools}. */

const usageByKind = { zfs: 'ZFS', lvm: 'LVM', ext4: 'ext4' } as const;

/** Routes for volume groups and for the directories that Proxmox itself has mounted. */
export const poolDiskRoutes: readonly Route[] = [
  get('/nodes/{node}/disks/lvm', ['/', 'Sys.Audit'], (context) => {
    const groups = (nodeFromPath(context).pools ?? []).filter(({ kind }) => kind === 'lvm');
    const children = groups.map((pool) => {
      const sizes = { size: pool.sizeBytes, free: pool.sizeBytes - pool.usedBytes };
      const volumes = pool.disks.map((disk) => ({
        name: `/dev/${disk}${dataPartition(pool)}`,
        leaf: 1,
        ...sizes,
      }));
      return { name: pool.name, leaf: 0, lvcount: pool.storages.length + 1, ...sizes, children: volumes };
    });
    return reply({ leaf: 0, children });
  }),
  get('/nodes/{node}/disks/directory', ['/', 'Sys.Audit'], (context) => {
    const { pools = [], nodeId } = nodeFromPath(context);
    return reply(
      pools
        .filter(({ hasMountUnit }) => hasMountUnit)
        .map(({ name }, index) => ({
          unitfile: `/etc/systemd/system/mnt-pve-${name}.mount`,
          path: `/mnt/pve/${name}`,
          device: `/dev/disk/by-uuid/5d0c1f6e-7a42-4b19-9c35-${`${nodeId}${index}`.padStart(12, '0')}`,
          type: 'ext4',
          options: 'defaults',
        })),
    );
  }),
];

/** Returns the devices that `zpool status` names for a pool. */
export function vdevPaths(node: SimNode, pool: SimPool): string[] {
  return pool.disks.map((disk) => `${linkOf(node, disk)}-part${dataPartition(pool)}`);
}

/** Returns the rows of `/disks/list`. Without partitions, a disk shows the usage of its first one. */
export function poolDiskRows(node: SimNode, query: URLSearchParams): object[] {
  const health = query.get('skipsmart') === '1' ? 'UNKNOWN' : 'PASSED';
  return (node.pools ?? []).flatMap((pool) =>
    pool.disks.flatMap((disk): object[] => {
      const usages = [...(pool.holdsSystem ? ['BIOS boot', 'EFI'] : []), usageByKind[pool.kind]];
      const row = {
        devpath: `/dev/${disk}`,
        by_id_link: linkOf(node, disk),
        type: 'hdd',
        model: 'Simulated_Disk',
        serial: serialOf(node, disk),
        size: pool.sizeBytes,
        used: usages[0],
        osdid: -1,
        health,
        wearout: 'N/A',
      };
      if (query.get('include-partitions') !== '1') return [row];
      const partitions = usages.map((used, index) => ({
        devpath: `${row.devpath}${index + 1}`,
        parent: row.devpath,
        type: 'partition',
        size: index + 1 === dataPartition(pool) ? pool.sizeBytes : 1024 ** (index + 2),
        used,
        osdid: -1,
        ...(used === 'ext4' && { mounted: 1 }),
      }));
      return [{ ...row, used: 'partitions' }, ...partitions];
    }),
  );
}

function dataPartition({ holdsSystem }: SimPool): number {
  return holdsSystem ? 3 : 1;
}

function serialOf({ nodeId }: SimNode, disk: string): string {
  return `SIM${nodeId}${disk.toUpperCase()}`;
}

function linkOf(node: SimNode, disk: string): string {
  return `/dev/disk/by-id/ata-Simulated_Disk_${serialOf(node, disk)}`;
}
