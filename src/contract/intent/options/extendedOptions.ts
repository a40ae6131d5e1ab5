/** The rows of the option table that are newer than complete entries. No entry resets one by omitting it. */

import * as z from 'zod';
import { intentValidationMessages } from '../intentValidationMessages.ts';
import { codecs } from './optionCodecs.ts';
import type { OptionRow } from './optionRow.ts';
import { oneLine } from './valueSchemas.ts';

type Traits = Partial<Omit<OptionRow, 'schema' | 'key'>>;

function row<Schema extends z.ZodType>(
  path: string,
  schema: Schema,
  description: string,
  traits: Traits = {},
): OptionRow & { readonly schema: Schema } {
  const [key = '', part] = path.split('.');
  const codec =
    schema instanceof z.ZodBoolean
      ? codecs.flag
      : schema instanceof z.ZodNumber
        ? codecs.number
        : codecs.text;
  return {
    key,
    part,
    codec,
    kinds: { qemu: {} },
    default: null,
    risks: [],
    privileges: ['VM.Config.Options'],
    applies: 'restart',
    reset: 'explicit',
    isExtended: true,
    ...traits,
    schema: schema.describe(description),
  };
}

/** Repeats a row for each number from that in its key up to `last`. The fields have Proxmox's names. */
function numbered(last: number, first: OptionRow): Record<string, OptionRow> {
  const prefix = first.key.slice(0, -1);
  const rows: Record<string, OptionRow> = { [first.key]: { ...first, lastKey: `${prefix}${last}` } };
  for (let index = Number(first.key.at(-1)) + 1; index <= last; index += 1)
    rows[`${prefix}${index}`] = { ...first, key: `${prefix}${index}`, isRepetition: true };
  return rows;
}

const flag = z.boolean();
const integer = (min: number, max: number) => z.number().int().min(min).max(max);
const matching = (pattern: RegExp, example: string) =>
  z.string().max(1024).regex(pattern, intentValidationMessages.expectedLike({ example }));

/** Returns the schema of a property string with one required part and any of the other parts. */
function properties(required: string, others: string, message: string) {
  return z
    .string()
    .max(1024)
    .regex(new RegExp(`^(?:(?:${others}),)*(?:${required})(?:,(?:${others}))*$`), message);
}
const like = (example: string): string => intentValidationMessages.expectedLike({ example });

const cpu = { privileges: ['VM.Config.CPU'] };
const memory = { privileges: ['VM.Config.Memory'] };
const hardware = { privileges: ['VM.Config.HWType'] };
const platform = { risks: ['platform'] } as const;
const device = { ...hardware, codec: codecs.properties };
const hostDevice = { ...device, risks: ['hostDevice'], formSection: 'devices' } as const;
const container = { kinds: { lxc: {} } };
const cloudInit = { privileges: ['VM.Config.Cloudinit'], applies: 'running' } as const;
const smbios = (part: string, name: string) =>
  row(
    `smbios1.${part}`,
    oneLine
      .min(1)
      .max(255)
      .refine((text) => !/\p{Cs}/u.test(text), like('ds=nocloud')),
    `${name} in the SMBIOS data, as plain text.`,
    { ...hardware, ...platform, isImplicit: true },
  );
const keyboards =
  'de de-ch da en-gb en-us es fi fr fr-be fr-ca fr-ch hu is it ja lt mk nl no pl pt pt-br sv sl tr';

/** The options at the top of an entry. */
export const extendedRows = {
  protection: row('protection', flag, 'Prevent the removal of the guest and its disks.', {
    kinds: { qemu: {}, lxc: {} },
    default: false,
    applies: 'running',
    risks: ['protection'],
  }),
  tablet: row(
    'tablet',
    flag,
    'Add a USB tablet as the pointer. Without USB hotplug, a change needs a restart.',
    { ...hardware, default: true, applies: 'running' },
  ),
  hotplug: row(
    'hotplug',
    z.array(z.enum(['network', 'disk', 'cpu', 'memory', 'usb', 'cloudinit'])).max(6),
    'What can be changed while the VM runs. A change of `cpu` or `memory` needs a restart.',
    { ...hardware, codec: codecs.hotplug, default: ['network', 'disk', 'usb'], applies: 'running' },
  ),
  acpi: row('acpi', flag, 'Enable ACPI.', { ...hardware, ...platform, default: true }),
  kvm: row('kvm', flag, 'Use hardware virtualization.', { ...hardware, ...platform, default: true }),
  keyboard: row('keyboard', z.enum(keyboards.split(' ')), 'Keyboard layout of the VNC server.'),
  localtime: row('localtime', flag, 'Set the clock to local time. By default, only Windows gets that.'),
  start_date: row(
    'startdate',
    matching(/^(?:now|\d{4}-\d\d?-\d\d?(?:T\d\d?:\d\d?:\d\d?)?)$/, '2026-06-17T16:01:21'),
    'Initial date of the clock.',
    { ...platform, default: 'now' },
  ),
  time_drift_fix: row('tdf', flag, 'Correct the drift of the clock.', { default: false }),
  allow_reboot: row('reboot', flag, 'Let the VM reboot. Otherwise, a reboot turns it off.', {
    ...platform,
    default: true,
  }),
  freeze: row('freeze', flag, 'Start the VM with its CPU paused.', {
    ...platform,
    default: false,
    privileges: ['VM.PowerMgmt'],
  }),
  cpu_flags: row(
    'cpu.flags',
    z.array(matching(/^[+-][\w.-]+$/, '+aes')).max(64),
    'CPU flags to add or remove, such as `[+aes, -pcid]`.',
    { ...cpu, ...platform, codec: codecs.set, default: [] },
  ),
  cpu_hidden: row('cpu.hidden', flag, 'Hide KVM from the VM.', { ...cpu, default: false }),
  cpu_vendor_id: row(
    'cpu.hv-vendor-id',
    matching(/^[A-Za-z\d]{1,12}$/, 'proxmox'),
    'Hyper-V vendor ID.',
    cpu,
  ),
  cpu_phys_bits: row(
    'cpu.phys-bits',
    matching(/^(?:host|[89]|[1-5]\d|6[0-4])$/, 'host'),
    'Physical address bits: `host`, or a number in quotes.',
    { ...cpu, ...platform },
  ),
  cpu_guest_phys_bits: row(
    'cpu.guest-phys-bits',
    integer(32, 64),
    'Physical address bits that the VM can use.',
    { ...cpu, ...platform },
  ),
  cpu_level: row(
    'cpu.level',
    integer(0, 2 ** 32 - 1),
    'Highest basic CPUID leaf that the VM can query (Proxmox VE 9.2).',
    { ...cpu, ...platform },
  ),
  smbios_uuid: row(
    'smbios1.uuid',
    z.guid(),
    'UUID of the VM, which is also its `identity`. By default, Proxmox generates one.',
    {
      ...hardware,
      ...platform,
      codec: { ...codecs.text, normalize: (text) => text.toLowerCase() },
      reset: 'never',
      exported: 'never',
      isImplicit: true,
    },
  ),
  smbios_manufacturer: smbios('manufacturer', 'Manufacturer'),
  smbios_product: smbios('product', 'Product name'),
  smbios_version: smbios('version', 'Version'),
  smbios_serial: smbios('serial', 'Serial number'),
  smbios_sku: smbios('sku', 'SKU'),
  smbios_family: smbios('family', 'Product family'),
  viommu: row(
    'machine.viommu',
    z.enum(['virtio', 'intel']),
    'Virtual IOMMU. `intel` needs the machine `q35`.',
    { ...hardware, ...platform },
  ),
  viommu_bits: row('machine.aw-bits', integer(32, 64), 'Address width of the virtual IOMMU.', {
    ...hardware,
    ...platform,
  }),
  enable_s3: row('machine.enable-s3', flag, 'Offer the power state S3 (sleep).', hardware),
  enable_s4: row('machine.enable-s4', flag, 'Offer the power state S4 (hibernation).', hardware),
  agent_type: row('agent.type', z.enum(['virtio', 'isa']), 'Port of the guest agent.', {
    ...platform,
    default: 'virtio',
  }),
  agent_freeze: row(
    'agent.freeze-fs-on-backup',
    flag,
    'Let the guest agent freeze the file systems for a backup.',
    { default: true },
  ),
  clipboard: row('vga.clipboard', z.enum(['vnc']), 'Share the clipboard through VNC.', hardware),
  memory_shares: row('shares', integer(0, 50_000), 'Weight of the VM for automatic ballooning.', {
    ...memory,
    default: 1000,
    applies: 'running',
  }),
  allow_ksm: row('allow-ksm', flag, 'Let the node merge identical memory pages (Proxmox VE 9).', {
    ...memory,
    default: true,
  }),
  migrate_downtime: row(
    'migrate_downtime',
    z.number().min(0).max(2000),
    'Maximum downtime of a live migration, in seconds.',
    { default: 0.1, applies: 'running' },
  ),
  migrate_speed: row(
    'migrate_speed',
    integer(0, 1_000_000),
    'Maximum speed of a migration, in MB/s. 0 means no limit.',
    { default: 0, applies: 'running' },
  ),
  state_storage: row(
    'vmstatestorage',
    matching(/^[A-Za-z][\w.-]*[A-Za-z\d]$/, 'local-lvm'),
    'Storage for the saved memory of the VM.',
    { privileges: ['VM.Config.Disk'], applies: 'running' },
  ),
  watchdog: row(
    'watchdog',
    properties(
      '(?:model=)?(?:i6300esb|ib700)',
      'action=(?:reset|shutdown|poweroff|pause|debug|none)',
      like('model=i6300esb,action=reset'),
    ),
    'Watchdog, such as `model=i6300esb,action=reset`.',
    device,
  ),
  rng0: row(
    'rng0',
    properties(
      '(?:source=)?/dev/(?:u?random|hwrng)',
      '(?:max_bytes|period)=\\d+',
      like('source=/dev/urandom'),
    ),
    'Random number generator, such as `source=/dev/urandom`.',
    device,
  ),
  audio0: row(
    'audio0',
    properties(
      'device=(?:ich9-intel-hda|intel-hda|AC97)',
      'driver=(?:spice|none)',
      like('device=intel-hda,driver=spice'),
    ),
    'Audio device, such as `device=intel-hda,driver=spice`.',
    device,
  ),
  ...numbered(
    3,
    row('serial1', flag, 'Add a further serial socket.', {
      ...hardware,
      codec: codecs.socket,
      default: false,
      risks: ['serialPort'],
    }),
  ),
  ...numbered(
    7,
    row(
      'numa0',
      properties(
        'cpus=[\\d;-]+',
        'hostnodes=[\\d;-]+|memory=\\d+|policy=(?:preferred|bind|interleave)',
        like('cpus=0-1,memory=1024'),
      ),
      'NUMA node, such as `cpus=0-1,memory=1024`.',
      { ...device, ...cpu, ...platform },
    ),
  ),
  ...numbered(
    15,
    row(
      'hostpci0',
      properties(
        'mapping=[\\w-]+',
        '(?:pcie|rombar|x-vga|legacy-igd)=[01]|mdev=[\\w-]+|driver=(?:vfio|keep)|(?:sub-)?(?:device|vendor)-id=0x[\\da-fA-F]{4}',
        intentValidationMessages.mappingRequired({ key: 'hostpci0' }),
      ),
      'Mapped PCI device, such as `mapping=gpu,pcie=1`. It needs `Mapping.Use`.',
      { ...hostDevice, formLabel: 'PCI device', mapping: { type: 'pci', part: 'mapping' } },
    ),
  ),
  ...numbered(
    13,
    row(
      'usb0',
      properties(
        'mapping=[\\w-]+|(?:host=)?spice',
        'usb3=[01]',
        intentValidationMessages.mappingRequired({ key: 'usb0' }),
      ),
      'Mapped USB device, such as `mapping=zigbee`, or `spice`. A mapping needs `Mapping.Use`.',
      {
        ...hostDevice,
        applies: 'running',
        formLabel: 'USB device',
        mapping: { type: 'usb', part: 'mapping' },
      },
    ),
  ),
  ...numbered(
    9,
    row(
      'virtiofs0',
      properties(
        '(?:dirid=)?[\\w-]+',
        'cache=(?:auto|always|metadata|never)|(?:direct-io|expose-acl|expose-xattr)=[01]',
        like('dirid=media'),
      ),
      'Mapped directory, such as `dirid=media`. It needs `Mapping.Use`.',
      {
        ...hostDevice,
        privileges: ['VM.Config.Disk'],
        formLabel: 'Directory',
        mapping: { type: 'dir', part: 'dirid' },
      },
    ),
  ),
  console: row('console', flag, 'Attach `/dev/console` to the container.', { ...container, default: true }),
  console_mode: row(
    'cmode',
    z.enum(['tty', 'console', 'shell']),
    'What the console opens. `shell` needs no password.',
    { ...container, default: 'tty', risks: ['consoleShell'] },
  ),
  tty: row('tty', integer(0, 6), 'Number of terminals.', { ...container, default: 2 }),
  timezone: row(
    'timezone',
    matching(/^[\w+-]+(?:\/[\w+-]+)*$/, 'Europe/Vienna'),
    'Time zone, such as `Europe/Vienna` or `host`.',
    container,
  ),
  debug: row('debug', flag, 'Log details when the container starts.', { ...container, default: false }),
  arch: row(
    'arch',
    z.enum(['amd64', 'i386', 'arm64', 'armhf', 'riscv32', 'riscv64']),
    'Architecture of a container. Proxmox detects that of a new one.',
    {
      ...container,
      ...platform,
      default: 'amd64',
      reset: 'never',
      isGenerated: true,
      isImplicit: true,
    },
  ),
  env: row(
    'env',
    z.array(oneLine.regex(/^\w+=/, like('TZ=UTC'))).max(256),
    'All environment variables of init, such as `[TZ=UTC]` (Proxmox VE 9). Plans show only their names. The token also needs its privilege to read them.',
    {
      ...container,
      ...platform,
      codec: codecs.variables,
      default: [],
      exported: 'never',
    },
  ),
  // A command line can contain a secret.
  entrypoint: row('entrypoint', oneLine.min(1), 'Command to run as init (Proxmox VE 9).', {
    ...container,
    ...platform,
    default: '/sbin/init',
    exported: 'never',
  }),
};

/** The options under `cloud_init`. */
export const extendedCloudInitRows = {
  type: row(
    'citype',
    z.enum(['nocloud', 'configdrive2', 'opennebula']),
    'Format of the cloud-init drive. The default depends on `os_type`.',
    { ...cloudInit, risks: ['login'] },
  ),
  ...numbered(
    31,
    row(
      'ipconfig1',
      oneLine.min(1),
      'IP configuration of the interface with this number, such as `ip=10.0.1.5/24`.',
      {
        ...cloudInit,
        codec: codecs.properties,
        risks: ['address'],
        formLabel: 'IP configuration',
        formSection: 'cloudInit',
      },
    ),
  ),
};
