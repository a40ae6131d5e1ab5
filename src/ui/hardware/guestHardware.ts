import { cdMedium } from '../../base/cdDrive.ts';
import { isVolumeKey } from '../../base/deviceKeys.ts';
import { formatBytes } from '../../base/format.ts';
import { type GuestDisk, parseDisk } from '../../base/guestDisk.ts';
import { type PropertyString, parseFlag, parsePropertyString } from '../../base/propertyString.ts';
import { compareNatural, plainText } from '../../base/text.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { EditableSetting } from '../../contract/pages/pageElements.ts';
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
    ...devices.flatMap(([prefixes, describe]) =>
      keys
        .filter((key) => prefixes.includes(prefixOf(key)))
        .map((key) => {
          const row = describe(key, config[key] ?? '');
          const setting = editFor(key, config[key] ?? '');
          const edit = setting === null ? {} : { edit: { setting, disk: key } };
          return { ...row, ...edit, device: messages.device({ type: row.device, key }) };
        }),
    ),
  ].map((row) => ({ ...row, value: plainText(row.value, 200), details: plainText(row.details, 400) }));
}

function editFor(key: string, value: string): EditableSetting | null {
  if (key.startsWith('net')) return 'network';
  if (/^(?:usb|hostpci|virtiofs)\d/.test(key)) return 'devices';
  if (parseDisk(key, value).role === 'cloudInit') return 'cloudInit';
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
  const row = devices.find(([prefixes]) => prefixes.includes(prefixOf(key)))?.[1](key, sized);
  return row === undefined ? null : { ...row, device: messages.device({ type: row.device, key }) };
}

function bootOrderText(boot: string): string {
  return boot.replaceAll('order=', '').replaceAll(';', ', ');
}

/** Whether a device is a disk on a storage. CD drives, cloud-init drives and host paths have no size to change. */
function isResizable(key: string, value: string): boolean {
  const { role, storage, sizeBytes } = parseDisk(key, value);
  return isVolumeKey(key) && role === 'data' && storage !== null && sizeBytes !== null;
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

type DeviceFormatter = (key: string, value: string) => HardwareRow;

/** The kinds of devices in display order, each with the prefixes of its configuration keys. */
const devices: readonly (readonly [readonly string[], DeviceFormatter])[] = [
  [['rootfs'], volumeRow(messages.rootDisk)],
  [['scsi', 'virtio', 'sata', 'ide'], driveRow],
  [['mp'], volumeRow(messages.mountPoint)],
  [['efidisk'], volumeRow(messages.efiDisk)],
  [['tpmstate'], volumeRow(messages.tpmState)],
  [['net'], networkRow],
  [['hostpci'], plainRow(messages.pciDevice)],
  [['usb'], plainRow(messages.usbDevice)],
  [['dev'], plainRow(messages.passthroughDevice)],
  [['virtiofs'], plainRow(messages.sharedDirectory)],
  [['serial'], plainRow(messages.serialPort)],
  [['audio'], plainRow(messages.audioDevice)],
  [['rng'], plainRow(messages.randomGenerator)],
  [['unused'], volumeRow(messages.unusedDisk)],
];

function prefixOf(key: string): string {
  return key.replace(/\d+$/, '');
}

function volumeRow(device: () => string): DeviceFormatter {
  return (key, value) => diskRow(device(), parseDisk(key, value));
}

function diskRow(device: string, disk: GuestDisk): HardwareRow {
  const { volume, sizeBytes: bytes } = disk;
  const storage = disk.storage ?? volume;
  const options = otherOptions(
    { head: null, pairs: disk.options },
    'file',
    'volume',
    'backup',
    bytes === null ? '' : 'size',
  );
  return {
    icon: 'database',
    device,
    value: bytes === null ? storage : messages.sizeOnStorage({ size: formatBytes(bytes), storage }),
    details: join(volume.slice(storage.length + 1), options),
    ...(disk.role === 'data' && !disk.isBackedUp ? { warning: messages.notBackedUp() } : {}),
  };
}

function driveRow(key: string, value: string): HardwareRow {
  const drive = parseDisk(key, value);
  const { role, volume } = drive;
  if (role === 'cloudInit') return diskRow(messages.cloudInitDrive(), drive);
  if (role !== 'cdrom') return diskRow(messages.hardDisk(), drive);
  return {
    icon: 'record',
    device: messages.cdDrive(),
    value: volume === 'none' ? messages.noMedia() : volume,
    details: otherOptions({ head: null, pairs: drive.options }, 'file', 'media'),
  };
}

function networkRow(_key: string, value: string): HardwareRow {
  const nic = parsePropertyString(value);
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
  return (_key, value) => ({
    icon: 'plug',
    device: device(),
    value: otherOptions(parsePropertyString(value)),
    details: '',
  });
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
    { label: messages.cloudInitUser(), value: config.ciuser },
    { label: messages.cloudInitNetwork(), value: config.ipconfig0 },
  ].flatMap(({ label, value }) => (value === undefined ? [] : [{ label, value: plainText(value, 200) }]));
}
