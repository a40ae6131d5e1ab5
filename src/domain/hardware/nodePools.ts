import type { StorageSite } from '../../contract/model/storage/backupCopy.ts';
import { findDisk, possibleDisks } from './findDisk.ts';
import { type Places, part } from './parts.ts';
import {
  fillsDevice,
  haveSameFreeSpace,
  isInDirectory,
  isSameFileSystem,
  type NodeEvidence,
  type Space,
} from './siteEvidence.ts';

/** The directories that the installer leaves on the root file system. */
const systemDirectories = ['/var', '/etc', '/usr', '/root', '/opt', '/home'];

/** Finds the pool below a directory of one node. Proxmox lists no mounts, so paths and sizes are the evidence. */
export class NodePools {
  /** Where the root file system is. */
  readonly root: Places;
  readonly #node: NodeEvidence;
  readonly #storages: readonly StorageSite[];
  readonly #zfsPools: readonly string[];
  readonly #volumeGroups: readonly string[];

  constructor(node: NodeEvidence, storages: readonly StorageSite[]) {
    this.#node = node;
    this.#storages = storages.filter(({ nodes }) => nodes?.includes(node.name) !== false);
    const namesOf = (listed: NodeEvidence['zfsPools'], types: readonly string[]): string[] => {
      const configured = this.#storages.filter(
        ({ type, isShared }) => !isShared && types.includes(type ?? ''),
      );
      return [
        ...new Set([...listed.map(({ name }) => name), ...configured.flatMap(({ pool }) => pool ?? [])]),
      ];
    };
    this.#zfsPools = namesOf(node.zfsPools, ['zfspool']);
    this.#volumeGroups = namesOf(node.volumeGroups, ['lvm', 'lvmthin']);
    this.root = this.#findRoot();
  }

  /** Returns the physical disks of each pool, and the possible disks of each device that matches none. */
  disksByPool(): Map<string, Places> {
    const { zfsPools, volumeGroups, devices } = this.#node;
    const disksOf = (names: readonly string[]): Places => [
      ...new Set(names.map((name) => this.diskOf(name))),
    ];
    const unmatched = [...zfsPools, ...volumeGroups]
      .flatMap((pool) => pool.devices)
      .filter((name) => findDisk(name, devices) === null);
    const possible = unmatched.length === 0 ? [] : possibleDisks(this.#node);
    // It may also be a disk that Proxmox does not list, such as an iSCSI LUN.
    const placesOf = (name: string): Places =>
      [...possible, name].map((disk) => part.disk(this.#node.name, disk));
    return new Map([
      ...unmatched.map((name) => [this.diskOf(name), placesOf(name)] as const),
      ...zfsPools.map((pool) => [this.#pool('zfs', pool.name), disksOf(pool.devices)] as const),
      ...volumeGroups.map((group) => [this.#pool('lvm', group.name), disksOf(group.devices)] as const),
      ...devices
        .filter(({ isMounted }) => isMounted)
        .map(({ path }) => [this.#pool('own', path), disksOf([path])] as const),
    ]);
  }

  /** Returns the physical disk that contains a device, or the device itself if that is not known. */
  diskOf(name: string): string {
    const { name: node, devices } = this.#node;
    const disk = findDisk(name, devices);
    return disk === null ? part.device(node, name.replace(/-part\d+$/, '')) : part.disk(node, disk);
  }

  /** Locates a local storage. */
  placesOfStorage({ name, type, pool, path }: StorageSite): Places {
    if (pool !== null) return [this.#pool(type === 'zfspool' ? 'zfs' : 'lvm', pool)];
    if (path === null) return [this.#pool('own', name)];
    return this.placesOfDirectory(path, this.#node.storages[name] ?? null, name);
  }

  /** Locates a directory or device that a guest uses directly, whose size is not known. */
  placesOfHostPath(path: string): Places {
    const [, zfsPool] = /^\/dev\/zvol\/([^/]+)\//.exec(path) ?? [];
    if (zfsPool !== undefined) return [this.#pool('zfs', zfsPool)];
    const group = this.#volumeGroups.find(
      (name) => path.startsWith(`/dev/${name}/`) || path.startsWith(`/dev/mapper/${name}-`),
    );
    if (group !== undefined) return [this.#pool('lvm', group)];
    if (path.startsWith('/dev/')) return [this.diskOf(path)];
    const storage = this.#storageAround(path, () => true);
    if (storage === undefined) return this.placesOfDirectory(path, null, path);
    return [part.storage(storage.name, storage.isShared ? null : this.#node.name)];
  }

  /**
   * Locates a directory.
   *
   * @param owner names its file system if that is on a device of its own.
   */
  placesOfDirectory(path: string | null, space: Space | null, owner: string): Places {
    // A directory whose disk is not mounted is on the root file system, whatever its path suggests.
    if (isSameFileSystem(space, this.#node.root)) return this.root;
    const known = this.#findByPath(path ?? '', space) ?? this.#findBySize(space);
    if (known !== null) return known;
    const own = this.#pool('own', this.#firstDirectoryWith(space)?.name ?? owner);
    const isSystemPath = systemDirectories.some((directory) => isInDirectory(path ?? '', directory));
    if (space === null || this.#node.root === null)
      return isSystemPath ? this.root : [...this.root, ...this.#poolsWithRoom(space), own, part.elsewhere];
    const devices = this.#mountedDevices(space);
    if (devices.length > 0) return devices.length === 1 ? devices : [own];
    const pools = this.#poolsWithRoom(space);
    if (isSystemPath && this.root.every((id) => pools.includes(id))) return this.root;
    if (this.#node.devices.length === 0) return [own];
    // No mounted disk has this size. It is a dataset with a quota, a logical volume, a software RAID or a network mount.
    return [...pools, own, part.elsewhere];
  }

  #findRoot(): Places {
    const { root, zfsPools, volumeGroups } = this.#node;
    // These are the installer's names. A storage can be configured for nodes that lack its pool, so the node's lists come first.
    const hasZfsRoot = zfsPools.some(({ name }) => name === 'rpool');
    const hasLvmRoot = volumeGroups.some(({ name }) => name === 'pve');
    if (hasZfsRoot !== hasLvmRoot)
      return [hasZfsRoot ? this.#pool('zfs', 'rpool') : this.#pool('lvm', 'pve')];
    const installed = [
      ...(this.#zfsPools.includes('rpool') ? [this.#pool('zfs', 'rpool')] : []),
      ...(this.#volumeGroups.includes('pve') ? [this.#pool('lvm', 'pve')] : []),
    ];
    const found = [this.zfsPoolsWithFreeSpace(root), installed, this.#mountedDevices(root)];
    return (
      found.find((places) => places.length > 0) ?? [
        ...this.#volumeGroups.map((name) => this.#pool('lvm', name)),
        this.#pool('own', '/'),
      ]
    );
  }

  #findByPath(path: string, space: Space | null): Places | null {
    const share = this.#storageAround(path, isNetworkMount);
    if (share !== undefined) return [part.storage(share.name, null)];
    // A pool is often mounted below /mnt, but so is a disk that only has the same name.
    const parents = this.#mountedDevices(space).length > 0 ? [''] : ['', '/mnt', '/mnt/datastore'];
    const name =
      this.#storageAround(path, ({ type }) => type === 'zfspool')?.pool ??
      this.#zfsPools.find((pool) => parents.some((parent) => isInDirectory(path, `${parent}/${pool}`)));
    return name !== undefined && this.#zfsPoolHasRoom(name, space) ? [this.#pool('zfs', name)] : null;
  }

  #findBySize(space: Space | null): Places | null {
    const { root, storages } = this.#node;
    const isZfsRoot = this.root.includes(this.#pool('zfs', 'rpool'));
    const found = [
      ...this.zfsPoolsWithFreeSpace(space),
      ...(isZfsRoot && haveSameFreeSpace(space, root) ? this.root : []),
      ...this.#storages
        .filter((storage) => isNetworkMount(storage) && isSameFileSystem(space, storages[storage.name]))
        .map(({ name }) => part.storage(name, null)),
    ];
    return found.length === 0 ? null : [...new Set([...found, ...this.#mountedDevices(space)])];
  }

  /** Returns the ZFS pools of which a file system may be a dataset. */
  zfsPoolsWithFreeSpace(space: Space | null): string[] {
    const pools = this.#storages.flatMap(({ name, type, pool }) =>
      type === 'zfspool' && haveSameFreeSpace(space, this.#node.storages[name]) ? (pool ?? []) : [],
    );
    return [...new Set(pools)].map((name) => this.#pool('zfs', name));
  }

  #zfsPoolHasRoom(name: string, space: Space | null): boolean {
    const pool = this.#node.zfsPools.find((candidate) => candidate.name === name)?.space;
    return pool == null || space === null || space.freeBytes <= pool.freeBytes + pool.totalBytes / 100;
  }

  #poolsWithRoom(space: Space | null): string[] {
    return [
      ...this.#zfsPools
        .filter((name) => this.#zfsPoolHasRoom(name, space))
        .map((name) => this.#pool('zfs', name)),
      ...this.#node.volumeGroups
        .filter((group) => group.space === null || group.space.totalBytes >= (space?.totalBytes ?? 0))
        .map(({ name }) => this.#pool('lvm', name)),
    ];
  }

  #mountedDevices(space: Space | null): string[] {
    return this.#node.devices
      .filter(({ isMounted, sizeBytes }) => isMounted && fillsDevice(space, sizeBytes))
      .map(({ path }) => this.#pool('own', path));
  }

  #firstDirectoryWith(space: Space | null): StorageSite | undefined {
    return this.#storages.find(
      ({ name, path }) => path !== null && isSameFileSystem(space, this.#node.storages[name]),
    );
  }

  /** Returns the innermost storage that contains a path. */
  #storageAround(path: string, matches: (storage: StorageSite) => boolean): StorageSite | undefined {
    return this.#storages
      .filter((storage) => storage.path !== null && matches(storage) && isInDirectory(path, storage.path))
      .sort((a, b) => (b.path?.length ?? 0) - (a.path?.length ?? 0))[0];
  }

  #pool(type: 'zfs' | 'lvm' | 'own', name: string): string {
    return part.pool(this.#node.name, type, name);
  }
}

/** Whether Proxmox mounts a storage from the network. */
export function isNetworkMount({ type }: Pick<StorageSite, 'type'>): boolean {
  return ['nfs', 'cifs', 'cephfs', 'glusterfs'].includes(type ?? '');
}
