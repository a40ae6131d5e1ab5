import { parsePropertyString } from '../../base/propertyString.ts';
import type { DevicePayload, GuestKind } from '../../contract/intent/guestPayload.ts';
import type {
  CreationSource,
  GuestSettings,
  NodeSuggestion,
  PlacementRequest,
  PlacementSuggestion,
} from '../../contract/intent/guidedChanges.ts';
import type { GuestMembership } from '../../contract/intent/haEntries.ts';
import type { DocumentGuest } from '../../contract/intent/intentDocument.ts';
import type { Address } from './settingInputs.ts';

/** The settings that Create VM and Create Container collect, their defaults, and their conversion to a change. */

export type System = 'linux' | 'windows' | 'other';
export type Firmware = 'bios' | 'uefi' | 'uefiWithTpm';

/** What happens to a guest once it exists. */
export interface Membership {
  readonly pool?: string | undefined;
  /** Present if HA manages the guest. */
  readonly ha?: { readonly group?: string | undefined } | undefined;
  readonly shouldStart?: boolean;
}

/** A guest to create. An unset value is suggested by the server, inherited from the template, or off. */
export interface NewGuest extends Membership {
  readonly kind: GuestKind;
  readonly source: CreationSource;
  /** The settings of the source, if it is a template. */
  readonly template: GuestSettings | null;
  readonly name: string;
  readonly vmid?: number | undefined;
  readonly node?: string | undefined;
  readonly storage?: string | undefined;
  readonly isLinkedClone?: boolean;
  readonly system?: System;
  /** Defaults to the choice of Proxmox's wizard for the system and the node. */
  readonly firmware?: Firmware;
  readonly cores?: number;
  readonly memoryMib?: number;
  readonly diskGib?: number;
  readonly bridge?: string;
  readonly vlan?: number | undefined;
  /** For a clone, whether its first network device differs from the template's. */
  readonly hasOwnNetwork?: boolean;
  readonly address?: Address;
  readonly user?: string | undefined;
  readonly sshKey?: string | undefined;
  /** Sent with the plan, but never part of its document. */
  readonly password?: string | undefined;
  readonly onboot?: boolean;
  readonly tags?: readonly string[];
}

/** A guest with its VMID and its node. */
export interface PlacedGuest {
  readonly guest: NewGuest;
  readonly vmid: number;
  readonly node: NodeSuggestion;
  /** All nodes, best first. */
  readonly nodes: readonly NodeSuggestion[];
}

/** The sizes that Proxmox suggests for a new disk. */
export const defaultDiskGib = { qemu: 32, lxc: 8 } as const;

/** Guesses the operating system from the name of an ISO image. */
export function guessSystem(volume: string): System {
  return /\/(?:[a-z_-]*[_-])?(?:windows|win[_-]?\d|server_eval)/i.test(volume) && !/virtio/i.test(volume)
    ? 'windows'
    : 'linux';
}

/** Returns the default size of a guest that is not a clone. Windows gets the minimum that Windows 11 requires. */
export function defaultSize(kind: GuestKind, system: System | undefined) {
  if (kind === 'lxc') return { cores: 1, memoryMib: 512, diskGib: defaultDiskGib.lxc };
  return system === 'windows'
    ? { cores: 2, memoryMib: 4096, diskGib: 64 }
    : { cores: 1, memoryMib: 2048, diskGib: defaultDiskGib.qemu };
}

/** Returns what the server needs to suggest a node. */
export function placementRequest(guest: NewGuest): PlacementRequest {
  const { kind, source, bridge, vlan, isLinkedClone } = guest;
  return {
    kind,
    ...(source.type === 'template' ? { template_vmid: source.vmid } : { [source.type]: source.volume }),
    full_clone: isLinkedClone === true ? false : undefined,
    pool: guest.pool,
    cores: guest.cores,
    memory_mib: guest.memoryMib,
    storage: isLinkedClone === true ? undefined : guest.storage,
    disk_gb: guest.diskGib,
    nics: bridge === undefined ? undefined : [{ bridge, ...(vlan === undefined ? {} : { tag: vlan }) }],
  };
}

/** Fills in the VMID and the node if the user did not choose them. Returns `null` if the server listed no node. */
export function placeGuest(guest: NewGuest, { vmid, nodes }: PlacementSuggestion): PlacedGuest | null {
  const node = guest.node === undefined ? nodes[0] : nodes.find(({ value }) => value === guest.node);
  return node === undefined ? null : { guest, vmid: guest.vmid ?? vmid, node, nodes };
}

/** Returns the bridge for a guest whose user has chosen none. */
export function defaultBridge(template: GuestSettings | null, bridges: readonly string[]): string {
  return (
    firstNicOf(template).get('bridge') ?? (bridges.includes('vmbr0') ? 'vmbr0' : (bridges[0] ?? 'vmbr0'))
  );
}

/** Returns the bridge of a guest's first network device. */
export function bridgeOf({ guest, node }: PlacedGuest): string {
  return guest.bridge ?? defaultBridge(guest.template, node.bridges);
}

/** Returns the entry of an intent document that creates the guest. */
export function creationEntry(placed: PlacedGuest): DocumentGuest {
  const { guest, vmid, node } = placed;
  const { kind, nics: _nics, ...request } = placementRequest(guest);
  const entry = {
    ...({ op: 'create', kind, vmid, node: node.value, name: guest.name } as const),
    ...request,
    storage: node.storage ?? undefined,
    onboot: guest.onboot,
    ...membershipEntry(guest),
    start: guest.shouldStart === true && guest.ha === undefined ? true : undefined,
    tags: guest.tags === undefined ? undefined : [...guest.tags],
  };
  const { address, user, sshKey, vlan } = guest;
  const keys = sshKey === undefined ? undefined : [sshKey];
  if (guest.source.type === 'template') {
    const ipconfig0 = Object.entries(address ?? {})
      .map(([option, value]) => `${option}=${value}`)
      .join(',');
    const network = address === undefined || kind === 'lxc' ? undefined : { ipconfig0 };
    return {
      ...entry,
      nics: guest.hasOwnNetwork === true ? [clonedNic(placed)] : undefined,
      ...(dropsGateway(guest) && { reset: ['net0.gw'] }),
      cloud_init: (user ?? keys ?? network) === undefined ? undefined : { user, ssh_keys: keys, network },
    };
  }
  const nic = { bridge: bridgeOf(placed), ...(vlan === undefined ? {} : { tag: vlan }), firewall: true };
  // These follow the defaults of Proxmox's own wizard, which differ from those of its API.
  if (kind === 'lxc')
    return {
      ...entry,
      nics: [{ ...nic, ...address }],
      unprivileged: true,
      nesting: true,
      cloud_init: keys === undefined ? undefined : { ssh_keys: keys },
    };
  return { ...entry, ...vmHardware(placed, nic), disk_gb: undefined };
}

/** Returns the pool and the HA settings of an entry. HA starts a guest that it manages. */
export function membershipEntry({ pool, ha, shouldStart }: Membership): GuestMembership {
  return { pool, ha: ha && { ...ha, state: shouldStart === true ? 'started' : 'stopped' } };
}

/** Returns the options of a guest's first network device, which are empty if it has none. */
export function firstNicOf(settings: GuestSettings | null): ReadonlyMap<string, string> {
  return parsePropertyString(settings?.hardware?.devices.net0 ?? '').pairs;
}

/**
 * Names each option that the form shows, because a clone keeps the others. It also repeats those, except for the MAC
 * address, because a server before 0.6.0 replaces the whole device.
 */
function clonedNic(placed: PlacedGuest): DevicePayload {
  const { template, vlan, address, kind } = placed.guest;
  const replaced = ['macaddr', 'hwaddr', ...(kind === 'lxc' && address !== undefined ? ['ip', 'gw'] : [])];
  const inherited = [...firstNicOf(template)]
    .filter(([option]) => !replaced.includes(option))
    .map(([option, value]) =>
      /^(?:[\dA-F]{2}:){5}[\dA-F]{2}$/i.test(value) ? ['model', option] : [option, value],
    );
  return {
    key: 'net0',
    ...Object.fromEntries(inherited),
    bridge: bridgeOf(placed),
    ...((vlan !== undefined || firstNicOf(template).has('tag')) && { tag: vlan ?? 'none' }),
    ...(kind === 'lxc' ? address : {}),
  };
}

/** Returns whether a container's clone gets a static address without the gateway of its template. */
function dropsGateway({ template, address, hasOwnNetwork }: NewGuest): boolean {
  return (
    hasOwnNetwork === true &&
    address?.ip.includes('/') === true &&
    address.gw === undefined &&
    firstNicOf(template).has('gw')
  );
}

/** Returns the firmware of a VM that is installed from an ISO image. */
export function firmwareOf(
  guest: Pick<NewGuest, 'firmware' | 'system'>,
  architecture: string | null,
): Firmware {
  // A server that reports no architecture is too old to create a VM with UEFI.
  const firmware =
    guest.firmware ?? (guest.system === 'windows' && architecture !== null ? 'uefiWithTpm' : 'bios');
  return firmware === 'bios' && architecture === 'aarch64' ? 'uefi' : firmware;
}

/** Returns the option that selects a disk's format, if there is a choice. */
export function formatOption(format: string | null): DevicePayload {
  return format === null ? {} : { format };
}

function vmHardware(
  placed: PlacedGuest,
  nic: DevicePayload,
): Partial<Extract<DocumentGuest, { op: 'create' }>> {
  const {
    guest: { system, diskGib = defaultDiskGib.qemu },
    node,
  } = placed;
  const isArm = node.architecture === 'aarch64';
  const isLinux = system === 'linux';
  const firmware = firmwareOf(placed.guest, node.architecture);
  const isWindows = system === 'windows' && !isArm;
  const format = formatOption(node.disk_format);
  // Only Linux installers have VirtIO drivers, but Arm VMs can boot from no other bus.
  const disk: DevicePayload = isLinux || isArm ? { key: 'scsi0', iothread: true } : { key: 'ide0' };
  const efiDisk = { key: 'efidisk0', size_gib: 1, efitype: '4m', 'pre-enrolled-keys': true, ...format };
  const tpmState = { key: 'tpmstate0', size_gib: 1, version: 'v2.0', ...formatOption(node.tpm_format) };
  return {
    cpu_type: isArm ? 'host' : 'x86-64-v2-AES',
    os_type: isLinux ? 'l26' : isWindows ? 'win11' : 'other',
    bios: firmware === 'bios' ? undefined : 'ovmf',
    machine: isWindows && firmware !== 'bios' ? 'q35' : undefined,
    disks: [
      { ...disk, size_gib: diskGib, ...format },
      ...(firmware === 'bios' ? [] : [efiDisk]),
      ...(firmware === 'uefiWithTpm' ? [tpmState] : []),
    ],
    nics: [isLinux ? nic : { model: 'e1000', ...nic }],
  };
}
