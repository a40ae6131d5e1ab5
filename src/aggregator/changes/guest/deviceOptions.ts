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
type OptionFormats = Readonly<Record<string, OptionFormat>>;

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
  ['', '_rd', '_wr'].flatMap((direction): [string, OptionFormat][] => [
    [`bps${direction}`, integer()],
    [`iops${direction}`, integer()],
    [`mbps${direction}`, decimal()],
    [`iops${direction}_max`, integer()],
    [`mbps${direction}_max`, decimal()],
    [`bps${direction}_max_length`, integer(1)],
    [`iops${direction}_max_length`, integer(1)],
  ]),
);

const volume: OptionFormats = {
  file: unchecked,
  volume: unchecked,
  size: unchecked,
  format: oneOf('raw', 'qcow2', 'vmdk', 'qcow', 'qed', 'cloop'),
};

/**
 * Proxmox's other drive options are deliberately unsupported. They read other volumes (`import-from`), discard the
 * guest's writes (`snapshot`) or pass through to hardware (`scsiblock`).
 */
const drive: OptionFormats = {
  ...volume,
  aio: oneOf('native', 'threads', 'io_uring'),
  backup: flag,
  cache: oneOf('none', 'writethrough', 'writeback', 'unsafe', 'directsync'),
  detect_zeroes: flag,
  discard: oneOf('ignore', 'on'),
  media: oneOf('cdrom', 'disk'),
  replicate: flag,
  rerror: oneOf('ignore', 'report', 'stop'),
  serial: pattern(/^[-%\w.!~*'()]{0,60}$/, deviceOptionMessages.serial()),
  shared: flag,
  werror: oneOf('enospc', 'ignore', 'report', 'stop'),
  ...throttle,
};
const ssd = { ssd: flag };
const wwn = { wwn: pattern(/^0x[0-9a-fA-F]{16}$/, deviceOptionMessages.wwn()) };
const ioOptions = { iothread: flag, ro: flag };

const mountPath = pattern(/^(?!\.\.\/)(?!.*\/\.\.?(?:\/|$))./, deviceOptionMessages.mountPath());
const rootfs: OptionFormats = {
  volume: unchecked,
  size: unchecked,
  acl: flag,
  mountoptions: pattern(
    /^(?:discard|lazytime|noatime|nodev|noexec|nosuid)(?:;(?:discard|lazytime|noatime|nodev|noexec|nosuid))*$/,
    deviceOptionMessages.list({ example: 'noatime;nodev' }),
  ),
  quota: flag,
  replicate: flag,
  ro: flag,
  shared: flag,
};

const mac = pattern(/^[0-9a-f][02468ace](?::[0-9a-f]{2}){5}$/i, deviceOptionMessages.macAddress());
const bridge = pattern(/^[-.\w]+$/, deviceOptionMessages.bridge());
const vlanId = integer(1, 4094);
const tag: OptionFormat = { ...vlanId, accepts: (value) => value === noVlan || vlanId.accepts(value) };

const diskOptionsByBus: Readonly<Record<string, OptionFormats>> = {
  scsi: {
    ...drive,
    ...ioOptions,
    ...ssd,
    ...wwn,
    product: pattern(/^[\w -]{1,16}$/, deviceOptionMessages.alphanumeric({ max: 16 })),
    queues: integer(2),
    vendor: pattern(/^[\w -]{1,8}$/, deviceOptionMessages.alphanumeric({ max: 8 })),
  },
  virtio: { ...drive, ...ioOptions },
  sata: { ...drive, ...ssd, ...wwn },
  ide: { ...drive, ...ssd, ...wwn },
  efidisk: {
    ...volume,
    efitype: oneOf('2m', '4m'),
    'ms-cert': oneOf('2011', '2023', '2023w', '2023k'),
    'pre-enrolled-keys': flag,
  },
  tpmstate: { ...volume, version: oneOf('v1.2', 'v2.0') },
  rootfs,
  mp: { ...rootfs, backup: flag, mp: mountPath },
};

const nicOptions: Readonly<Record<'qemu' | 'lxc', OptionFormats>> = {
  qemu: {
    model: oneOf(...nicModels),
    ...Object.fromEntries(nicModels.map((model) => [model, mac])),
    macaddr: mac,
    bridge,
    firewall: flag,
    link_down: flag,
    // The VM does not start with an MTU below the IPv4 minimum. 1 means the bridge's MTU.
    mtu: {
      accepts: (value) => value === '1' || integer(576, 65_520).accepts(value),
      expected: deviceOptionMessages.vmMtu(),
    },
    queues: integer(0, 64),
    rate: decimal(0),
    tag,
    trunks: pattern(/^\d+(?:-\d+)?(?:;\d+(?:-\d+)?)*$/, deviceOptionMessages.list({ example: '2;10-20' })),
  },
  lxc: {
    // The kernel limits interface names to 15 characters.
    name: pattern(/^[-.\w]{1,15}$/, deviceOptionMessages.interfaceName()),
    bridge,
    firewall: flag,
    // Addresses and gateways are validated together.
    gw: unchecked,
    gw6: unchecked,
    ip: unchecked,
    ip6: unchecked,
    'host-managed': flag,
    hwaddr: mac,
    link_down: flag,
    mtu: integer(64, 65_535),
    rate: decimal(),
    tag,
    trunks: pattern(/^\d+(?:;\d+)*$/, deviceOptionMessages.list({ example: '2;10' })),
    type: oneOf('veth'),
  },
};

/** Returns the valid options of a device such as `scsi0` or `net0`. */
export function optionFormats(kind: 'qemu' | 'lxc', key: string): OptionFormats {
  const bus = key.replace(/\d+$/, '');
  return bus === 'net' ? nicOptions[kind] : (diskOptionsByBus[bus] ?? {});
}
