/**
 * The one table of guest options. Schemas, plans, exports, drift and the hardware form are derived from it. A new option
 * needs a row in `extendedOptions.ts`, and its key in the allowlist of `sendChange.ts`.
 */

import * as z from 'zod';
import { intentValidationMessages } from '../intentValidationMessages.ts';
import { extendedCloudInitRows, extendedRows } from './extendedOptions.ts';
import { codecs } from './optionCodecs.ts';
import type { OptionRow } from './optionRow.ts';
import { bootDevicePattern, guestNameSchema, maxNotesLength, oneLine } from './valueSchemas.ts';

/** The upper limits exceed any real guest. They catch typos before the request reaches Proxmox. */
const integer = (min: number, max: number) => z.number().int().min(min).max(max);
const maxMemoryMib = 64 * 1024 * 1024;

const vmSystems = [
  'l26',
  'win11',
  'win10',
  'other',
  'win8',
  'win7',
  'wvista',
  'w2k8',
  'w2k3',
  'wxp',
  'w2k',
  'l24',
  'solaris',
] as const;
const containerSystems = [
  'debian',
  'devuan',
  'ubuntu',
  'centos',
  'fedora',
  'opensuse',
  'archlinux',
  'alpine',
  'gentoo',
  'nixos',
  'unmanaged',
] as const;

const vm = { qemu: {} };
const container = { lxc: {} };
const both = { qemu: {}, lxc: {} };
const startupKinds = { qemu: { rootPrivilege: 'Sys.Modify' }, lxc: {} };

/** The options at the top of an entry, in the order of an export. */
export const optionRows = {
  name: {
    schema: guestNameSchema.describe(
      'Name of the guest, which must be a DNS name. For a container, this is the hostname.',
    ),
    codec: codecs.text,
    key: 'name',
    kinds: { qemu: {}, lxc: { key: 'hostname', privileges: ['VM.Config.Network'] } },
    default: null,
    risks: [],
    privileges: ['VM.Config.Options'],
    applies: 'running',
    reset: 'never',
  },
  description: {
    schema: z.string().max(maxNotesLength).describe('Notes of the guest, in Markdown.'),
    codec: codecs.notes,
    key: 'description',
    kinds: both,
    default: '',
    risks: [],
    privileges: ['VM.Config.Options'],
    applies: 'running',
    reset: 'explicit',
    // A secret cannot be recognized reliably in free text.
    exported: 'never',
  },
  cores: {
    schema: integer(1, 8192).describe(
      'Number of CPU cores, per socket for a VM. By default, a container can use all cores of its node.',
    ),
    codec: codecs.number,
    key: 'cores',
    kinds: { qemu: {}, lxc: { default: null, applies: 'running' } },
    default: 1,
    risks: [],
    privileges: ['VM.Config.CPU'],
    applies: 'restart',
    exported: 'always',
  },
  sockets: {
    schema: integer(1, 64).describe('Number of CPU sockets.'),
    codec: codecs.number,
    key: 'sockets',
    kinds: vm,
    default: 1,
    risks: [],
    privileges: ['VM.Config.CPU'],
    applies: 'restart',
    formLabel: 'Sockets',
  },
  vcpus: {
    schema: integer(1, 8192).describe(
      'Number of vCPUs that the VM starts with. By default, it has all cores of all sockets.',
    ),
    codec: codecs.number,
    key: 'vcpus',
    kinds: vm,
    default: null,
    risks: [],
    privileges: ['VM.Config.CPU'],
    applies: 'restart',
  },
  cpu_type: {
    schema: z
      .string()
      .regex(/^[A-Za-z0-9][\w.-]{0,62}$/, intentValidationMessages.invalidName())
      .describe('CPU type, such as `x86-64-v2-AES` or `host`.'),
    codec: codecs.text,
    key: 'cpu',
    part: 'cputype',
    isMainPart: true,
    kinds: vm,
    default: 'kvm64',
    risks: ['cpuDowngrade', 'cpuUpgrade'],
    privileges: ['VM.Config.CPU'],
    applies: 'restart',
    formLabel: 'CPU type',
  },
  numa: {
    schema: z.boolean().describe('Show the VM one NUMA node per socket.'),
    codec: codecs.flag,
    key: 'numa',
    kinds: vm,
    default: false,
    risks: [],
    privileges: ['VM.Config.CPU'],
    applies: 'restart',
    formLabel: 'NUMA',
  },
  cpu_limit: {
    schema: z.number().min(0).max(8192).describe('Maximum CPU time, in cores. 0 means no limit.'),
    codec: codecs.number,
    key: 'cpulimit',
    kinds: { qemu: { schema: z.number().min(0).max(128) }, lxc: {} },
    default: 0,
    risks: [],
    privileges: ['VM.Config.CPU'],
    applies: 'running',
    formLabel: 'CPU limit',
  },
  cpu_units: {
    schema: integer(1, 10_000).describe('Weight of the guest when guests compete for CPU time.'),
    codec: codecs.number,
    key: 'cpuunits',
    kinds: both,
    default: 100,
    risks: [],
    privileges: ['VM.Config.CPU'],
    applies: 'running',
  },
  memory_mib: {
    schema: integer(16, maxMemoryMib).describe('Memory in MiB.'),
    codec: codecs.number,
    key: 'memory',
    part: 'current',
    isMainPart: true,
    kinds: { qemu: {}, lxc: { part: undefined, applies: 'running' } },
    default: 512,
    risks: ['memory'],
    privileges: ['VM.Config.Memory'],
    applies: 'restart',
    reset: 'setDefault',
    exported: 'always',
  },
  balloon_mib: {
    schema: integer(0, maxMemoryMib).describe(
      'Minimum memory in MiB. 0 removes the balloon device, which needs a restart.',
    ),
    codec: codecs.number,
    key: 'balloon',
    kinds: vm,
    default: null,
    risks: [],
    privileges: ['VM.Config.Memory'],
    applies: 'running',
    formLabel: 'Minimum memory (balloon)',
  },
  swap: {
    schema: integer(0, maxMemoryMib).describe('Swap of a container, in MiB.'),
    codec: codecs.number,
    key: 'swap',
    kinds: container,
    default: 512,
    risks: [],
    privileges: ['VM.Config.Memory'],
    applies: 'running',
    // Deleting it would leave a running container without swap.
    reset: 'setDefault',
    exported: 'always',
    formLabel: 'Swap',
  },
  os_type: {
    schema: z
      .enum([...vmSystems, ...containerSystems])
      .describe(
        'Operating system. For a VM, `l26` is Linux, and `win11` includes Windows Server 2022 and later. Proxmox detects that of a new container.',
      ),
    codec: codecs.text,
    key: 'ostype',
    kinds: {
      qemu: { schema: z.enum(vmSystems) },
      lxc: { schema: z.enum(containerSystems), default: null, reset: 'never', isGenerated: true },
    },
    default: 'other',
    risks: ['system'],
    privileges: ['VM.Config.Options'],
    applies: 'restart',
  },
  bios: {
    schema: z
      .enum(['seabios', 'ovmf'])
      .describe('Firmware. `ovmf` is UEFI, which stores its settings on the disk `efidisk0`.'),
    codec: codecs.text,
    key: 'bios',
    kinds: vm,
    default: 'seabios',
    risks: ['firmware'],
    privileges: ['VM.Config.Options'],
    applies: 'restart',
    formLabel: 'Firmware',
  },
  machine: {
    schema: z
      .string()
      .regex(
        /^(?:pc|q35|pc-(?:i440fx|q35)-\d{1,2}\.\d(?:\+pve\d)?)$/,
        intentValidationMessages.invalidMachine(),
      )
      .describe('Machine type of an x86 VM: `pc` (i440fx), `q35`, or a version such as `pc-q35-9.2`.'),
    codec: codecs.text,
    key: 'machine',
    part: 'type',
    isMainPart: true,
    kinds: vm,
    default: 'pc',
    risks: ['machine'],
    privileges: ['VM.Config.HWType'],
    applies: 'restart',
    formLabel: 'Machine',
  },
  scsi_controller: {
    schema: z
      .enum(['virtio-scsi-single', 'virtio-scsi-pci', 'lsi', 'lsi53c810', 'megasas', 'pvscsi'])
      .describe('SCSI controller. A new VM with SCSI disks gets `virtio-scsi-single`.'),
    codec: codecs.text,
    key: 'scsihw',
    kinds: vm,
    default: 'lsi',
    risks: ['controller'],
    privileges: ['VM.Config.HWType'],
    applies: 'restart',
    isGenerated: true,
    formLabel: 'SCSI controller',
  },
  display: {
    schema: z
      .enum(['std', 'virtio', 'virtio-gl', 'qxl', 'vmware', 'cirrus', 'serial0', 'none'])
      .describe('Display. `serial0` shows the serial socket instead of a screen.'),
    codec: codecs.text,
    key: 'vga',
    part: 'type',
    isMainPart: true,
    kinds: vm,
    default: 'std',
    risks: ['screen', 'hostGpu'],
    privileges: ['VM.Config.HWType'],
    applies: 'restart',
    formLabel: 'Display',
  },
  display_memory_mib: {
    schema: integer(4, 512).describe('Memory of the display in MiB.'),
    codec: codecs.number,
    key: 'vga',
    part: 'memory',
    kinds: vm,
    default: null,
    risks: [],
    privileges: ['VM.Config.HWType'],
    applies: 'restart',
  },
  serial_socket: {
    schema: z.boolean().describe('Add a serial port, which many cloud images use as their console.'),
    codec: codecs.socket,
    key: 'serial0',
    kinds: vm,
    default: false,
    risks: ['serialPort'],
    privileges: ['VM.Config.HWType'],
    applies: 'restart',
    formLabel: 'Serial socket',
  },
  agent: {
    schema: z.boolean().describe('Communicate with the QEMU guest agent, which must be installed in the VM.'),
    codec: codecs.flag,
    key: 'agent',
    part: 'enabled',
    isMainPart: true,
    kinds: vm,
    default: false,
    risks: ['agent'],
    privileges: ['VM.Config.Options'],
    applies: 'restart',
    formLabel: 'Guest agent',
  },
  agent_trim: {
    schema: z.boolean().describe('Let the guest agent trim the disks after they were moved.'),
    codec: codecs.flag,
    key: 'agent',
    part: 'fstrim_cloned_disks',
    kinds: vm,
    default: false,
    risks: [],
    privileges: ['VM.Config.Options'],
    applies: 'running',
  },
  unprivileged: {
    schema: z
      .boolean()
      .describe(
        'Run the container without root privileges on its node. A new container is unprivileged by default.',
      ),
    codec: codecs.flag,
    key: 'unprivileged',
    kinds: container,
    default: false,
    risks: [],
    privileges: ['VM.Allocate'],
    applies: 'creation',
    reset: 'never',
    isGenerated: true,
    exported: 'always',
  },
  nesting: {
    schema: z
      .boolean()
      .describe('Allow nesting in an unprivileged container, which recent versions of systemd need.'),
    codec: codecs.flag,
    key: 'features',
    part: 'nesting',
    kinds: container,
    default: false,
    risks: ['nestingOff', 'nestingOn'],
    privileges: ['VM.Allocate'],
    applies: 'restart',
    formLabel: 'Nesting',
  },
  dns_servers: {
    schema: z
      .array(z.union([z.ipv4(), z.ipv6()], intentValidationMessages.invalidAddress()))
      .max(8)
      .describe('DNS servers of a container. By default, it uses those of its node.'),
    codec: codecs.words,
    key: 'nameserver',
    kinds: container,
    default: [],
    risks: ['dns'],
    privileges: ['VM.Config.Network'],
    applies: 'restart',
  },
  search_domain: {
    schema: guestNameSchema.describe(
      'DNS search domain of a container. By default, it uses that of its node.',
    ),
    codec: codecs.text,
    key: 'searchdomain',
    kinds: container,
    default: null,
    risks: ['dns'],
    privileges: ['VM.Config.Network'],
    applies: 'restart',
  },
  onboot: {
    schema: z.boolean().describe('Start the guest when its node boots. Ignored for a guest managed by HA.'),
    codec: codecs.flag,
    key: 'onboot',
    kinds: both,
    default: false,
    risks: ['autostart'],
    privileges: ['VM.Config.Options'],
    applies: 'running',
    exported: 'always',
  },
  start_order: {
    schema: integer(0, 999_999).describe('Guests with a lower number start first and shut down last.'),
    codec: codecs.number,
    key: 'startup',
    part: 'order',
    isMainPart: true,
    kinds: startupKinds,
    default: null,
    risks: [],
    privileges: ['VM.Config.Options'],
    applies: 'running',
    formLabel: 'Start order',
  },
  start_delay: {
    schema: integer(0, 86_400).describe('Seconds to wait before the next guest is started.'),
    codec: codecs.number,
    key: 'startup',
    part: 'up',
    kinds: startupKinds,
    default: null,
    risks: [],
    privileges: ['VM.Config.Options'],
    applies: 'running',
  },
  shutdown_timeout: {
    schema: integer(0, 86_400).describe('Seconds to wait for the guest when its node shuts down.'),
    codec: codecs.number,
    key: 'startup',
    part: 'down',
    kinds: startupKinds,
    default: null,
    risks: [],
    privileges: ['VM.Config.Options'],
    applies: 'running',
  },
  tags: {
    schema: z
      .array(z.string().regex(/^[A-Za-z0-9_][A-Za-z0-9_+.-]*$/, intentValidationMessages.invalidTag()))
      .max(64)
      .describe('All tags of the guest; an empty list clears them.'),
    codec: codecs.set,
    key: 'tags',
    kinds: both,
    default: [],
    risks: [],
    privileges: ['VM.Config.Options'],
    applies: 'running',
  },
  boot_order: {
    schema: z
      .array(z.string().regex(bootDevicePattern, intentValidationMessages.invalidDeviceKey()))
      .min(1)
      .max(128)
      .describe('Devices that a VM tries to boot from, such as `[scsi0, ide2, net0]`.'),
    codec: codecs.bootOrder,
    key: 'boot',
    kinds: vm,
    default: null,
    risks: ['bootDiskDropped', 'bootDevice'],
    privileges: ['VM.Config.Disk'],
    applies: 'restart',
    isGenerated: true,
  },
  ...extendedRows,
} satisfies Record<string, OptionRow>;

const cloudInit = {
  kinds: vm,
  privileges: ['VM.Config.Cloudinit'],
  applies: 'running',
} as const;
const cloudInitDns = { ...cloudInit, privileges: ['VM.Config.Cloudinit', 'VM.Config.Network'] } as const;

/** The options under `cloud_init`. */
export const cloudInitRows = {
  user: {
    ...cloudInit,
    schema: oneLine.min(1).describe('User to create.'),
    codec: codecs.text,
    key: 'ciuser',
    default: null,
    risks: ['login'],
    formLabel: 'Cloud-init user',
    formSection: 'cloudInit',
  },
  ssh_keys: {
    ...cloudInit,
    schema: z
      .array(oneLine.regex(/^(ssh-|ecdsa-|sk-)\S+ \S+/, intentValidationMessages.invalidPublicKey()))
      .max(64)
      .describe('SSH public keys of the user, one per entry. Private keys are rejected.'),
    codec: codecs.sshKeys,
    key: 'sshkeys',
    default: null,
    risks: ['login'],
    reset: 'explicit',
    exported: 'never',
    formLabel: 'SSH public keys',
    formSection: 'cloudInit',
  },
  user_data: {
    ...cloudInit,
    // Inline user data is parsed only so that the plan can say how to upload it.
    schema: z
      .union([z.string().max(65_536), z.record(z.string(), z.unknown())])
      .describe(
        'Snippets that are already on a storage, such as `vendor=local:snippets/x.yaml`. A `vendor` snippet adds to the other fields, whereas `user`, `network` and `meta` snippets override them.',
      ),
    codec: codecs.properties,
    key: 'cicustom',
    default: null,
    risks: ['login'],
  },
  network: {
    ...cloudInit,
    schema: z
      .strictObject({
        ipconfig0: oneLine
          .optional()
          .describe('IP configuration in Proxmox syntax, such as `ip=10.0.0.5/24,gw=10.0.0.1`.'),
        ip: oneLine.optional().describe('IP address, or `dhcp`.'),
        cidr: z
          .union([z.number().int().min(0).max(128), oneLine])
          .optional()
          .describe('Network prefix length, such as 24.'),
        gw: oneLine.optional().describe('Gateway.'),
        gateway: oneLine.optional().describe('Gateway.'),
      })
      .describe('IP configuration of the first network interface.'),
    codec: codecs.properties,
    key: 'ipconfig0',
    default: null,
    risks: ['address'],
    formLabel: 'IP configuration',
    formSection: 'cloudInit',
  },
  search_domain: {
    ...cloudInitDns,
    schema: oneLine.describe('DNS search domain.'),
    codec: codecs.text,
    key: 'searchdomain',
    default: null,
    risks: ['dns'],
    formLabel: 'DNS search domain',
    formSection: 'cloudInit',
  },
  dns_servers: {
    ...cloudInitDns,
    schema: z.array(oneLine).max(8).describe('Addresses of DNS servers.'),
    codec: codecs.words,
    key: 'nameserver',
    default: null,
    risks: ['dns'],
    formLabel: 'DNS servers',
    formSection: 'cloudInit',
  },
  upgrade: {
    ...cloudInit,
    schema: z.boolean().describe('Upgrade the packages at the first boot.'),
    codec: codecs.flag,
    key: 'ciupgrade',
    default: true,
    risks: [],
    formLabel: 'Upgrade at first boot',
    formSection: 'cloudInit',
  },
  ...extendedCloudInitRows,
} satisfies Record<string, OptionRow>;
