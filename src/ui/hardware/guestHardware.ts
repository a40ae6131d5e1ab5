import { cdMedium } from '../../base/cdDrive.ts';
import { formatBytes } from '../../base/format.ts';
import { type PropertyString, parsePropertyString } from '../../base/propertyString.ts';
import { compareNatural, plainText } from '../../base/text.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { EditableSetting } from '../../contract/pageElements.ts';
import { parseDiskSizeBytes } from '../changes/disksText.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { hardwareMessages as messages } from './hardwareMessages.ts';

/** Translates a guest's configuration into the devices that Proxmox lists under Hardware or Resources. */

type Config = Readonly<Record<string, string>>;

export interface HardwareRow {
  /** A codicon. */
  readonly icon: string;
  /** For example, "Hard disk (scsi0)". */
  readonly device: string;
  /** For example, "32 GiB on local-lvm". */
  readonly value: string;
  /** The volume and the remaining options, as Proxmox writes them. */
  readonly details: string;
  /** A warning badge, such as for a disk that is excluded from backups. */
  readonly warning?: string;
  /** The setting that the row's edit link opens. For a device, `disk` is its configuration key. */
  readonly edit?: { readonly setting: EditableSetting; readonly disk?: string };
}

/** Proxmox's default for the memory of VMs and containers, and for the swap of containers. */
const defaultMib = '512';

/** Returns a guest's devices. An omitted setting has Proxmox's default. */
export function hardwareRows(config: Config, kind: Guest['kind']): HardwareRow[] {
  const keys = Object.keys(config).sort(compareNatural);
  return [
    ...(kind === 'qemu' ? vmRows(config) : kind === 'lxc' ? containerRows(config) : []),
    ...devices.flatMap(([pattern, describe]) =>
      keys
        .filter((key) => pattern.test(key))
        .map((key) => {
          const row = describe(parsePropertyString(config[key] ?? ''), key);
          const setting = editFor(key, config[key] ?? '');
          const edit = setting === null ? {} : { edit: { setting, disk: key } };
          return { ...row, ...edit, device: messages.device({ type: row.device, key }) };
        }),
    ),
  ].map((row) => ({ ...row, value: plainText(row.value, 200), details: plainText(row.details, 400) }));
}

function editFor(key: string, value: string): EditableSetting | null {
  if (key.startsWith('net')) return 'network';
  return cdMedium(value) !== null ? 'iso' : isResizable(key, value) ? 'disk' : null;
}

const settingFormats = new Map<string, readonly [label: string, format: (value: string) => string]>([
  ['bios', [messages.bios(), (value) => displayNameOf(biosNames, value)]],
  ['scsihw', [messages.scsiController(), (value) => displayNameOf(controllerNames, value)]],
  ['boot', [messages.bootOrder(), bootOrderText]],
]);

/** Returns the name and the value of a hardware setting in words; `null` for any other setting. */
export function describeSetting(key: string, value: string): Omit<HardwareRow, 'icon'> | null {
  const [device, format] = settingFormats.get(key) ?? [];
  if (device !== undefined && format !== undefined) return { device, value: format(value), details: '' };
  // A new volume is requested as `storage:GiB`. Proxmox ignores that size for an EFI disk or a TPM state.
  const sized = value.replace(/^([^:,/]+:)([\d.]+)(?=,|$)/, /^(?:efi|tpm)/.test(key) ? '$1' : '$1,size=$2G');
  const row = devices.find(([pattern]) => pattern.test(key))?.[1](parsePropertyString(sized), key);
  return row === undefined ? null : { ...row, device: messages.device({ type: row.device, key }) };
}

function bootOrderText(boot: string): string {
  return boot.replaceAll('order=', '').replaceAll(';', ', ');
}

/** Whether a device is a disk on a storage. CD drives, cloud-init drives and host paths have no size to change. */
function isResizable(key: string, value: string): boolean {
  return (
    /^(rootfs|(scsi|virtio|sata|ide|mp)\d+)$/.test(key) &&
    /^[^/:,]+:.*,size=/.test(value) &&
    !/media=cdrom/.test(value)
  );
}

function vmRows(config: Config): HardwareRow[] {
  const sockets = Number(config.sockets ?? 1);
  const cores = Number(config.cores ?? 1);
  const memory = parsePropertyString(config.memory ?? defaultMib);
  const cpu = parsePropertyString(config.cpu ?? '');
  const { balloon } = config;
  return [
    {
      icon: 'chip',
      device: messages.processors(),
      value: messages.vmProcessors({ count: sockets * cores, sockets, cores }),
      details: join(otherOptions(cpu), settings(config, 'vcpus', 'cpulimit', 'cpuunits', 'numa')),
      edit: { setting: 'cpu' },
    },
    {
      icon: 'circuit-board',
      device: commonMessages.memory(),
      value: mibText(memory.head ?? memory.pairs.get('current') ?? defaultMib),
      details:
        balloon === undefined
          ? ''
          : balloon === '0'
            ? messages.ballooningOff()
            : messages.minimumMemory({ size: mibText(balloon) }),
      edit: { setting: 'memory' },
    },
    {
      icon: 'settings',
      device: messages.bios(),
      value: displayNameOf(biosNames, config.bios ?? 'seabios'),
      details: '',
    },
    { icon: 'gear', device: messages.machine(), value: config.machine ?? messages.default(), details: '' },
    {
      icon: 'device-desktop',
      device: messages.display(),
      value: config.vga ?? messages.default(),
      details: '',
    },
    {
      icon: 'type-hierarchy-sub',
      device: messages.scsiController(),
      value: displayNameOf(controllerNames, config.scsihw ?? 'lsi'),
      details: '',
    },
    {
      icon: 'list-ordered',
      device: messages.bootOrder(),
      value: bootOrderText(config.boot ?? messages.default()),
      details: '',
      edit: { setting: 'bootOrder' },
    },
  ];
}

function containerRows(config: Config): HardwareRow[] {
  return [
    {
      icon: 'chip',
      device: messages.processors(),
      value:
        config.cores === undefined ? messages.allCores() : messages.cores({ count: Number(config.cores) }),
      details: settings(config, 'cpulimit', 'cpuunits'),
      edit: { setting: 'cpu' },
    },
    {
      icon: 'circuit-board',
      device: commonMessages.memory(),
      value: mibText(config.memory ?? defaultMib),
      details: '',
      edit: { setting: 'memory' },
    },
    { icon: 'arrow-swap', device: messages.swap(), value: mibText(config.swap ?? defaultMib), details: '' },
  ];
}

const biosNames = new Map([
  ['seabios', 'SeaBIOS'],
  ['ovmf', 'OVMF (UEFI)'],
]);

const controllerNames = new Map([
  ['lsi', 'LSI 53C895A'],
  ['lsi53c810', 'LSI 53C810'],
  ['megasas', 'MegaRAID SAS 8708EM2'],
  ['pvscsi', 'VMware PVSCSI'],
  ['virtio-scsi-pci', 'VirtIO SCSI'],
  ['virtio-scsi-single', 'VirtIO SCSI single'],
]);

type DeviceFormatter = (properties: PropertyString, key: string) => HardwareRow;

/** The kinds of devices in display order, each with the pattern of its configuration keys. */
const devices: readonly (readonly [RegExp, DeviceFormatter])[] = [
  [/^rootfs$/, (disk) => diskRow(messages.rootDisk(), disk)],
  [/^(scsi|virtio|sata|ide)\d+$/, driveRow],
  [/^mp\d+$/, mountPointRow],
  [/^efidisk\d+$/, (disk) => diskRow(messages.efiDisk(), disk)],
  [/^tpmstate\d+$/, (disk) => diskRow(messages.tpmState(), disk)],
  [/^net\d+$/, networkRow],
  [/^hostpci\d+$/, plainRow(messages.pciDevice)],
  [/^usb\d+$/, plainRow(messages.usbDevice)],
  [/^dev\d+$/, plainRow(messages.passthroughDevice)],
  [/^virtiofs\d+$/, plainRow(messages.sharedDirectory)],
  [/^serial\d+$/, plainRow(messages.serialPort)],
  [/^audio\d+$/, plainRow(messages.audioDevice)],
  [/^rng\d+$/, plainRow(messages.randomGenerator)],
  [/^unused\d+$/, (disk) => diskRow(messages.unusedDisk(), disk)],
];

function volumeOf({ head, pairs }: PropertyString): string {
  return head ?? pairs.get('file') ?? pairs.get('volume') ?? '';
}

function diskRow(device: string, disk: PropertyString, isBackedUp = true): HardwareRow {
  const volume = volumeOf(disk);
  // A path is a physical disk or a bind mount, and can itself contain colons.
  const [, storage = volume, name = ''] = /^([^/:]+):(.*)$/s.exec(volume) ?? [];
  const bytes = parseDiskSizeBytes(`size=${disk.pairs.get('size')}`);
  const options = otherOptions(
    { ...disk, head: null },
    'file',
    'volume',
    'backup',
    bytes === null ? '' : 'size',
  );
  return {
    icon: 'database',
    device,
    value: bytes === null ? storage : messages.sizeOnStorage({ size: formatBytes(bytes), storage }),
    details: join(name, options),
    ...(isBackedUp ? {} : { warning: messages.notBackedUp() }),
  };
}

function driveRow(drive: PropertyString): HardwareRow {
  const volume = volumeOf(drive);
  if (/[:/](vm-\d+-)?cloudinit(\.\w+)?$/.test(volume)) return diskRow(messages.cloudInitDrive(), drive);
  if (drive.pairs.get('media') !== 'cdrom')
    return diskRow(messages.hardDisk(), drive, parseFlag(drive.pairs.get('backup')) ?? true);
  return {
    icon: 'record',
    device: messages.cdDrive(),
    value: volume === 'none' ? messages.noMedia() : volume,
    details: otherOptions({ ...drive, head: null }, 'file', 'media'),
  };
}

/** Backups include a mount point only if it opts in, and never a bind mount. */
function mountPointRow(disk: PropertyString): HardwareRow {
  const isBackedUp = parseFlag(disk.pairs.get('backup')) === true && !volumeOf(disk).startsWith('/');
  return diskRow(messages.mountPoint(), disk, isBackedUp);
}

function networkRow(nic: PropertyString): HardwareRow {
  const bridge = nic.pairs.get('bridge') ?? messages.noBridge();
  const tag = nic.pairs.get('tag');
  return {
    icon: 'globe',
    device: messages.networkDevice(),
    value: tag === undefined ? bridge : messages.bridgeWithVlan({ bridge, tag }),
    details: otherOptions(nic, 'bridge', 'tag', 'link_down'),
    ...(parseFlag(nic.pairs.get('link_down')) === true ? { warning: messages.disconnected() } : {}),
  };
}

function plainRow(device: () => string): DeviceFormatter {
  return (properties) => ({ icon: 'plug', device: device(), value: otherOptions(properties), details: '' });
}

/** Parses a boolean in any spelling that Proxmox accepts. */
function parseFlag(value: string | undefined): boolean | null {
  return value === undefined ? null : /^(1|on|yes|true)$/i.test(value);
}

function otherOptions({ head, pairs }: PropertyString, ...omitted: readonly string[]): string {
  const options = [...pairs]
    .filter(([key]) => !omitted.includes(key))
    .map(([key, value]) => `${key}=${value}`);
  return join(head ?? '', ...options);
}

function settings(config: Config, ...keys: readonly string[]): string {
  return join(...keys.map((key) => (config[key] === undefined ? '' : `${key}=${config[key]}`)));
}

function join(...parts: readonly string[]): string {
  return parts.filter((part) => part !== '').join(', ');
}

function displayNameOf(names: ReadonlyMap<string, string>, value: string): string {
  return names.get(value) ?? value;
}

function mibText(mib: string): string {
  return /^\d+$/.test(mib) ? formatBytes(Number(mib) * 1024 ** 2) : mib;
}

/** Returns the options that decide how a guest starts and whether it can be deleted. */
export function optionFacts(config: Config, kind: Guest['kind']): { label: string; value: string }[] {
  const flag = (key: string): string =>
    parseFlag(config[key]) === true ? commonMessages.yes() : commonMessages.no();
  return [
    { label: messages.startAtBoot(), value: flag('onboot') },
    { label: messages.startOrder(), value: config.startup },
    { label: messages.protection(), value: flag('protection') },
    { label: messages.unprivileged(), value: kind === 'lxc' ? flag('unprivileged') : undefined },
    { label: messages.features(), value: config.features },
  ].flatMap(({ label, value }) => (value === undefined ? [] : [{ label, value: plainText(value, 200) }]));
}
