import { nicModels } from './mergeDevice.ts';

/*
 * What Proxmox takes in the options of disks and cards (its API schema, formats of `scsi[n]`, `net[n]`, `mp[n]` …). It checks
 * them when the settings are written, which for a clone is after the copy was made: what it would refuse is found before.
 */

/** What the value of an option may be. */
export interface OptionForm {
  readonly takes: (value: string) => boolean;
  /** "0 or 1", as the end of a sentence. */
  readonly expected: string;
}
type Forms = Readonly<Record<string, OptionForm>>;

const pattern = (form: RegExp, expected: string): OptionForm => ({
  takes: (value) => form.test(value),
  expected,
});
const words = (...list: readonly string[]): OptionForm => ({
  takes: (value) => list.includes(value),
  expected: list.length === 1 ? String(list[0]) : `one of ${list.join(', ')}`,
});
const flag = pattern(/^(?:[01]|on|off|yes|no|true|false)$/i, '0 or 1');
const number = (form: RegExp, kind: string, least?: number, most?: number): OptionForm => ({
  takes: (value) =>
    form.test(value) && Number(value) >= (least ?? -Infinity) && Number(value) <= (most ?? Infinity),
  expected:
    least === undefined
      ? kind
      : most === undefined
        ? `${kind} from ${least}`
        : `${kind} from ${least} to ${most}`,
});
const whole = (least?: number, most?: number): OptionForm =>
  number(/^-?\d{1,15}$/, 'a whole number', least, most);
const decimal = (least?: number): OptionForm => number(/^-?\d{1,15}(?:\.\d{1,15})?$/, 'a number', least);
/** Judged where it is known what the disk becomes. */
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
  format: words('raw', 'qcow2', 'vmdk', 'qcow', 'qed', 'cloop'),
};

/**
 * What Proxmox offers beside these reads other volumes (`import-from`), drops what the guest writes (`snapshot`) or reaches
 * through to hardware (`scsiblock`), and has no place in a declared intent.
 */
const drive: Forms = {
  ...volume,
  aio: words('native', 'threads', 'io_uring'),
  backup: flag,
  cache: words('none', 'writethrough', 'writeback', 'unsafe', 'directsync'),
  detect_zeroes: flag,
  discard: words('ignore', 'on'),
  media: words('cdrom', 'disk'),
  replicate: flag,
  rerror: words('ignore', 'report', 'stop'),
  serial: pattern(/^[-%\w.!~*'()]{0,60}$/, 'at most 60 characters, URL-encoded'),
  shared: flag,
  werror: words('enospc', 'ignore', 'report', 'stop'),
  ...throttle,
};
const ssd = { ssd: flag };
const wwn = { wwn: pattern(/^0x[0-9a-fA-F]{16}$/, '0x and 16 hexadecimal digits') };
const fast = { iothread: flag, ro: flag };

const mountPath = pattern(/^(?!\.\.\/)(?!.*\/\.\.?(?:\/|$))./, 'a path without . and .. in it');
const rootfs: Forms = {
  volume: any,
  size: any,
  acl: flag,
  mountoptions: pattern(
    /^(?:discard|lazytime|noatime|nodev|noexec|nosuid)(?:;(?:discard|lazytime|noatime|nodev|noexec|nosuid))*$/,
    'a list such as noatime;nodev',
  ),
  quota: flag,
  replicate: flag,
  ro: flag,
  shared: flag,
};

const mac = pattern(
  /^[0-9a-f][02468ace](?::[0-9a-f]{2}){5}$/i,
  'a MAC address of one card, such as BC:24:11:00:00:01',
);
const bridge = pattern(/^[-.\w]+$/, 'the name of a bridge');
const tag = whole(1, 4094);

const byBus: Readonly<Record<string, Forms>> = {
  scsi: {
    ...drive,
    ...fast,
    ...ssd,
    ...wwn,
    product: pattern(/^[\w -]{1,16}$/, 'at most 16 letters and digits'),
    queues: whole(2),
    vendor: pattern(/^[\w -]{1,8}$/, 'at most 8 letters and digits'),
  },
  virtio: { ...drive, ...fast },
  sata: { ...drive, ...ssd, ...wwn },
  ide: { ...drive, ...ssd, ...wwn },
  efidisk: {
    ...volume,
    efitype: words('2m', '4m'),
    'ms-cert': words('2011', '2023', '2023w', '2023k'),
    'pre-enrolled-keys': flag,
  },
  tpmstate: { ...volume, version: words('v1.2', 'v2.0') },
  rootfs,
  mp: { ...rootfs, backup: flag, mp: mountPath },
};

const cards: Readonly<Record<'qemu' | 'lxc', Forms>> = {
  qemu: {
    model: words(...nicModels),
    ...Object.fromEntries(nicModels.map((model) => [model, mac])),
    macaddr: mac,
    bridge,
    firewall: flag,
    link_down: flag,
    // With less than IPv4 asks for the machine does not start; 1 stands for that of the bridge.
    mtu: {
      takes: (value) => value === '1' || whole(576, 65_520).takes(value),
      expected: '1 for that of the bridge, or a whole number from 576 to 65520',
    },
    queues: whole(0, 64),
    rate: decimal(0),
    tag,
    trunks: pattern(/^\d+(?:-\d+)?(?:;\d+(?:-\d+)?)*$/, 'a list such as 2;10-20'),
  },
  lxc: {
    // The kernel takes no longer name of an interface.
    name: pattern(/^[-.\w]{1,15}$/, 'a name such as eth0, at most 15 characters'),
    bridge,
    firewall: flag,
    // Judged together with their gateways.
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
    trunks: pattern(/^\d+(?:;\d+)*$/, 'a list such as 2;10'),
    type: words('veth'),
  },
};

/** Options that a device may have, by its name, as `scsi0` or `net0`. */
export function optionForms(kind: 'qemu' | 'lxc', key: string): Forms {
  const stem = key.replace(/\d+$/, '');
  return stem === 'net' ? cards[kind] : (byBus[stem] ?? {});
}
