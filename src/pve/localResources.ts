import { comparedCpuFeatures } from '../base/cpuModels.ts';
import { busOf, isDiskKey, isNicKey } from '../base/deviceKeys.ts';
import { attachedTo, parseDisk, volumesOf } from '../base/guestDisk.ts';
import { machineVersionOf } from '../base/machineVersion.ts';
import { parsePropertyString } from '../base/propertyString.ts';
import { parseVolumeId } from '../base/volumeId.ts';
import { parseRawMounts } from './guestConfig.ts';
import { isJsonObject, type RawRow, readFlag, readNumber, readText } from './values.ts';

/** Finds the storages, devices and paths in a guest's configuration that bind it to a node. */

/** The ways a guest can use a storage, from least to most restrictive. */
const volumeUses = ['file', 'cloudInit', 'disk'] as const;
type VolumeUse = (typeof volumeUses)[number];

/** The resources in a guest's configuration that may not exist on every node. */
export interface ConfiguredLocalResources {
  readonly storages: readonly {
    readonly name: string;
    readonly use: VolumeUse;
    /** Whether every volume on this storage is marked as available on all nodes (`shared=1`). */
    readonly markedShared: boolean;
    /** The total configured size of the disks. */
    readonly sizeBytes?: number;
    readonly skipsReplication?: boolean;
    readonly hasImage?: boolean;
    /** Present only for a linked clone. */
    readonly isLinkedClone?: boolean;
  }[];
  readonly hostDevices: { key: string; mapping: string | null }[];
  readonly hostPaths: string[];
  /** Whether a disk is based on a template's disk. */
  readonly isLinkedClone: boolean;
  /** Whether the guest has a snapshot. */
  readonly hasSnapshot: boolean;
  readonly hasUid?: boolean;
  readonly bridges?: string[];
  /** Sockets times cores of a VM. */
  readonly vcpus?: number;
  readonly cpuType?: string;
  /** The CPU flags that the VM requires in addition to those of its type. */
  readonly cpuFlags?: string[];
  /** The machine version that a VM is pinned to. */
  readonly machineVersion?: string;
  /** The storages that hold only unused volumes. */
  readonly unusedStorages?: string[];
  /** The volumes whose name has another guest's VMID. */
  readonly foreignVolumes?: string[];
  /** Keys that prevent a live migration but not a start on another node. */
  readonly unmigratableKeys?: string[];
}

/** Settings with which Proxmox refuses to migrate a running VM. */
const unmigratableSettings: ReadonlySet<string> = new Set(['ivshmem', 'amd-sev', 'intel-tdx']);

/** Configuration keys of passed-through devices, for VMs and for containers. */
const deviceKeys = {
  qemu: /^(?:hostpci|usb|serial|parallel|virtiofs)\d+$/,
  lxc: /^dev\d+$/,
} as const;

/** Devices that every node has. */
const universalDevices = /^\/(?:proc|sys)(?:\/|$)|^\/dev\/(?:fuse|kvm|net\/tun|null|random|urandom|zero)$/;

/**
 * Finds the local resources in a guest's configuration (`/nodes/{node}/{qemu|lxc}/{vmid}/config`, which includes
 * pending changes by default). Returns `null` if any part cannot be parsed, because a partial result would look like
 * the absence of a local resource.
 *
 * @param vmid the guest's own VMID, without which the volumes of other owners are not recognized
 */
export function parseLocalResources(
  kind: 'qemu' | 'lxc',
  config: unknown,
  vmid?: number,
): ConfiguredLocalResources | null {
  if (!isJsonObject(config)) return null;
  // Every configuration has a digest, and every container a rootfs. A response without them is incomplete.
  if (!('digest' in config) || (kind === 'lxc' && !('rootfs' in config))) return null;
  const resources = new LocalResourceList(vmid);
  for (const [key, value] of Object.entries(config)) {
    const add = parserFor(kind, key);
    if (add !== null && !add(resources, value, key)) return null;
  }
  const cpu = kind === 'qemu' ? parseCpu(config) : {};
  if (cpu === null) return null;
  // A hibernated VM resumes with the machine that it was running with.
  const machineVersion = machineVersionOf(readText(config.runningmachine ?? config.machine));
  const foreignVolumes = volumesOf(config)
    .filter(({ owner }) => vmid !== undefined && owner !== null && owner !== vmid)
    .map(({ volume }) => volume);
  return {
    ...resources.sorted(),
    ...(foreignVolumes.length === 0 ? {} : { foreignVolumes }),
    hasSnapshot: 'parent' in config,
    ...(parsePropertyString(readText(config.meta) ?? '').pairs.has('uid') && { hasUid: true }),
    ...cpu,
    ...(machineVersion === undefined ? {} : { machineVersion }),
  };
}

function parseCpu(config: RawRow): Pick<ConfiguredLocalResources, 'vcpus' | 'cpuType' | 'cpuFlags'> | null {
  const sockets = readNumber(config.sockets ?? config.smp ?? 1);
  const cores = readNumber(config.cores ?? 1);
  const text = readText(config.cpu ?? '');
  if (sockets === null || cores === null || text === null) return null;
  const { head, pairs } = parsePropertyString(text);
  const vcpus = sockets * cores;
  const cpuType = head ?? pairs.get('cputype');
  // Without KVM, the CPU is emulated.
  if (cpuType === undefined || readFlag(config.kvm) === false) return { vcpus };
  const flags = pairs.get('flags')?.split(';') ?? [];
  const cpuFlags = comparedCpuFeatures.filter((feature) => flags.includes(`+${feature}`));
  return { vcpus, cpuType, ...(cpuFlags.length === 0 ? {} : { cpuFlags }) };
}

/** Adds the resources in a value to the list. Returns whether the value could be parsed. */
type AddResource = (resources: LocalResourceList, value: unknown, key: string) => boolean;

/** Returns the parser for a key, or `null` if the key never refers to a local resource. */
function parserFor(kind: 'qemu' | 'lxc', key: string): AddResource | null {
  if (isDiskKey(kind, key) || key === 'vmstate') return requireString(addVolume);
  if (isNicKey(key)) return requireString(addBridge);
  if (busOf(key) === 'unused') return requireString(addUnusedVolume);
  if (unmigratableSettings.has(key)) return addUnmigratable;
  if (deviceKeys[kind].test(key)) return requireString(addDevice);
  if (key === 'hookscript' || key === 'cicustom') return requireString(addScripts);
  if (kind === 'qemu') return key === 'args' ? requireString(addArguments) : null;
  return key === 'lxc' ? addRawLxcOptions : null;
}

function requireString(
  add: (resources: LocalResourceList, value: string, key: string) => boolean,
): AddResource {
  return (resources, value, key) => typeof value === 'string' && add(resources, value, key);
}

function addBridge(resources: LocalResourceList, value: string): boolean {
  const bridge = parsePropertyString(value).pairs.get('bridge');
  if (bridge !== undefined) resources.bridges.add(bridge);
  return true;
}

function addUnusedVolume(resources: LocalResourceList, value: string, key: string): boolean {
  const { storage } = parseDisk(key, value);
  if (storage !== null) resources.unusedStorages.add(storage);
  return true;
}

function addUnmigratable(resources: LocalResourceList, _value: unknown, key: string): boolean {
  resources.unmigratableKeys.add(key);
  return true;
}

function addVolume(resources: LocalResourceList, value: string, key: string): boolean {
  const disk = parseDisk(key, value);
  if (disk.volume === 'none') return true;
  // `cdrom` is the physical drive of the node that runs the guest.
  if (disk.volume === 'cdrom') return addUnmigratable(resources, value, key);
  if (disk.isHostPath) {
    if (!disk.isMarkedShared) resources.addPath(disk.volume);
    return true;
  }
  if (disk.storage === null) return false;
  const use = disk.role === 'cloudInit' ? 'cloudInit' : disk.role === 'cdrom' ? 'file' : 'disk';
  const storage = resources.addStorage(disk.storage, use, disk.isMarkedShared);
  if (disk.isLinkedClone) storage.isLinkedClone = true;
  if (use === 'file') storage.hasImage = true;
  if (use !== 'disk') return true;
  if (!attachedTo(resources.vmid, disk).isReplicated) storage.skipsReplication = true;
  if (disk.sizeBytes !== null) storage.sizeBytes = (storage.sizeBytes ?? 0) + disk.sizeBytes;
  return true;
}

function addDevice(resources: LocalResourceList, value: string, key: string): boolean {
  const { head, pairs } = parsePropertyString(value);
  const device = head ?? pairs.get('host') ?? pairs.get('path') ?? pairs.get('dirid') ?? null;
  const mapping = pairs.get('mapping') ?? (key.startsWith('virtiofs') ? device : null);
  if (mapping === null && device === null) return false;
  // These devices are emulated or redirected by SPICE, not attached to a node.
  if (mapping === null && (device === 'socket' || device === 'spice')) return true;
  if (mapping === null && device !== null && universalDevices.test(device)) return true;
  resources.hostDevices.push({ key, mapping });
  return true;
}

/** Returns the files that a `hookscript` or `cicustom` setting names. */
export function scriptVolumes(value: string): string[] {
  const { head, pairs } = parsePropertyString(value);
  // A cleared field remains in the configuration with an empty value.
  return [...(head === null ? [] : [head]), ...pairs.values()].filter((volume) => volume.trim() !== '');
}

/** Adds hook scripts and custom cloud-init snippets, which are files on storages. */
function addScripts(resources: LocalResourceList, value: string): boolean {
  for (const volume of scriptVolumes(value)) {
    const id = parseVolumeId(volume);
    if (id === null) return false;
    resources.addStorage(id.storage, 'file', false);
  }
  return true;
}

/** Raw QEMU arguments can pass hardware through. */
function addArguments(resources: LocalResourceList, value: string, key: string): boolean {
  if (/\bvfio-|\bhost(?:dev|bus|addr|device)?=|\/dev\//.test(value))
    resources.hostDevices.push({ key, mapping: null });
  return true;
}

/** Adds host mounts from raw LXC options, which come as name and value pairs. */
function addRawLxcOptions(resources: LocalResourceList, value: unknown): boolean {
  const sources = parseRawMounts(value);
  if (sources === null) return false;
  for (const source of sources) {
    if (universalDevices.test(source)) continue;
    // Unlike a mount point, a raw entry does not make Proxmox refuse a migration.
    resources.hostDevices.push({ key: `lxc.mount.entry ${source}`, mapping: null });
  }
  return true;
}

type StorageUse = ConfiguredLocalResources['storages'][number];
type MutableStorageUse = { -readonly [Key in keyof StorageUse]: StorageUse[Key] };

class LocalResourceList {
  readonly hostDevices: { readonly key: string; readonly mapping: string | null }[] = [];
  readonly bridges = new Set<string>();
  readonly unusedStorages = new Set<string>();
  readonly unmigratableKeys = new Set<string>();
  readonly #storages = new Map<string, MutableStorageUse>();
  readonly #paths = new Set<string>();
  readonly vmid: number | undefined;

  constructor(vmid: number | undefined) {
    this.vmid = vmid;
  }

  addStorage(name: string, use: VolumeUse, markedShared: boolean): MutableStorageUse {
    const storage = this.#storages.get(name) ?? { name, use, markedShared };
    this.#storages.set(name, storage);
    if (volumeUses.indexOf(use) > volumeUses.indexOf(storage.use)) storage.use = use;
    storage.markedShared &&= markedShared;
    return storage;
  }

  addPath(path: string): void {
    this.#paths.add(path);
  }

  /**
   * Sorts the lists, because Proxmox returns keys in random order and a different order would look like a change.
   * Optional lists are omitted when empty, because a large fleet keeps this value for every HA guest.
   */
  sorted(): Omit<ConfiguredLocalResources, 'hasSnapshot'> {
    const byText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
    const storages = [...this.#storages.values()].sort((a, b) => byText(a.name, b.name));
    const isLinkedClone = storages.some((storage) => storage.isLinkedClone === true);
    if (isLinkedClone) for (const storage of storages) storage.isLinkedClone ??= false;
    const unused = [...this.unusedStorages].filter((name) => !this.#storages.has(name));
    return {
      storages,
      hostDevices: this.hostDevices.sort((a, b) => byText(a.key, b.key)),
      hostPaths: [...this.#paths].sort(byText),
      isLinkedClone,
      ...(this.bridges.size === 0 ? {} : { bridges: [...this.bridges].sort(byText) }),
      ...(unused.length === 0 ? {} : { unusedStorages: unused.sort(byText) }),
      ...(this.unmigratableKeys.size === 0
        ? {}
        : { unmigratableKeys: [...this.unmigratableKeys].sort(byText) }),
    };
  }
}
