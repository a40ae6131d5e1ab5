import { deviceOptionMessages } from './deviceOptionMessages.ts';
import { nicModels, noVlan } from './mergeDevice.ts';

/*
 * The valid options of disks and network interfaces, from Proxmox's API schema (`scsi[n]`, `net[n]`, `mp[n]`, …).
 * Proxmox validates them only when the settings are written, which for a clone is after the copy, so the plan checks
 * them first.
 */

/** The valid values of an option. */
export interface OptionFormat {
  readonly accepts: (value: string) => boolean;
  /** Describes the valid values, such as "0 or 1". */
  readonly expected: string;
}

/** The name of a rule by which a plan warns about a changed option of a device. */
export type DeviceRisk =
  | 'network'
  | 'networkOptionRemoved'
  | 'mtu'
  | 'nicIdentity'
  | 'firewallOff'
  | 'firewallOn'
  | 'linkDown'
  | 'linkUp'
  | 'readOnly'
  | 'writable'
  | 'diskIdentity'
  | 'mountPath'
  | 'filePermissions'
  | 'mountRestrictions'
  | 'quota'
  | 'shared'
  | 'nativeIo'
  | 'unsafeIo';

/** An option of a device. */
export interface DeviceOption extends OptionFormat {
  /** How a change can cut the guest off, expose it or keep it from booting. */
  readonly risks: readonly DeviceRisk[];
}
type OptionFormats = Readonly<Record<string, DeviceOption>>;

const harmless = (format: OptionFormat): DeviceOption => ({ ...format, risks: [] });
const risky = (format: OptionFormat, ...risks: DeviceRisk[]): DeviceOption => ({ ...format, risks });

const pattern = (format: RegExp, expected: string): OptionFormat => ({
  accepts: (value) => format.test(value),
  expected,
});
const oneOf = (...list: readonly string[]): OptionFormat => ({
  accepts: (value) => list.includes(value),
  expected: list.length === 1 ? String(list[0]) : deviceOptionMessages.oneOf({ values: list.join(', ') }),
});
const flag = pattern(/^(?:[01]|on|off|yes|no|true|false)$/i, deviceOptionMessages.flag());
const numeric = (format: RegExp, expected: string, min = -Infinity, max = Infinity): OptionFormat => ({
  accepts: (value) => format.test(value) && Number(value) >= min && Number(value) <= max,
  expected,
});
const integer = (min?: number, max?: number): OptionFormat =>
  numeric(
    /^-?\d{1,15}$/,
    min === undefined
      ? deviceOptionMessages.integer()
      : max === undefined
        ? deviceOptionMessages.integerAtLeast({ min })
        : deviceOptionMessages.integerBetween({ min, max }),
    min,
    max,
  );
const decimal = (min?: number): OptionFormat =>
  numeric(
    /^-?\d{1,15}(?:\.\d{1,15})?$/,
    min === undefined ? deviceOptionMessages.number() : deviceOptionMessages.numberAtLeast({ min }),
    min,
  );
/** For options that are validated elsewhere, with more context. */
const unchecked: OptionFormat = { accepts: () => true, expected: '' };

const throttle: OptionFormats = Object.fromEntries(
  ['', '_rd', '_wr'].flatMap((direction): [string, DeviceOption][] => [
    [`bps${direction}`, harmless(integer())],
    [`iops${direction}`, harmless(integer())],
    [`mbps${direction}`, harmless(decimal())],
    [`iops${direction}_max`, harmless(integer())],
    [`mbps${direction}_max`, harmless(decimal())],
    [`bps${direction}_max_length`, harmless(integer(1))],
    [`iops${direction}_max_length`, harmless(integer(1))],
  ]),
);

/** A plan refuses to change the volume, format or type of an existing disk. */
const volume: OptionFormats = {
  file: harmless(unchecked),
  volume: harmless(unchecked),
  size: harmless(unchecked),
  format: harmless(oneOf('raw', 'qcow2', 'vmdk', 'qcow', 'qed', 'cloop')),
};

/**
 * Proxmox's other drive options are deliberately unsupported. They read other volumes (`import-from`), discard the
 * guest's writes (`snapshot`) or pass through to hardware (`scsiblock`).
 */
const drive: OptionFormats = {
  ...volume,
  aio: risky(oneOf('native', 'threads', 'io_uring'), 'nativeIo'),
  backup: harmless(flag),
  cache: risky(oneOf('none', 'writethrough', 'writeback', 'unsafe', 'directsync'), 'nativeIo', 'unsafeIo'),
  detect_zeroes: harmless(flag),
  discard: harmless(oneOf('ignore', 'on')),
  media: harmless(oneOf('cdrom', 'disk')),
  replicate: harmless(flag),
  rerror: risky(oneOf('ignore', 'report', 'stop'), 'unsafeIo'),
  serial: risky(pattern(/^[-%\w.!~*'()]{0,60}$/, deviceOptionMessages.serial()), 'diskIdentity'),
  shared: risky(flag, 'shared'),
  werror: risky(oneOf('enospc', 'ignore', 'report', 'stop'), 'unsafeIo'),
  ...throttle,
};
const ssd = { ssd: harmless(flag) };
const wwn = { wwn: risky(pattern(/^0x[0-9a-fA-F]{16}$/, deviceOptionMessages.wwn()), 'diskIdentity') };
const ro = risky(flag, 'readOnly', 'writable');
const ioOptions = { iothread: harmless(flag), ro };

const mountPath = pattern(/^(?!\.\.\/)(?!.*\/\.\.?(?:\/|$))./, deviceOptionMessages.mountPath());
const rootfs: OptionFormats = {
  volume: harmless(unchecked),
  size: harmless(unchecked),
  acl: risky(flag, 'filePermissions'),
  mountoptions: risky(
    pattern(
      /^(?:discard|lazytime|noatime|nodev|noexec|nosuid)(?:;(?:discard|lazytime|noatime|nodev|noexec|nosuid))*$/,
      deviceOptionMessages.list({ example: 'noatime;nodev' }),
    ),
    'mountRestrictions',
  ),
  quota: risky(flag, 'quota'),
  replicate: harmless(flag),
  ro,
  shared: risky(flag, 'shared'),
};

const mac = risky(
  pattern(/^[0-9a-f][02468ace](?::[0-9a-f]{2}){5}$/i, deviceOptionMessages.macAddress()),
  'nicIdentity',
);
const link = (format: OptionFormat): DeviceOption => risky(format, 'network', 'networkOptionRemoved');
const firewall = risky(flag, 'firewallOff', 'firewallOn');
const linkDown = risky(flag, 'linkDown', 'linkUp');
const bridge = link(pattern(/^[-.\w]+$/, deviceOptionMessages.bridge()));
const vlanId = integer(1, 4094);
const tag = link({ ...vlanId, accepts: (value) => value === noVlan || vlanId.accepts(value) });

const diskOptionsByBus: Readonly<Record<string, OptionFormats>> = {
  scsi: {
    ...drive,
    ...ioOptions,
    ...ssd,
    ...wwn,
    product: risky(pattern(/^[\w -]{1,16}$/, deviceOptionMessages.alphanumeric({ max: 16 })), 'diskIdentity'),
    queues: harmless(integer(2)),
    vendor: risky(pattern(/^[\w -]{1,8}$/, deviceOptionMessages.alphanumeric({ max: 8 })), 'diskIdentity'),
  },
  virtio: { ...drive, ...ioOptions },
  sata: { ...drive, ...ssd, ...wwn },
  ide: { ...drive, ...ssd, ...wwn },
  efidisk: {
    ...volume,
    efitype: harmless(oneOf('2m', '4m')),
    'ms-cert': harmless(oneOf('2011', '2023', '2023w', '2023k')),
    'pre-enrolled-keys': harmless(flag),
  },
  tpmstate: { ...volume, version: harmless(oneOf('v1.2', 'v2.0')) },
  rootfs,
  mp: { ...rootfs, backup: harmless(flag), mp: risky(mountPath, 'mountPath') },
};

const nicOptions: Readonly<Record<'qemu' | 'lxc', OptionFormats>> = {
  qemu: {
    model: risky(oneOf(...nicModels), 'nicIdentity'),
    ...Object.fromEntries(nicModels.map((model) => [model, mac])),
    macaddr: mac,
    bridge,
    firewall,
    link_down: linkDown,
    // The VM does not start with an MTU below the IPv4 minimum. 1 means the bridge's MTU.
    mtu: risky(
      {
        accepts: (value) => value === '1' || integer(576, 65_520).accepts(value),
        expected: deviceOptionMessages.vmMtu(),
      },
      'mtu',
    ),
    queues: harmless(integer(0, 64)),
    rate: harmless(decimal(0)),
    tag,
    trunks: link(
      pattern(/^\d+(?:-\d+)?(?:;\d+(?:-\d+)?)*$/, deviceOptionMessages.list({ example: '2;10-20' })),
    ),
  },
  lxc: {
    // The kernel limits interface names to 15 characters.
    name: risky(pattern(/^[-.\w]{1,15}$/, deviceOptionMessages.interfaceName()), 'nicIdentity'),
    bridge,
    firewall,
    // Addresses and gateways are validated together.
    gw: link(unchecked),
    gw6: link(unchecked),
    ip: link(unchecked),
    ip6: link(unchecked),
    'host-managed': link(flag),
    hwaddr: mac,
    link_down: linkDown,
    mtu: risky(integer(64, 65_535), 'mtu'),
    rate: harmless(decimal()),
    tag,
    trunks: link(pattern(/^\d+(?:;\d+)*$/, deviceOptionMessages.list({ example: '2;10' }))),
    type: harmless(oneOf('veth')),
  },
};

/** Returns the valid options of a device such as `scsi0` or `net0`. */
export function optionFormats(kind: 'qemu' | 'lxc', key: string): OptionFormats {
  const bus = key.replace(/\d+$/, '');
  return bus === 'net' ? nicOptions[kind] : (diskOptionsByBus[bus] ?? {});
}
