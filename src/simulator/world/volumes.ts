import type { GuestType } from './guestType.ts';
import { type SimStorage, totalBytesOn } from './storage.ts';

/** Allocates and frees the volumes on simulated storages. */

/** Volume content types, as named in the storage configuration. */
export type VolumeContent = 'images' | 'rootdir' | 'iso' | 'vztmpl' | 'import' | 'snippets' | 'backup';

/** The metadata that a storage keeps with a backup. */
export interface BackupMetadata {
  readonly type: GuestType;
  /** The `identity` of the saved guest. */
  readonly identity?: string;
  notes: string | null;
  /** Protected from deletion. */
  isProtected: boolean;
  /** The guest's configuration file at the time of the backup. */
  readonly config: string;
  /** The part of the archive that is corrupt, if any. Proxmox notices damaged `data` only during a restore. */
  damage?: 'header' | 'data';
  /** The result of a backup server's last verification. */
  verification?: 'ok' | 'failed';
}

/** One volume of a storage: a disk, an image, a template. */
export interface Volume {
  /** `storage:name`. */
  readonly volid: string;
  readonly storage: string;
  /** The node that stores the volume; empty on a shared storage. */
  readonly node: string;
  readonly content: VolumeContent;
  readonly format: string;
  /** The owning guest; null for ISO images and templates. */
  readonly vmid: number | null;
  /** Seconds since the epoch. */
  readonly ctime: number;
  /** Whether QEMU on another host has it open. */
  readonly isLocked?: boolean;
  /** Base volume of a linked clone. */
  readonly parent: string | null;
  sizeBytes: number;
  /** The size of the disk inside an image to import, if it differs from the file's size. */
  readonly virtualBytes?: number;
  /** The space that it occupies, which can be less than its size, as with thin provisioning. */
  allocatedBytes: number;
  readonly backup?: BackupMetadata;
  /** Set for a logical volume with a cache or a manual snapshot, which Proxmox can use but does not list. */
  isUnlisted?: boolean;
}

/** A failed storage operation. The message becomes the task's error. */
export class StorageError extends Error {
  override readonly name = 'StorageError';
}

/** A volume to create. */
export interface NewVolume {
  readonly vmid: number;
  readonly type: GuestType;
  readonly sizeBytes: number;
  readonly nowMs: number;
  /** The base volume of a linked clone, which uses almost no space. */
  readonly parent?: Volume;
  /** The requested format, if the storage supports several. */
  readonly format?: string;
  /** The end of the volume name, such as `cloudinit`. Defaults to the next free `disk-N`. */
  readonly suffix?: string;
}

/** All volumes of a cluster, and the free space on its storages. */
export class VolumeStore {
  readonly #storages: Map<string, SimStorage>;
  readonly #deletedDisks = new Set<string>();
  readonly #byKey = new Map<string, Volume>();

  constructor(storages: readonly SimStorage[]) {
    this.#storages = new Map(storages.map((storage) => [storage.storage, storage]));
  }

  addStorage(storage: SimStorage): void {
    this.#storages.set(storage.storage, storage);
  }

  storage(name: string): SimStorage | undefined {
    return this.#storages.get(name);
  }

  /** Finds a volume on a node's local storage or on a shared storage. */
  find(node: string, volid: string): Volume | undefined {
    const storage = this.#storages.get(storageOf(volid));
    return storage === undefined ? undefined : this.#byKey.get(keyOf(storage.shared ? '' : node, volid));
  }

  /** Lists the volumes on a storage. For a local storage, only those on the given node are included. */
  listByStorage(node: string, name: string): Volume[] {
    const storage = this.#storages.get(name);
    if (storage === undefined) return [];
    const nodeKey = storage.shared ? '' : node;
    return [...this.#byKey.values()].filter((volume) => volume.storage === name && volume.node === nodeKey);
  }

  get all(): Iterable<Volume> {
    return this.#byKey.values();
  }

  listByGuest(vmid: number): Volume[] {
    return [...this.#byKey.values()].filter((volume) => volume.vmid === vmid);
  }

  /** Stores a volume without changing the storage's usage. */
  put(volume: Volume): void {
    this.#byKey.set(keyOf(volume.node, volume.volid), volume);
    this.#deletedDisks.delete(volume.volid);
  }

  /** Whether a guest's disk has existed, and was deleted on some node. */
  wasDeleted(volid: string): boolean {
    return this.#deletedDisks.has(volid);
  }

  freeBytes(node: string, name: string): number {
    const storage = this.#storages.get(name);
    if (storage === undefined) return 0;
    return totalBytesOn(storage, node) - (storage.usedBytes.get(storage.shared ? '' : node) ?? 0);
  }

  /** Creates a guest volume. Throws {@link StorageError} with the storage's message if it is full. */
  allocate(node: string, name: string, requested: NewVolume): Volume {
    const storage = this.#storages.get(name);
    if (storage === undefined) throw new StorageError(`storage '${name}' does not exist`);
    const nodeKey = storage.shared ? '' : node;
    if (storage.configuration.disable === 1) throw new StorageError(`storage '${name}' is disabled`);
    if (storage.type.startsWith('iscsi')) throw new StorageError("can't allocate space in iscsi storage");
    const unsharedBytes = requested.parent === undefined ? requested.sizeBytes : 0;
    const content = requested.type === 'qemu' ? 'images' : 'rootdir';
    const allocatedBytes = isThin(storage, content)
      ? Math.min(unsharedBytes, thinInitialBytes)
      : unsharedBytes;
    const format = formatForNewVolume(storage, requested);
    const file = this.#nextFreeName(storage, nodeKey, requested, format);
    if (this.#byKey.has(keyOf(nodeKey, `${name}:${file}`)))
      throw new StorageError(`disk image '${name}:${file}' already exists`);
    const volume: Volume = {
      volid: `${name}:${requested.parent === undefined ? '' : `${nameOf(requested.parent.volid)}/`}${file}`,
      storage: name,
      node: nodeKey,
      content,
      format,
      vmid: requested.vmid,
      ctime: Math.floor(requested.nowMs / 1000),
      parent: requested.parent?.volid ?? null,
      sizeBytes: requested.sizeBytes,
      allocatedBytes,
    };
    this.add(volume);
    return volume;
  }

  /** Adds a new volume. Throws {@link StorageError} with the storage's message if it is full. */
  add(volume: Volume): void {
    const storage = this.#storages.get(volume.storage);
    if (storage === undefined) throw new StorageError(`storage '${volume.storage}' does not exist`);
    if (volume.allocatedBytes > this.freeBytes(volume.node, volume.storage))
      throw new StorageError(outOfSpaceMessage(storage, nameOf(volume.volid)));
    this.put(volume);
    this.#adjustUsage(storage, volume.node, volume.allocatedBytes);
  }

  /** Throws {@link StorageError} if there is not enough space for the growth. */
  resize(volume: Volume, sizeBytes: number): void {
    const storage = this.#storages.get(volume.storage);
    if (storage === undefined) throw new StorageError(`storage '${volume.storage}' does not exist`);
    const growthBytes = isThin(storage, volume.content) ? 0 : sizeBytes - volume.sizeBytes;
    if (growthBytes > this.freeBytes(volume.node, volume.storage))
      throw new StorageError(outOfSpaceMessage(storage, nameOf(volume.volid)));
    this.#adjustUsage(storage, volume.node, growthBytes);
    volume.sizeBytes = sizeBytes;
    volume.allocatedBytes += growthBytes;
  }

  free(volume: Volume): void {
    if (!this.#byKey.delete(keyOf(volume.node, volume.volid))) return;
    if (volume.content === 'images' || volume.content === 'rootdir') this.#deletedDisks.add(volume.volid);
    const storage = this.#storages.get(volume.storage);
    if (storage !== undefined) this.#adjustUsage(storage, volume.node, -volume.allocatedBytes);
  }

  rename(volume: Volume, volid: string): void {
    this.#byKey.delete(keyOf(volume.node, volume.volid));
    this.put({ ...volume, volid });
  }

  /** Whether a linked clone depends on this volume. */
  isBaseInUse(volume: Volume): boolean {
    return [...this.#byKey.values()].some((other) => other.parent === volume.volid);
  }

  /** Moves a guest's local volumes to its new node. */
  moveGuest(vmid: number, from: string, to: string, staying: readonly Volume[] = []): void {
    for (const volume of this.listByGuest(vmid)) {
      if (volume.node !== from || volume.content === 'backup' || staying.includes(volume)) continue;
      this.#byKey.delete(keyOf(volume.node, volume.volid));
      this.put({ ...volume, node: to });
      const storage = this.#storages.get(volume.storage);
      if (storage === undefined) continue;
      this.#adjustUsage(storage, from, -volume.allocatedBytes);
      this.#adjustUsage(storage, to, volume.allocatedBytes);
    }
  }

  #adjustUsage(storage: SimStorage, nodeKey: string, bytes: number): void {
    const used = storage.usedBytes.get(nodeKey) ?? 0;
    storage.usedBytes.set(nodeKey, Math.min(totalBytesOn(storage, nodeKey), Math.max(0, used + bytes)));
  }

  #nextFreeName(storage: SimStorage, nodeKey: string, requested: NewVolume, format: string): string {
    if (requested.suffix !== undefined)
      return fileName(storage, requested.type, requested.vmid, 'vm', requested.suffix, format);
    const taken = new Set([...this.#byKey.values()].filter(({ node }) => node === nodeKey).map(baseName));
    for (let index = 0; ; index += 1) {
      const file = fileName(storage, requested.type, requested.vmid, 'vm', `disk-${index}`, format);
      if (!taken.has(baseName({ storage: storage.storage, volid: file }))) return file;
    }
  }
}

/** The initial allocation of a new thin-provisioned disk. */
const thinInitialBytes = 1024 ** 3;

/** Thin-provisioned storage types, on which a disk of any size can be created. */
const thinTypes: ReadonlySet<string> = new Set(['lvmthin', 'rbd', 'dir', 'nfs', 'cifs', 'btrfs', 'cephfs']);

/** ZFS reserves a VM disk's full size unless the storage is sparse. A container's disk has only a quota. */
function isThin({ type, configuration }: SimStorage, content: VolumeContent): boolean {
  return (
    thinTypes.has(type) ||
    (type === 'zfspool' && (content === 'rootdir' || Number(configuration.sparse ?? 0) === 1))
  );
}

/** Returns the storage name of a volume ID: `local` for `local:iso/debian.iso`. */
export function storageOf(volid: string): string {
  return volid.slice(0, Math.max(0, volid.indexOf(':')));
}

function nameOf(volid: string): string {
  return volid.slice(volid.indexOf(':') + 1);
}

function keyOf(node: string, volid: string): string {
  return `${node} ${volid}`;
}

/** Returns a volume's storage and file name, without its extension and without a linked clone's base volume. */
function baseName({ storage, volid }: Pick<Volume, 'storage' | 'volid'>): string {
  return `${storage} ${volid.slice(Math.max(volid.lastIndexOf('/'), volid.indexOf(':')) + 1).replace(/\.\w+$/, '')}`;
}

function isFileStorage({ type }: SimStorage): boolean {
  return type === 'dir' || type === 'nfs' || type === 'cifs' || type === 'cephfs';
}

/** Disks created through the API are raw by default. Linked clones need another format. */
function formatForNewVolume(storage: SimStorage, { type, format, parent, suffix }: NewVolume): string {
  if (!isFileStorage(storage) || type === 'lxc' || parent !== undefined || suffix !== undefined)
    return defaultFormat(storage, type);
  return format ?? 'raw';
}

/** Returns the format that Proxmox's web interface selects by default. */
export function defaultFormat(storage: SimStorage, type: GuestType): string {
  if (isFileStorage(storage)) return type === 'qemu' ? 'qcow2' : 'raw';
  return storage.type === 'zfspool' && type === 'lxc' ? 'subvol' : 'raw';
}

/** Returns a guest volume's name without the storage prefix, following the storage type's convention. */
export function fileName(
  storage: SimStorage,
  type: GuestType,
  vmid: number,
  prefix: 'vm' | 'base',
  suffix: string,
  format: string = defaultFormat(storage, type),
): string {
  if (isFileStorage(storage)) return `${vmid}/${prefix}-${vmid}-${suffix}.${format}`;
  return `${format === 'subvol' && prefix === 'vm' ? 'subvol' : prefix}-${vmid}-${suffix}`;
}

/** Returns the out-of-space error of a storage type. */
function outOfSpaceMessage(storage: SimStorage, file: string): string {
  switch (storage.type) {
    case 'zfspool':
      return `zfs error: cannot create '${storage.configuration.pool ?? storage.storage}/${file}': out of space`;
    case 'rbd':
      return `rbd create '${file}' error: rbd: create error: (28) No space left on device`;
    default:
      return `unable to create image: qemu-img: ${storage.configuration.path ?? storage.storage}/images/${file}: Could not write: No space left on device`;
  }
}
