/** What each type of Proxmox storage can do with guest volumes. */

/** The settings of a storage that determine its capabilities. */
export interface StorageTraits {
  readonly type: string | null;
  /** Whether ZFS thin provisioning is enabled. */
  readonly isSparse?: boolean;
  /** The option `snapshot-as-volume-chain`; `null` if it could not be read. */
  readonly hasVolumeChains?: boolean | null;
}

/** The capabilities of a storage. */
export interface StorageCapabilities {
  /** Whether Proxmox can create, resize and delete volumes. An iSCSI or NVMe target only has those of its server. */
  readonly canAllocate: boolean;
  /** The formats of new VM disks; `null` if they are unknown. */
  readonly formats: readonly string[] | null;
  /** Whether a VM's disk occupies space only as it is written. */
  readonly isThin: boolean;
  /** `native` snapshots work with every volume, and `qcow2` ones only with that format. */
  readonly snapshots: 'native' | 'qcow2' | 'none' | 'unknown';
  readonly rollsBackOnlyToLatest: boolean;
  /** Whether it supports linked clones, for which converting a guest to a template renames its volumes. */
  readonly hasBaseVolumes: boolean;
  /** Whether its content list has every disk. LVM omits a volume that has a cache or a manual snapshot. */
  readonly listsEveryDisk: boolean;
  /** What a migration can copy if the storage is not shared. */
  readonly migration: 'withSnapshots' | 'volumes' | 'none';
}

/** A third-party plugin, or a storage whose type was not reported. */
const unknownType: StorageCapabilities = {
  canAllocate: true,
  formats: null,
  isThin: false,
  snapshots: 'unknown',
  rollsBackOnlyToLatest: false,
  hasBaseVolumes: true,
  listsEveryDisk: false,
  migration: 'none',
};
const files: StorageCapabilities = {
  ...unknownType,
  formats: ['raw', 'qcow2', 'vmdk'],
  isThin: true,
  snapshots: 'qcow2',
  listsEveryDisk: true,
};
const thinPool: StorageCapabilities = {
  ...unknownType,
  formats: ['raw'],
  isThin: true,
  snapshots: 'native',
  listsEveryDisk: true,
};
const zfs: StorageCapabilities = { ...thinPool, isThin: false, rollsBackOnlyToLatest: true };
const blockDevices: StorageCapabilities = {
  ...unknownType,
  formats: ['raw'],
  snapshots: 'none',
  hasBaseVolumes: false,
};

const capabilitiesByType = new Map<string | null, StorageCapabilities>([
  ['dir', { ...files, migration: 'volumes' }],
  ['nfs', files],
  ['cifs', files],
  ['glusterfs', files],
  ['cephfs', files],
  ['btrfs', { ...thinPool, migration: 'withSnapshots' }],
  ['lvmthin', { ...thinPool, listsEveryDisk: false, migration: 'volumes' }],
  ['rbd', thinPool],
  ['zfspool', { ...zfs, migration: 'withSnapshots' }],
  ['zfs', zfs],
  ['lvm', { ...blockDevices, migration: 'volumes', rollsBackOnlyToLatest: true }],
  ['iscsi', { ...blockDevices, canAllocate: false }],
  ['iscsidirect', { ...blockDevices, canAllocate: false }],
  ['nvmeof', { ...blockDevices, canAllocate: false }],
]);

/** Returns the capabilities of a storage. */
export function storageCapabilities({ type, isSparse, hasVolumeChains }: StorageTraits): StorageCapabilities {
  const capabilities = capabilitiesByType.get(type) ?? unknownType;
  if (isSparse === true) return { ...capabilities, isThin: true };
  if (hasVolumeChains === true)
    return {
      ...capabilities,
      formats: type === 'lvm' ? ['raw', 'qcow2'] : capabilities.formats,
      snapshots: 'qcow2',
      rollsBackOnlyToLatest: true,
    };
  return hasVolumeChains === null && type === 'lvm'
    ? { ...capabilities, formats: null, snapshots: 'unknown' }
    : capabilities;
}

/** Returns whether a storage allocates a guest's volumes only as they are written. */
export function isThinType(storage: StorageTraits, kind: 'qemu' | 'lxc' | 'unknown'): boolean {
  // ZFS never reserves space for container volumes.
  return storageCapabilities(storage).isThin || (storage.type === 'zfspool' && kind === 'lxc');
}

/** Returns the format that a VM disk needs for snapshots on a storage type; `null` if it has no such choice. */
export function snapshotFormat(type: string | null = null): 'qcow2' | null {
  return storageCapabilities({ type }).snapshots === 'qcow2' ? 'qcow2' : null;
}

/**
 * Returns whether a migration can copy a volume that no running VM mirrors. Both storages must support the same stream
 * format, and the volume's format is never converted. A target of an unknown type is left to Proxmox.
 */
export function canTransferVolume(
  from: string | null,
  to: string | null,
  format: string,
  hasSnapshots: boolean,
): boolean {
  const target = capabilitiesByType.get(to);
  if (from === null || target === undefined) return true;
  if (from === 'zfspool' || (from === 'btrfs' && hasSnapshots)) return to === from;
  if (to === 'zfspool' || to === 'zfs' || !target.canAllocate) return false;
  return format === 'subvol' ? to === 'dir' || to === 'btrfs' : target.formats?.includes(format) === true;
}

/**
 * Like {@link canTransferVolume}, for local volumes that do not exist yet. Their formats are unknown, so this accepts
 * only a target of the same type, which supports all of them.
 */
export function canTransferEveryVolume(from: string | null, to: string | null): boolean {
  return from === to;
}
