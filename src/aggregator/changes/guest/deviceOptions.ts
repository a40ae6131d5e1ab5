import { deviceOptionMessages } from './deviceOptionMessages.ts';
import { nicModels } from './mergeDevice.ts';

/*
 * The valid options of disks and network interfaces, from Proxmox's API schema (`scsi[n]`, `net[n]`, `mp[n]`, …).
 * Proxmox validates them only when the settings are written, which for a clone is after the copy, so the plan checks
 * them first.
 */

/** The valid values of an option. */
export interface OptionForm {
  readonly takes: (value: string) => boolean;
  /** Describes the valid values, such as "0 or 1". */
  readonly expected: string;
}
type Forms = Readonly<Record<string, OptionForm>>;

const pattern = (form: RegExp, expected: string): OptionForm => ({
  takes: (value) => form.test(value),
  expected,
});
const oneOf = (...list: readonly string[]): OptionForm => ({
  takes: (value) => list.includes(value),
  expected: list.length === 1 ? String(list[0]) : deviceOptionMessages.oneOf({ values: list.join(', ') }),
});
const flag = pattern(/^(?:[01]|on|off|yes|no|true|false)$/i, deviceOptionMessages.flag());
const numeric = (form: RegExp, expected: string, min = -Infinity, max = Infinity): OptionForm => ({
  takes: (value) => form.test(value) && Number(value) >= min && Number(value) <= max,
  expected,
});
const whole = (min?: number, max?: number): OptionForm =>
  numeric(
    /^-?\d{1,15}$/,
    min === undefined
      ? deviceOptionMessages.integer()
      : max === undefined
        ? deviceOptionMessages.integerFrom({ min })
        : deviceOptionMessages.integerBetween({ min, max }),
    min,
    max,
  );
const decimal = (min?: number): OptionForm =>
  numeric(
    /^-?\d{1,15}(?:\.\d{1,15})?$/,
    min === undefined ? deviceOptionMessages.number() : deviceOptionMessages.numberFrom({ min }),
    min,
  );
/** For options that are validated elsewhere, with more context. */
const any: OptionForm = { takes: () => true, expected: '' };

const throttle: Forms = Object.fromEntries(
  ['', '_rd', '_wr'].flatMap((way): [string, OptionForm][] => [
    [`bps${way}`, whole()],
    [`iops${way}`, whole()],
    [`mbps${way}`, decimal()],
    [`iops${way}_max`, whole()],
    [`mbps${way}_max`, decimal()],
    [`bps${way}_max_length`, whole(1)],
    [`iops${way}_max_length`, whole(1)],
  ]),
);

const volume: Forms = {
  file: any,
  volume: any,
  size: any,
  format: oneOf('raw', 'qcow2', 'vmdk', 'qcow', 'qed', 'cloop'),
};

/**
 * Proxmox's other drive options are deliberately unsupported. They read other volumes (`import-from`), discard the
 * guest's writes (`snapshot`) or pass through to hardware (`scsiblock`).
 */
const drive: Forms = {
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
const fast = { iothread: flag, ro: flag };

const mountPath = pattern(/^(?!\.\.\/)(?!.*\/\.\.?(?:\/|$))./, deviceOptionMessages.mountPath());
const rootfs: Forms = {
  volume: any,
  size: any,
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
const tag = whole(1, 4094);

const byBus: Readonly<Record<string, Forms>> = {
  scsi: {
    ...drive,
    ...fast,
    ...ssd,
    ...wwn,
    product: pattern(/^[\w -]{1,16}$/, deviceOptionMessages.alphanumeric({ max: 16 })),
    queues: whole(2),
    vendor: pattern(/^[\w -]{1,8}$/, deviceOptionMessages.alphanumeric({ max: 8 })),
  },
  virtio: { ...drive, ...fast },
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

const cards: Readonly<Record<'qemu' | 'lxc', Forms>> = {
  qemu: {
    model: oneOf(...nicModels),
    ...Object.fromEntries(nicModels.map((model) => [model, mac])),
    macaddr: mac,
    bridge,
    firewall: flag,
    link_down: flag,
    // The VM does not start with an MTU below the IPv4 minimum. 1 means the bridge's MTU.
    mtu: {
      takes: (value) => value === '1' || whole(576, 65_520).takes(value),
      expected: deviceOptionMessages.vmMtu(),
    },
    queues: whole(0, 64),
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
    gw: any,
    gw6: any,
    ip: any,
    ip6: any,
    'host-managed': flag,
    hwaddr: mac,
    link_down: flag,
    mtu: whole(64, 65_535),
    rate: decimal(),
    tag,
    trunks: pattern(/^\d+(?:;\d+)*$/, deviceOptionMessages.list({ example: '2;10' })),
    type: oneOf('veth'),
  },
};

/** Returns the valid options of a device such as `scsi0` or `net0`. */
export function optionForms(kind: 'qemu' | 'lxc', key: string): Forms {
  const stem = key.replace(/\d+$/, '');
  return stem === 'net' ? cards[kind] : (byBus[stem] ?? {});
}
