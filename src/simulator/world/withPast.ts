import type { ClusterSpec } from './clusterSpec.ts';
import { iceLake, skylake } from './cpuModels.ts';
import type { GuestSpec } from './guestSpec.ts';
import type { StorageSpec } from './storageSpec.ts';

/** Adds what a cluster collects over years of use. None of it is a fault, so none of it may raise a warning. */

/** A VM that never starts, and only owns the data disk of another one. */
export const diskOwnerVmid = 8001;

const storages: readonly StorageSpec[] = [
  {
    storage: 'old-nas',
    type: 'nfs',
    content: 'images,rootdir,backup',
    shared: true,
    totalGib: 8_000,
    configuration: { server: '192.0.2.40', export: '/pve', path: '/mnt/pve/old-nas' },
  },
  // An iSCSI target reports no size.
  {
    storage: 'san',
    type: 'iscsi',
    content: 'images',
    shared: true,
    totalGib: 0,
    configuration: { portal: '192.0.2.41', target: 'iqn.2016-04.net.example:pve' },
  },
  {
    storage: 'san-lvm',
    type: 'lvm',
    content: 'images,rootdir',
    shared: true,
    totalGib: 4_000,
    configuration: { vgname: 'san', base: 'san:0.0.0.scsi-36001405' },
  },
  {
    storage: 'thick',
    type: 'zfspool',
    content: 'images,rootdir',
    totalGib: 2_000,
    configuration: { pool: 'thick' },
  },
];

/** The VM that uses a local volume of another owner, which Proxmox does not migrate. */
export const foreignLocalDiskVmid = 8003;

const guests: readonly Omit<GuestSpec, 'node'>[] = [
  { vmid: diskOwnerVmid, name: 'data-disks', storage: 'old-nas', status: 'stopped' },
  {
    vmid: 8002,
    name: 'ledger',
    storage: 'old-nas',
    cpuType: 'Icelake-Server-noTSX',
    foreignDisk: { storage: 'old-nas', owner: diskOwnerVmid, suffix: 'disk-0' },
  },
  {
    vmid: foreignLocalDiskVmid,
    name: 'kube-worker',
    storage: 'thick',
    bridge: 'tenants',
    vlan: 20,
    foreignDisk: { storage: 'thick', owner: 9999, suffix: 'pvc-5d1c' },
  },
  {
    vmid: 8004,
    name: 'builder',
    storage: 'san-lvm',
    cpuType: 'host',
    isNew: true,
    predecessor: { name: 'old-wiki', type: 'qemu', storage: 'old-nas' },
  },
  {
    vmid: 8005,
    type: 'lxc',
    name: 'print',
    storage: 'thick',
    bridge: 'office',
    isNew: true,
    predecessor: { name: 'old-fax', type: 'qemu', storage: 'old-nas' },
  },
];

/** Returns a cluster with reused VMIDs, foreign volumes, iSCSI, thick ZFS, SDN, and an older CPU in its second node. */
export function withPast(spec: ClusterSpec): ClusterSpec {
  const node = spec.nodes[0]?.name ?? '';
  return {
    ...spec,
    nodes: spec.nodes.map((other, index) => ({ ...other, cpuModel: index === 1 ? skylake : iceLake })),
    storages: [...spec.storages, ...storages],
    guests: [
      ...spec.guests.filter(({ vmid }) => !guests.some((added) => added.vmid === vmid)),
      ...guests.map((guest) => ({ ...guest, node, memoryGib: 1 })),
    ],
    vnets: new Map([
      ['office', { isVlanAware: false }],
      ['tenants', { isVlanAware: true }],
    ]),
  };
}
