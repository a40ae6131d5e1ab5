import * as z from 'zod';
import { parsePropertyString } from './propertyString.ts';

/** What lies on a storage, the weightiest last. */
const uses = ['file', 'cloudInit', 'disk'] as const;
type VolumeUse = (typeof uses)[number];

/** What a guest's configuration names that not every node may have. */
export interface ConfiguredTies {
  readonly storages: readonly {
    readonly name: string;
    readonly use: VolumeUse;
    /** Every volume there is marked as one that all nodes have (`shared=1`). */
    readonly markedShared: boolean;
  }[];
  readonly hostDevices: readonly { readonly key: string; readonly mapping: string | null }[];
  readonly hostPaths: readonly string[];
  /** A disk stands on the one of a template (linked clone). */
  readonly isLinkedClone: boolean;
  /** It stands on a snapshot. */
  readonly hasSnapshot: boolean;
}

const volumeKeys = {
  qemu: /^(?:(?:ide|sata|scsi|virtio)\d+|efidisk0|tpmstate0|vmstate)$/,
  lxc: /^(?:rootfs|mp\d+)$/,
} as const;

/** Devices that one node passes through, by their keys in a machine's and in a container's configuration. */
const deviceKeys = {
  qemu: /^(?:hostpci|usb|serial|parallel|virtiofs)\d+$/,
  lxc: /^dev\d+$/,
} as const;

/** `local-lvm:base-900-disk-0/vm-105-disk-0`, in files `local:900/base-900-disk-0.qcow2/105/vm-105-disk-0.qcow2`. */
const standsOnBase = /[:/]base(?:vol)?-\d+-[^:/]+\//;

/** Devices that every node has. */
const everyNodeHas = /^\/(?:proc|sys)(?:\/|$)|^\/dev\/(?:fuse|kvm|net\/tun|null|random|urandom|zero)$/;

/**
 * Reads a guest's configuration (Proxmox VE API, `/nodes/{node}/{qemu|lxc}/{vmid}/config`; its default answer holds what
 * the next start takes, pending changes among it). `null` when it is none, or when a part cannot be understood: a tie that is
 * left out would read as none.
 */
export function configuredTies(kind: 'qemu' | 'lxc', config: unknown): ConfiguredTies | null {
  if (typeof config !== 'object' || config === null || Array.isArray(config)) return null;
  // Every configuration has its digest, and a container its root; an answer without them is a piece of one.
  if (!('digest' in config) || (kind === 'lxc' && !('rootfs' in config))) return null;
  const ties = new TieList();
  for (const [key, value] of Object.entries(config)) {
    const add = readerOf(kind, key);
    if (add !== null && !add(ties, value, key)) return null;
  }
  return { ...ties.sorted(), hasSnapshot: 'parent' in config };
}

/** Puts what a value names into the list, and tells whether the value could be understood. */
type AddTie = (ties: TieList, value: unknown, key: string) => boolean;

/** Who reads the values of a key; `null` for keys that tie a guest to nothing. */
function readerOf(kind: 'qemu' | 'lxc', key: string): AddTie | null {
  if (volumeKeys[kind].test(key))
    return ofText((ties, value) => addVolume(ties, kind === 'qemu' ? 'file' : 'volume', value));
  if (deviceKeys[kind].test(key)) return ofText(addDevice);
  if (key === 'hookscript' || key === 'cicustom') return ofText(addScripts);
  if (kind === 'qemu') return key === 'args' ? ofText(addArguments) : null;
  return key === 'lxc' ? addRawLines : null;
}

function ofText(add: (ties: TieList, value: string, key: string) => boolean): AddTie {
  return (ties, value, key) => typeof value === 'string' && add(ties, value, key);
}

function addVolume(ties: TieList, volumeName: string, value: string): boolean {
  const { head, pairs } = parsePropertyString(value);
  const volume = head ?? pairs.get(volumeName);
  if (volume === undefined || volume === '') return false;
  // An empty drive, and the drive of whatever node it runs on.
  if (volume === 'none' || volume === 'cdrom') return true;
  const markedShared = ['1', 'on', 'yes', 'true'].includes(pairs.get('shared') ?? '');
  if (volume.startsWith('/')) {
    if (!markedShared) ties.addPath(volume);
    return true;
  }
  const colon = volume.indexOf(':');
  if (colon <= 0) return false;
  const isCloudInit = /(?:^|[/:])(?:vm-\d+-)?cloudinit(?:\.\w+)?$/.test(volume.slice(colon));
  const use = isCloudInit ? 'cloudInit' : pairs.get('media') === 'cdrom' ? 'file' : 'disk';
  if (standsOnBase.test(volume)) ties.isLinkedClone = true;
  ties.addStorage(volume.slice(0, colon), use, markedShared);
  return true;
}

function addDevice(ties: TieList, value: string, key: string): boolean {
  const { head, pairs } = parsePropertyString(value);
  const bare = head ?? pairs.get('host') ?? pairs.get('path') ?? pairs.get('dirid') ?? null;
  const mapping = pairs.get('mapping') ?? (key.startsWith('virtiofs') ? bare : null);
  if (mapping === null && bare === null) return false;
  // Made by the emulator or the screen, not plugged into a node.
  if (mapping === null && (bare === 'socket' || bare === 'spice')) return true;
  if (mapping === null && bare !== null && everyNodeHas.test(bare)) return true;
  ties.hostDevices.push({ key, mapping });
  return true;
}

/** A hook script, and what cloud-init is to read instead of what Proxmox makes for it: files on storages. */
function addScripts(ties: TieList, value: string): boolean {
  const { head, pairs } = parsePropertyString(value);
  for (const volume of [...(head === null ? [] : [head]), ...pairs.values()]) {
    // A field that somebody emptied stays in the configuration and names no file.
    if (volume.trim() === '') continue;
    const colon = volume.indexOf(':');
    if (colon <= 0) return false;
    ties.addStorage(volume.slice(0, colon), 'file', false);
  }
  return true;
}

/** Arguments that Proxmox passes to QEMU as they are may reach through to hardware. */
function addArguments(ties: TieList, value: string, key: string): boolean {
  if (/\bvfio-|\bhost(?:dev|bus|addr|device)?=|\/dev\//.test(value))
    ties.hostDevices.push({ key, mapping: null });
  return true;
}

/** Lines that Proxmox passes to LXC as they are, as pairs of name and value; mounts of the node's files are ties. */
function addRawLines(ties: TieList, value: unknown): boolean {
  const lines = z.array(z.tuple([z.string(), z.string()]).rest(z.unknown())).safeParse(value);
  if (!lines.success) return false;
  for (const [name, text] of lines.data) {
    if (name !== 'lxc.mount.entry') continue;
    const source = text.trim().split(/\s+/)[0] ?? '';
    if (!source.startsWith('/') || everyNodeHas.test(source)) continue;
    if (source.startsWith('/dev/'))
      ties.hostDevices.push({ key: `lxc.mount.entry ${source}`, mapping: null });
    else ties.addPath(source);
  }
  return true;
}

class TieList {
  readonly hostDevices: { readonly key: string; readonly mapping: string | null }[] = [];
  isLinkedClone = false;
  readonly #storages = new Map<string, { use: VolumeUse; markedShared: boolean }>();
  readonly #paths = new Set<string>();

  addStorage(name: string, use: VolumeUse, markedShared: boolean): void {
    const known = this.#storages.get(name);
    if (known === undefined) this.#storages.set(name, { use, markedShared });
    else {
      if (uses.indexOf(use) > uses.indexOf(known.use)) known.use = use;
      known.markedShared &&= markedShared;
    }
  }

  addPath(path: string): void {
    this.#paths.add(path);
  }

  /** In an order of its own, because Proxmox answers in any, and an order that changes would read as a change. */
  sorted(): Omit<ConfiguredTies, 'hasSnapshot'> {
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
