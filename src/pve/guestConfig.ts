import * as z from 'zod';
import { isNicKey } from '../base/deviceKeys.ts';
import { type GuestDisk, parseDisks } from '../base/guestDisk.ts';
import { parseFlag, parsePropertyString } from '../base/propertyString.ts';
import { compareNatural } from '../base/text.ts';
import { type RawRow, readNumber, readText } from './values.ts';

/** Parses a guest's configuration, whether current, pending, from a snapshot or from a backup. */

/** A network device of a VM or container. */
export interface GuestNic {
  readonly key: string;
  /** Uppercase. */
  readonly mac: string | null;
  readonly bridge: string | null;
  /** Whether it has a VLAN tag or trunks. */
  readonly usesVlans: boolean;
  /** The MTU that Proxmox applies; `null` if the device follows its bridge. */
  readonly mtu: number | null;
  readonly isConnected: boolean;
  /** All named options, including unknown ones. */
  readonly options: ReadonlyMap<string, string>;
}

/** A guest's configuration. It can contain secrets. */
export interface ParsedGuestConfig {
  /** Every scalar setting except the digest, including unknown ones. */
  readonly values: Readonly<Record<string, string>>;
  /** Lets a write fail if the configuration has changed in the meantime. */
  readonly digest: string | null;
  /** The VM's name or the container's host name. */
  readonly name: string | null;
  /** SMBIOS UUID of a VM, in lower case. */
  readonly uuid: string | null;
  /** When it was created, in epoch seconds. A clone or a restored guest keeps the time of its original. */
  readonly createdAtSeconds: number | null;
  /**
   * Proxmox's own ID, since version 9.3. An older guest gets one when its configuration is next written. A restore keeps that
   * of the guest that it overwrites. A restore to a free VMID takes the backup's, unless it is `unique` or that ID is in use.
   */
  readonly uid?: string | undefined;
  /** When it got that ID in its cluster, in epoch milliseconds. This tells apart the copies in different clusters. */
  readonly registeredAtMs?: number | undefined;
  readonly disks: readonly GuestDisk[];
  readonly nics: readonly GuestNic[];
  /** The host paths that a container mounts through `lxc.mount.entry`. */
  readonly rawMounts: readonly string[];
}

/** Parses the settings of a guest. */
export function parseGuestConfig(config: RawRow): ParsedGuestConfig {
  const values: Record<string, string> = {};
  for (const [key, value] of Object.entries(config))
    if (key !== 'digest' && ['string', 'number', 'boolean'].includes(typeof value))
      values[key] = String(value);
  const meta = parsePropertyString(values.meta ?? '').pairs;
  const uid = meta.get('uid');
  return {
    values,
    digest: readText(config.digest),
    name: values.name ?? values.hostname ?? null,
    uuid:
      parsePropertyString(values.smbios1 ?? '')
        .pairs.get('uuid')
        ?.toLowerCase() ?? null,
    createdAtSeconds: readNumber(meta.get('ctime')),
    ...(uid !== undefined && { uid, registeredAtMs: readNumber(meta.get('rtime')) ?? undefined }),
    disks: parseDisks(values),
    nics: parseNics(values),
    rawMounts: parseRawMounts(config.lxc) ?? [],
  };
}

const macAddress = /^(?:[0-9a-f]{2}:){5}[0-9a-f]{2}$/i;

/** Returns the network devices of a configuration, sorted by key. */
export function parseNics(config: RawRow): GuestNic[] {
  return Object.keys(config)
    .filter(isNicKey)
    .sort(compareNatural)
    .map((key) => parseNic(key, String(config[key])));
}

function parseNic(key: string, value: string): GuestNic {
  const { head, pairs } = parsePropertyString(value);
  const mtu = readNumber(pairs.get('mtu'));
  // Only a container's device has a name. In a VM, only VirtIO has an MTU, and 1 means the bridge's.
  const hasMtu = pairs.has('name') || pairs.has('virtio') || (head ?? pairs.get('model')) === 'virtio';
  return {
    key,
    // A VM's device is written as model=MAC, with any model name.
    mac: [...pairs.values()].find((option) => macAddress.test(option))?.toUpperCase() ?? null,
    bridge: pairs.get('bridge') ?? null,
    usesVlans: pairs.has('tag') || pairs.has('trunks'),
    mtu: hasMtu && mtu !== 1 ? mtu : null,
    isConnected: parseFlag(pairs.get('link_down')) !== true,
    options: pairs,
  };
}

const rawOptions = z.array(z.tuple([z.string(), z.string()]).rest(z.unknown()));

/** Returns the host paths in a container's raw LXC options. Returns `null` if the options are invalid. */
export function parseRawMounts(options: unknown = []): string[] | null {
  const lines = rawOptions.safeParse(options);
  if (!lines.success) return null;
  return lines.data.flatMap(([name, text]) =>
    name === 'lxc.mount.entry' ? (/^\/\S*/.exec(text.trim())?.[0] ?? []) : [],
  );
}

/** Whether a guest has network devices, and all of them are disconnected. */
export function isDisconnected(nics: readonly GuestNic[]): boolean {
  return nics.length > 0 && nics.every(({ isConnected }) => !isConnected);
}
