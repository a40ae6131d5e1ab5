import { gib, mib } from '../../base/units.ts';
import { PveError, parameterError } from '../pveError.ts';
import {
  diskDefaultKey,
  disksOf,
  formatDisk,
  isCdrom,
  isCloudInit,
  isDiskKey,
  parseAllocation,
  parseDisk,
} from '../world/guestDisks.ts';
import type { GuestType } from '../world/guestType.ts';
import { formatPropertyString, formatSize, type Options } from '../world/propertyString.ts';
import { isOnNode, type SimStorage, takesContent } from '../world/storage.ts';
import { defaultFormat, StorageError, storageOf, type Volume } from '../world/volumes.ts';
import { checkImport, importSource } from './diskImport.ts';
import { requirePrivileges, type WriteContext } from './writeContext.ts';

/** Validates, creates and frees the disks that a write refers to. */

const cloudInitBytes = 4 * mib;

/** Returns the named storage, or throws 500. */
export function requireStorage({ view }: WriteContext, name: string): SimStorage {
  const storage = view.cluster.volumes.storage(name);
  if (storage === undefined) throw new PveError(500, `storage '${name}' does not exist\n`);
  return storage;
}

/** Returns a storage for guest disks. Throws 400 for the wrong content type, and 403 without the privilege. */
export function requireDiskStorage(context: WriteContext, type: GuestType, name: string): SimStorage {
  requireStorage(context, name);
  requirePrivileges(context, { path: `/storage/${name}`, privileges: ['Datastore.AllocateSpace'] });
  return requireDiskContent(context, type, name);
}

/** Checks the content type but not privileges, which Proxmox does not check for the cloud-init drive. */
function requireDiskContent(context: WriteContext, type: GuestType, name: string): SimStorage {
  const storage = requireStorage(context, name);
  const content = type === 'qemu' ? 'images' : 'rootdir';
  if (!takesContent(storage, content))
    throw parameterError({
      storage: `storage '${name}' does not support ${type === 'qemu' ? 'vm images' : 'container directories'}`,
    });
  return storage;
}

/** Validates the storages, privileges and formats of the disk parameters before any change. */
export function checkDisks(
  context: WriteContext,
  type: GuestType,
  entries: Iterable<readonly [key: string, value: string]>,
): void {
  for (const [key, value] of entries) {
    if (!isDiskKey(type, key)) continue;
    const options = parseDisk(type, value);
    const volid = options.get(diskDefaultKey[type]) ?? '';
    if (volid === '' || hasConflictingOptions(key, options))
      throw parameterError({ [key]: 'unable to parse drive options' });
    checkImport(context, key, options);
    if (isCdrom(options) && (volid === 'none' || volid === 'cdrom')) continue;
    const requested = parseAllocation(volid);
    if (requested !== null) requireDiskStorage(context, type, requested.storage);
    else if (volid.endsWith(':cloudinit')) requireDiskContent(context, type, storageOf(volid));
    else if (type === 'lxc' && volid.startsWith('/'))
      throw new PveError(500, 'Only root can pass arbitrary filesystem paths.\n');
    else if (!volid.includes(':')) throw parameterError({ [key]: `unable to parse volume ID '${volid}'` });
    else checkExisting(context, key, volid, options);
  }
}

/** A total limit excludes limits by direction, a burst needs the limit that it extends, and VirtIO has no CD drives. */
function hasConflictingOptions(key: string, options: Options): boolean {
  const isSet = (option: string): boolean => Number(options.get(option) ?? 0) !== 0;
  const lacks = (option: string, base: string): boolean => isSet(option) && !isSet(base);
  return (
    (isCdrom(options) && (key.startsWith('virtio') || options.has('format'))) ||
    ['mbps', 'iops'].some((unit) => isSet(unit) && (isSet(`${unit}_rd`) || isSet(`${unit}_wr`))) ||
    ['', '_rd', '_wr'].some(
      (direction) =>
        lacks(`mbps${direction}_max`, `mbps${direction}`) ||
        lacks(`bps${direction}_max_length`, `mbps${direction}_max`) ||
        lacks(`iops${direction}_max_length`, `iops${direction}_max`),
    )
  );
}

/** Throws 500 unless a storage is enabled on a node. */
export function requireStorageOnNode(storage: SimStorage, node: string): void {
  if (storage.configuration.disable === 1)
    throw new PveError(500, `storage '${storage.storage}' is disabled\n`);
  if (!isOnNode(storage, node))
    throw new PveError(500, `storage '${storage.storage}' is not available on node '${node}'\n`);
}

/** Validates an existing volume: an ISO image, or a disk of this guest. */
function checkExisting(context: WriteContext, key: string, volid: string, options: Options): void {
  const name = storageOf(volid);
  const storage = requireStorage(context, name);
  requirePrivileges(context, {
    path: `/storage/${name}`,
    privileges: ['Datastore.Audit', 'Datastore.AllocateSpace'],
    any: true,
  });
  if (volid.startsWith(`${name}:iso/`) && !isCdrom(options))
    throw parameterError({ [key]: "explicit 'media=cdrom' is required for iso images" });
  if (/:(?:import|vztmpl)\//.test(volid))
    throw parameterError({ [key]: "content type needs to be 'images' or 'iso'" });
  const file = volid.slice(name.length + 1);
  if (storage.type === 'dir' && !file.includes('/'))
    throw new PveError(500, `unable to parse directory volume name '${file}'\n`);
}

/** The disks created for a guest, with the volumes to free if the task fails. */
export interface CreatedDisks {
  /** Configuration entries with the new volume IDs. */
  readonly entries: Map<string, string>;
  readonly volumes: Volume[];
}

/**
 * Creates the volumes that the entries request, and returns the updated entries. On failure, it frees the volumes
 * created so far and throws the task's error.
 *
 * @param config the configuration of an existing guest
 */
export function createDisks(
  context: WriteContext,
  type: GuestType,
  vmid: number,
  node: string,
  nowMs: number,
  entries: Iterable<readonly [key: string, value: string]>,
  config: ReadonlyMap<string, string> = new Map(),
): CreatedDisks {
  const created: CreatedDisks = { entries: new Map(), volumes: [] };
  try {
    // A VM's volumes are numbered in the order of their keys.
    const ordered = type === 'qemu' ? [...entries].sort(([a], [b]) => (a < b ? -1 : 1)) : entries;
    for (const [key, value] of ordered) {
      if (!isDiskKey(type, key)) {
        created.entries.set(key, value);
        continue;
      }
      if (value.includes(':cloudinit'))
        requireNoOtherCloudInit(key, new Map([...config, ...created.entries]));
      created.entries.set(key, createDisk(context, type, vmid, node, nowMs, [key, value], created));
    }
  } catch (error) {
    freeVolumes(context, created.volumes);
    throw error;
  }
  return created;
}

function requireNoOtherCloudInit(key: string, config: ReadonlyMap<string, string>): void {
  const other = disksOf('qemu', config).find((disk) => disk.key !== key && isCloudInit(disk.volid));
  if (other !== undefined)
    throw new StorageError(`${key} - cloud-init drive is already attached at '${other.key}'`);
}

/** Returns the size of a new EFI or TPM volume, for which Proxmox ignores the requested size. */
function stateVolumeBytes(key: string, options: Options, storageType = ''): number | undefined {
  if (key === 'tpmstate0') return 4 * mib;
  if (key !== 'efidisk0') return undefined;
  if (storageType.startsWith('lvm')) return 4 * mib;
  if (storageType === 'zfspool' || storageType === 'rbd') return mib;
  return (options.get('efitype') === '4m' ? 528 : 128) * 1024;
}

function createDisk(
  { live }: WriteContext,
  type: GuestType,
  vmid: number,
  node: string,
  nowMs: number,
  [key, value]: readonly [key: string, value: string],
  created: CreatedDisks,
): string {
  const { volumes } = live.world;
  const defaultKey = diskDefaultKey[type];
  const options = parseDisk(type, value);
  const volid = options.get(defaultKey) ?? '';
  const withVolume = (volume: Volume): string => {
    options.set(defaultKey, volume.volid);
    options.set('size', formatSize(volume.sizeBytes));
    return formatDisk(type, options);
  };
  if (volid.endsWith(':cloudinit')) {
    const volume = volumes.allocate(node, storageOf(volid), {
      vmid,
      type,
      sizeBytes: cloudInitBytes,
      nowMs,
      suffix: 'cloudinit',
    });
    created.volumes.push(volume);
    options.set('media', 'cdrom');
    options.delete('size');
    options.set(defaultKey, volume.volid);
    return formatPropertyString(options, defaultKey);
  }
  const requested = parseAllocation(volid);
  if (requested !== null) {
    const format = options.get('format');
    const storage = volumes.storage(requested.storage);
    if (
      format !== undefined &&
      format !== 'raw' &&
      storage !== undefined &&
      defaultFormat(storage, 'qemu') === 'raw'
    )
      throw new StorageError(`unsupported format '${format}'`);
    if (storage !== undefined) requireStorageOnNode(storage, node);
    const source = importSource(volumes, node, options);
    const sizeBytes =
      source?.virtualBytes ??
      source?.sizeBytes ??
      stateVolumeBytes(key, options, storage?.type) ??
      Math.max(cloudInitBytes, Math.round(requested.gib * gib));
    const volume = volumes.allocate(node, requested.storage, {
      vmid,
      type,
      sizeBytes,
      nowMs,
      format: format ?? source?.format ?? 'raw',
    });
    options.delete('format');
    options.delete('import-from');
    created.volumes.push(volume);
    return withVolume(volume);
  }
  if (!volid.includes(':')) return formatPropertyString(options, defaultKey);
  const volume = volumes.find(node, volid);
  if (volume === undefined) throw new StorageError(`volume ${volid} does not exist`);
  return withVolume(volume);
}

export function freeVolumes({ live }: WriteContext, volumes: readonly Volume[]): void {
  for (const volume of volumes) live.world.volumes.free(volume);
}
