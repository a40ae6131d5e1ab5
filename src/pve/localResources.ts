import * as z from 'zod';
import { parsePropertyString } from './propertyString.ts';

/** Finds the storages, devices and paths in a guest's configuration that bind it to a node. */

/** The ways a guest can use a storage, from least to most restrictive. */
const uses = ['file', 'cloudInit', 'disk'] as const;
type VolumeUse = (typeof uses)[number];

/** The resources in a guest's configuration that may not exist on every node. */
export interface ConfiguredLocalResources {
  readonly storages: readonly {
    readonly name: string;
    readonly use: VolumeUse;
    /** Whether every volume on this storage is marked as available on all nodes (`shared=1`). */
    readonly markedShared: boolean;
  }[];
  readonly hostDevices: readonly { readonly key: string; readonly mapping: string | null }[];
  readonly hostPaths: readonly string[];
  /** Whether a disk is based on a template's disk. */
  readonly isLinkedClone: boolean;
  /** Whether the guest has a snapshot. */
  readonly hasSnapshot: boolean;
}

const volumeKeys = {
  qemu: /^(?:(?:ide|sata|scsi|virtio)\d+|efidisk0|tpmstate0|vmstate)$/,
  lxc: /^(?:rootfs|mp\d+)$/,
} as const;

/** Configuration keys of passed-through devices, for VMs and for containers. */
const deviceKeys = {
  qemu: /^(?:hostpci|usb|serial|parallel|virtiofs)\d+$/,
  lxc: /^dev\d+$/,
} as const;

/** `local-lvm:base-900-disk-0/vm-105-disk-0`, in files `local:900/base-900-disk-0.qcow2/105/vm-105-disk-0.qcow2`. */
const linkedCloneVolume = /[:/]base(?:vol)?-\d+-[^:/]+\//;

/** Devices that every node has. */
const universalDevices = /^\/(?:proc|sys)(?:\/|$)|^\/dev\/(?:fuse|kvm|net\/tun|null|random|urandom|zero)$/;

/**
 * Finds the local resources in a guest's configuration (`/nodes/{node}/{qemu|lxc}/{vmid}/config`, which includes
 * pending changes by default). Returns `null` if any part cannot be parsed, because a partial result would look like
 * the absence of a local resource.
 */
export function parseLocalResources(kind: 'qemu' | 'lxc', config: unknown): ConfiguredLocalResources | null {
  if (typeof config !== 'object' || config === null || Array.isArray(config)) return null;
  // Every configuration has a digest, and every container a rootfs. A response without them is incomplete.
  if (!('digest' in config) || (kind === 'lxc' && !('rootfs' in config))) return null;
  const resources = new LocalResourceList();
  for (const [key, value] of Object.entries(config)) {
    const add = parserFor(kind, key);
    if (add !== null && !add(resources, value, key)) return null;
  }
  return { ...resources.sorted(), hasSnapshot: 'parent' in config };
}

/** Adds the resources in a value to the list. Returns whether the value could be parsed. */
type AddResource = (resources: LocalResourceList, value: unknown, key: string) => boolean;

/** Returns the parser for a key, or `null` if the key never refers to a local resource. */
function parserFor(kind: 'qemu' | 'lxc', key: string): AddResource | null {
  if (volumeKeys[kind].test(key))
    return requireString((resources, value) =>
      addVolume(resources, kind === 'qemu' ? 'file' : 'volume', value),
    );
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

function addVolume(resources: LocalResourceList, volumeName: string, value: string): boolean {
  const { head, pairs } = parsePropertyString(value);
  const volume = head ?? pairs.get(volumeName);
  if (volume === undefined || volume === '') return false;
  // An empty drive, or the physical drive of whichever node runs the guest.
  if (volume === 'none' || volume === 'cdrom') return true;
  const markedShared = ['1', 'on', 'yes', 'true'].includes(pairs.get('shared') ?? '');
  if (volume.startsWith('/')) {
    if (!markedShared) resources.addPath(volume);
    return true;
  }
  const colon = volume.indexOf(':');
  if (colon <= 0) return false;
  const isCloudInit = /(?:^|[/:])(?:vm-\d+-)?cloudinit(?:\.\w+)?$/.test(volume.slice(colon));
  const use = isCloudInit ? 'cloudInit' : pairs.get('media') === 'cdrom' ? 'file' : 'disk';
  if (linkedCloneVolume.test(volume)) resources.isLinkedClone = true;
  resources.addStorage(volume.slice(0, colon), use, markedShared);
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

/** Adds hook scripts and custom cloud-init snippets, which are files on storages. */
function addScripts(resources: LocalResourceList, value: string): boolean {
  const { head, pairs } = parsePropertyString(value);
  for (const volume of [...(head === null ? [] : [head]), ...pairs.values()]) {
    // A cleared field remains in the configuration with an empty value.
    if (volume.trim() === '') continue;
    const colon = volume.indexOf(':');
    if (colon <= 0) return false;
    resources.addStorage(volume.slice(0, colon), 'file', false);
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
  const lines = z.array(z.tuple([z.string(), z.string()]).rest(z.unknown())).safeParse(value);
  if (!lines.success) return false;
  for (const [name, text] of lines.data) {
    if (name !== 'lxc.mount.entry') continue;
    const source = text.trim().split(/\s+/)[0] ?? '';
    if (!source.startsWith('/') || universalDevices.test(source)) continue;
    if (source.startsWith('/dev/'))
      resources.hostDevices.push({ key: `lxc.mount.entry ${source}`, mapping: null });
    else resources.addPath(source);
  }
  return true;
}

class LocalResourceList {
  readonly hostDevices: { readonly key: string; readonly mapping: string | null }[] = [];
  isLinkedClone = false;
  readonly #storages = new Map<string, { use: VolumeUse; markedShared: boolean }>();
  readonly #paths = new Set<string>();

  addStorage(name: string, use: VolumeUse, markedShared: boolean): void {
    const existing = this.#storages.get(name);
    if (existing === undefined) this.#storages.set(name, { use, markedShared });
    else {
      if (uses.indexOf(use) > uses.indexOf(existing.use)) existing.use = use;
      existing.markedShared &&= markedShared;
    }
  }

  addPath(path: string): void {
    this.#paths.add(path);
  }

  /** Sorts the lists, because Proxmox returns keys in random order and a different order would look like a change. */
  sorted(): Omit<ConfiguredLocalResources, 'hasSnapshot'> {
    const byText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
    return {
      storages: [...this.#storages]
        .map(([name, rest]) => ({ name, ...rest }))
        .sort((a, b) => byText(a.name, b.name)),
      hostDevices: this.hostDevices.sort((a, b) => byText(a.key, b.key)),
      hostPaths: [...this.#paths].sort(byText),
      isLinkedClone: this.isLinkedClone,
    };
  }
}
