import { isIP } from 'node:net';
import { unescape as percentDecode } from 'node:querystring';
import * as z from 'zod';
import { busOf, isDiskKey } from '../base/deviceKeys.ts';
import { type GuestDisk, holdsGuestData, parseDisks } from '../base/guestDisk.ts';
import { parseFlag, parsePropertyString } from '../base/propertyString.ts';
import { isSelfAddress } from '../base/selfAddress.ts';
import { type GuestNic, type ParsedGuestConfig, parseGuestConfig } from './guestConfig.ts';
import type { PveInterface } from './nodeDetail.ts';
import { isJsonObject, pveNumber, pveText } from './values.ts';

/** Parses the hardware in a guest's configuration, and the responses of its guest agent. */

/** The hardware and system settings in a guest's configuration. */
export interface GuestHardware {
  /** The VM's name or the container's host name. */
  readonly name: string | null;
  /** SMBIOS UUID of a VM, in lower case. It survives migration and restore; a clone gets a new one. */
  readonly uuid: string | null;
  /** `null` if the size of any disk is unreadable, because the list would be incomplete. */
  readonly disks:
    | readonly {
        readonly key: string;
        readonly sizeBytes: number;
        readonly storage: string | null;
        readonly format: string | null;
      }[]
    | null;
  readonly nics: readonly ConfiguredNic[];
  /** Containers only. A VM's name is not a host name. */
  readonly hostName: string | null;
  readonly osType: string | null;
  readonly startsOnBoot: boolean;
  readonly notes: string | null;
  /** Whether the guest agent is enabled. */
  readonly hasAgent: boolean;
  /** Whether the container's root user is mapped to an unprivileged user on the node. */
  readonly isUnprivileged: boolean;
  readonly searchDomain: string | null;
  /** The cloud-init settings, without the password. `null` if none of them is set. */
  readonly cloudInit: {
    readonly user: string | null;
    /** Public keys, one per line. */
    readonly sshKeys: string | null;
    /** The raw `ipconfig0` value. */
    readonly ipConfig: string | null;
  } | null;
}

export interface ConfiguredNic {
  /** `net0` for a VM, or the interface name inside a container. */
  readonly name: string;
  /** Uppercase. */
  readonly mac: string | null;
  readonly enabled: boolean;
  readonly bridge: string | null;
  /** The VLAN tag. */
  readonly vlan: number | null;
  /** Static addresses with their prefix length. */
  readonly staticAddresses: readonly string[];
}

/** An interface as the guest itself reports it. */
export interface ReportedInterface {
  readonly name: string;
  readonly mac: string | null;
  /** With prefix length. Link-local addresses are omitted. */
  readonly addresses: readonly string[];
}

/** Parses a guest's configuration (`/nodes/{node}/{qemu|lxc}/{vmid}/config`). Returns `null` if it is invalid. */
export function parseGuestHardware(kind: 'qemu' | 'lxc', config: unknown): GuestHardware | null {
  if (!isJsonObject(config) || !('digest' in config)) return null;
  const { values, name, uuid, ...devices } = parseGuestConfig(config);
  const disks = hardwareDisks(devices.disks);
  return {
    disks: disks.every(hasSize) ? disks : null,
    nics: devices.nics.map((nic) => toNic(kind, nic, values[`ipconfig${nic.key.slice(3)}`])),
    name,
    uuid,
    hostName: kind === 'lxc' ? (values.hostname ?? null) : null,
    osType: values.ostype ?? null,
    startsOnBoot: values.onboot === '1',
    notes: values.description ?? null,
    hasAgent: kind === 'qemu' && isAgentEnabled(values.agent ?? ''),
    isUnprivileged: values.unprivileged === '1',
    searchDomain: values.searchdomain ?? null,
    cloudInit: cloudInitOf(values),
  };
}

/** `enabled` is the default key of the `agent` property string, and can appear at any position. */
function isAgentEnabled(agent: string): boolean {
  const { head, pairs } = parsePropertyString(agent);
  return parseFlag(pairs.get('enabled') ?? head) === true;
}

function cloudInitOf(values: ParsedGuestConfig['values']): GuestHardware['cloudInit'] {
  const { ciuser: user = null, sshkeys: keys = null, ipconfig0: ipConfig = null } = values;
  if (user === null && keys === null && ipConfig === null) return null;
  // Proxmox stores the keys percent-encoded. Malformed sequences are left unchanged.
  return { user, sshKeys: keys === null ? null : percentDecode(keys), ipConfig };
}

/**
 * Returns the total size of a guest's disks on each storage, in bytes. A total is `null` if a disk's size is
 * unreadable.
 */
export function sizesByStorage(kind: 'qemu' | 'lxc', config: unknown): ReadonlyMap<string, number | null> {
  const sizes = new Map<string, number | null>();
  for (const { key, storage, sizeBytes } of hardwareDisks(isJsonObject(config) ? parseDisks(config) : [])) {
    if (storage === null || !isDiskKey(kind, key)) continue;
    const subtotal = sizes.get(storage) ?? (sizes.has(storage) ? null : 0);
    sizes.set(storage, subtotal === null || sizeBytes === null ? null : subtotal + sizeBytes);
  }
  return sizes;
}

type SizedDisk = NonNullable<GuestHardware['disks']>[number];
type Disk = Omit<SizedDisk, 'sizeBytes'> & { readonly sizeBytes: number | null };

function hasSize(disk: Disk): disk is SizedDisk {
  return disk.sizeBytes !== null;
}

/** Omits drives, unused disks and bind mounts. */
function hardwareDisks(disks: readonly GuestDisk[]): Disk[] {
  return disks
    .filter((disk) => holdsGuestData(disk) && !(disk.isHostPath && busOf(disk.key) === 'mp'))
    .map(({ key, sizeBytes, storage, format }) => ({ key, sizeBytes, storage, format }));
}

function toNic(kind: 'qemu' | 'lxc', nic: GuestNic, cloudInit: string | undefined): ConfiguredNic {
  const { key, options } = nic;
  const addresses = kind === 'lxc' ? options : parsePropertyString(cloudInit ?? '').pairs;
  return {
    name: kind === 'lxc' ? (options.get('name') ?? key) : key,
    mac: nic.mac,
    enabled: nic.isConnected,
    bridge: nic.bridge,
    vlan: toVlan(options.get('tag')),
    staticAddresses: hostAddresses(addresses.get('ip'), addresses.get('ip6')),
  };
}

/** Returns a VLAN ID, or `null` if the value is not a valid one. */
function toVlan(value: string | number | null | undefined): number | null {
  const vlan = Number(value);
  return Number.isInteger(vlan) && vlan >= 1 && vlan <= 4094 ? vlan : null;
}

/**
 * Normalizes an address with prefix length to its shortest form, as NetBox returns it. Returns `null` for `dhcp`,
 * `auto`, `manual`, loopback and link-local addresses.
 */
function hostAddress(text: string | null | undefined): string | null {
  const [, rawAddress = '', prefix] = /^([0-9a-f.:]+)\/(\d{1,3})$/i.exec(text ?? '') ?? [];
  const version = isIP(rawAddress);
  if (version === 0) return null;
  const host = version === 4 ? rawAddress : new URL(`http://[${rawAddress}]`).hostname.slice(1, -1);
  return isSelfAddress(host) || /^(?:169\.254\.|fe[89ab])/.test(host) ? null : `${host}/${prefix}`;
}

/** Returns the routable addresses, normalized by {@link hostAddress}. */
function hostAddresses(...texts: readonly (string | null | undefined)[]): string[] {
  return texts.flatMap((text) => hostAddress(text) ?? []);
}

const agentInterface = z.object({
  name: z.string(),
  'hardware-address': pveText,
  'ip-addresses': z
    .array(z.object({ 'ip-address': z.string(), prefix: pveNumber }))
    .catch([])
    .default([]),
});

/** Parses the response of `agent/network-get-interfaces`. Returns `null` if it is invalid. */
export function agentInterfaces(response: unknown): readonly ReportedInterface[] | null {
  const parsed = z.object({ result: z.array(agentInterface) }).safeParse(response);
  if (!parsed.success) return null;
  return parsed.data.result.map((nic) => ({
    name: nic.name,
    mac: nic['hardware-address']?.toUpperCase() ?? null,
    addresses: hostAddresses(
      ...nic['ip-addresses'].map(({ 'ip-address': address, prefix }) => `${address}/${prefix ?? ''}`),
    ),
  }));
}

/** Parses the response of `agent/get-host-name`. */
export function agentHostName(response: unknown): string | null {
  const parsed = z.object({ result: z.object({ 'host-name': z.string().min(1) }) }).safeParse(response);
  return parsed.success ? parsed.data.result['host-name'] : null;
}

/** Parses the response of `agent/get-osinfo` into a name such as "Debian GNU/Linux 13 (trixie)". */
export function agentOsName(response: unknown): string | null {
  const parsed = z
    .object({ result: z.object({ 'pretty-name': pveText, name: pveText, version: pveText }) })
    .safeParse(response);
  if (!parsed.success) return null;
  const { 'pretty-name': pretty, name, version } = parsed.data.result;
  return pretty ?? ([name, version].filter((part) => part !== null).join(' ') || null);
}

const containerInterface = z.object({ name: z.string(), hwaddr: pveText, inet: pveText, inet6: pveText });

/** Parses the response of `/nodes/{node}/lxc/{vmid}/interfaces`. Returns `null` if it is invalid. */
export function containerInterfaces(response: unknown): readonly ReportedInterface[] | null {
  const parsed = z.array(containerInterface).safeParse(response);
  if (!parsed.success) return null;
  return parsed.data.map(({ name, hwaddr, inet, inet6 }) => ({
    name,
    mac: hwaddr?.toUpperCase() ?? null,
    addresses: hostAddresses(inet, inet6),
  }));
}

/** Returns the VLAN, addresses and links of a node's interfaces, sorted by name. */
export function nodeInterfaces(rows: readonly PveInterface[]) {
  const findByMember = (member: string, lists: readonly (keyof PveInterface)[]): string | null =>
    rows.find((row) =>
      lists.some((list) =>
        String(row[list] ?? '')
          .split(/\s+/)
          .includes(member),
      ),
    )?.iface ?? null;
  return rows
    .map(
      ({
        iface,
        type,
        active,
        cidr,
        cidr6,
        mtu,
        'vlan-raw-device': rawDevice,
        'vlan-id': vlanId,
        ovs_tag: ovsTag,
      }) => ({
        name: iface,
        type: type ?? 'unknown',
        active: active === true,
        // For `vmbr0.20` and `vlan20`, the VLAN ID is only in the name.
        vlan: toVlan(type === 'vlan' ? (vlanId ?? /(?:\.|^vlan)(\d+)$/.exec(iface)?.[1]) : ovsTag),
        addresses: hostAddresses(cidr, cidr6),
        mtu,
        lag: findByMember(iface, ['slaves', 'ovs_bonds']),
        bridge: findByMember(iface, ['bridge_ports', 'ovs_ports']),
        parent: rawDevice ?? /^(.+)[.:]\d+$/.exec(iface)?.[1] ?? null,
      }),
    )
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}
