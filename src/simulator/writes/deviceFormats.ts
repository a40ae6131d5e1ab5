import { isIPv4, isIPv6 } from 'node:net';
import {
  allowedValues,
  flag,
  integer,
  number,
  type Rule,
  type Rules,
  required,
  text,
  unknownPropertyMessage,
  validationError,
} from '../parameters.ts';

/*
 * Validation rules for property strings: disks, NICs and cloud-init addresses. Options and limits follow the API
 * schema (`x-pve-format` of `/nodes/{node}/{qemu|lxc}/{vmid}/config`).
 */

interface OptionNames {
  /** The option that the unnamed first part sets. */
  readonly first?: string;
  /** Option aliases. */
  readonly alias?: Readonly<Record<string, string>>;
  /** Names that are shorthand for `model`, with the MAC address as their value. */
  readonly models?: readonly string[];
}

/** A value of the form `first,option=value,…`. */
export function optionsRule(rules: Rules, { first, alias = {}, models = [] }: OptionNames = {}): Rule {
  return text({
    format(value, key) {
      const options = new Map<string, string>();
      for (const part of value.split(',')) {
        if (part.trim() === '') continue;
        const separatorIndex = part.indexOf('=');
        if (separatorIndex === 0 || separatorIndex === part.length - 1)
          return 'missing key in comma-separated list property';
        if (separatorIndex === -1 && first === undefined)
          return 'value without key, but schema does not define a default key';
        const name = separatorIndex === -1 ? (first ?? '') : part.slice(0, separatorIndex);
        if (models.includes(name)) {
          if (options.has('model')) return "key alias 'model' is already defined";
          options.set('model', name);
        }
        const option = models.includes(name) ? 'macaddr' : (alias[name] ?? name);
        if (options.has(option)) return `duplicate key in comma-separated list property: ${name}`;
        if (rules[option] === undefined) return `format error\n${key}.${name}: ${unknownPropertyMessage}`;
        options.set(option, separatorIndex === -1 ? part : part.slice(separatorIndex + 1));
      }
      for (const [name, rule] of Object.entries(rules)) {
        const provided = options.get(name);
        const problem =
          provided === undefined
            ? rule.required === true
              ? 'property is missing and it is not optional'
              : null
            : validationError(provided, rule, name);
        if (problem !== null) return `format error\n${key}.${name}: ${problem}`;
      }
      return null;
    },
  });
}

const imageFormat = allowedValues('raw', 'qcow', 'qed', 'qcow2', 'vmdk', 'cloop', 'cow');
const size = text({
  format: (value) =>
    /^\d+(?:\.\d+)?(?:[KMGT](?:iB)?)?$/.test(value)
      ? null
      : `value does not look like a valid disk size: ${value}`,
});
const urlEncodedRule = (maxLength: number): Rule => text({ maxLength, pattern: /^[-%a-zA-Z0-9_.!~*'()]*$/ });

/** Disk I/O limits. */
const throttle: Rules = Object.fromEntries(
  ['', '_rd', '_wr'].flatMap((direction): [string, Rule][] => [
    [`bps${direction}`, integer()],
    [`iops${direction}`, integer()],
    [`mbps${direction}`, number()],
    [`iops${direction}_max`, integer()],
    [`mbps${direction}_max`, number()],
    [`bps${direction}_max_length`, integer(1)],
    [`iops${direction}_max_length`, integer(1)],
  ]),
);
const drive: Rules = {
  file: required(text()),
  aio: allowedValues('native', 'threads', 'io_uring'),
  backup: flag,
  cache: allowedValues('none', 'writethrough', 'writeback', 'unsafe', 'directsync'),
  detect_zeroes: flag,
  discard: allowedValues('ignore', 'on'),
  format: imageFormat,
  'import-from': text(),
  media: allowedValues('cdrom', 'disk'),
  replicate: flag,
  rerror: allowedValues('ignore', 'report', 'stop'),
  serial: urlEncodedRule(60),
  shared: flag,
  size,
  snapshot: flag,
  werror: allowedValues('enospc', 'ignore', 'report', 'stop'),
  ...throttle,
};
const wwn = text({ pattern: /^0x[0-9a-fA-F]{16}/ });

const driveNames: OptionNames = { first: 'file', alias: { volume: 'file' } };

export const ide = optionsRule({ ...drive, model: urlEncodedRule(120), ssd: flag, wwn }, driveNames);
export const sata = optionsRule({ ...drive, ssd: flag, wwn }, driveNames);
export const virtio = optionsRule({ ...drive, iothread: flag, ro: flag }, driveNames);
export const scsi = optionsRule(
  {
    ...drive,
    iothread: flag,
    product: text({ pattern: /^[A-Za-z0-9\-_\s]{0,16}$/ }),
    queues: integer(2),
    ro: flag,
    scsiblock: flag,
    ssd: flag,
    vendor: text({ pattern: /^[A-Za-z0-9\-_\s]{0,8}$/ }),
    wwn,
  },
  driveNames,
);
const stateVolume: Rules = { file: required(text()), format: imageFormat, 'import-from': text(), size };
export const efidisk = optionsRule(
  {
    ...stateVolume,
    efitype: allowedValues('2m', '4m'),
    'ms-cert': allowedValues('2011', '2023', '2023w', '2023k'),
    'pre-enrolled-keys': flag,
  },
  driveNames,
);
export const tpmstate = optionsRule({ ...stateVolume, version: allowedValues('v1.2', 'v2.0') }, driveNames);

const path = text({
  format: (value) =>
    /\/\.\.?(?:\/|$)|^\.\.\//.test(value) ? `${value} contains illegal character sequences` : null,
});
const volume: Rules = {
  volume: required(path),
  acl: flag,
  mountoptions: text({
    pattern:
      /^(?:discard|lazytime|noatime|nodev|noexec|nosuid)(?:;(?:discard|lazytime|noatime|nodev|noexec|nosuid))*$/,
  }),
  quota: flag,
  replicate: flag,
  ro: flag,
  shared: flag,
  size,
};
export const rootfs = optionsRule(volume, { first: 'volume' });
export const mountPoint = optionsRule({ ...volume, backup: flag, mp: required(path) }, { first: 'volume' });

const mac = text({
  format: (value) =>
    /^[a-f0-9][02468ace](?::[a-f0-9]{2}){5}$/i.test(value)
      ? null
      : 'value does not look like a valid unicast MAC address',
});
const bridge = text({ pattern: /^[-_.\w]+$/ });
const models = [
  ...['e1000', 'e1000-82540em', 'e1000-82544gc', 'e1000-82545em', 'e1000e', 'i82551', 'i82557b', 'i82559er'],
  ...['ne2k_isa', 'ne2k_pci', 'pcnet', 'rtl8139', 'virtio', 'vmxnet3'],
];
const tag = integer(1, 4094);

/** A VM's NIC: `virtio=MAC,bridge=…` or `model=virtio,…`. */
export const qemuNet = optionsRule(
  {
    model: required(allowedValues(...models)),
    bridge,
    firewall: flag,
    link_down: flag,
    macaddr: mac,
    mtu: integer(1, 65_520),
    queues: integer(0, 64),
    rate: number(0),
    tag,
    trunks: text({ pattern: /^\d+(?:-\d+)?(?:;\d+(?:-\d+)?)*$/ }),
  },
  { first: 'model', models },
);

const ipConfigRule = (family: 'ipv4' | 'ipv6', keywords: readonly string[]): Rule =>
  text({
    format(value) {
      const [address = '', bits = '', ...rest] = value.split('/');
      const isValid = family === 'ipv4' ? isIPv4(address) : isIPv6(address) && !address.includes('%');
      const isPrefix =
        /^\d+$/.test(bits) && Number(bits) > 7 && Number(bits) <= (family === 'ipv4' ? 32 : 128);
      return keywords.includes(value) || (isValid && isPrefix && rest.length === 0)
        ? null
        : `value does not look like a valid ${family} network configuration`;
    },
  });
const addresses: Rules = {
  ip: ipConfigRule('ipv4', ['dhcp', 'manual']),
  ip6: ipConfigRule('ipv6', ['auto', 'dhcp', 'manual']),
  gw: text({ format: (value) => (isIPv4(value) ? null : 'value does not look like a valid IPv4 address') }),
  gw6: text({ format: (value) => (isIPv6(value) ? null : 'value does not look like a valid IPv6 address') }),
};

/** A container's NIC, which needs a name. */
export const lxcNet = optionsRule({
  name: required(text({ pattern: /^[-_.\w]+$/ })),
  bridge,
  firewall: flag,
  ...addresses,
  'host-managed': flag,
  hwaddr: mac,
  link_down: flag,
  mtu: integer(64, 65_535),
  rate: number(),
  tag,
  trunks: text({ pattern: /^\d+(?:;\d+)*$/ }),
  type: allowedValues('veth'),
});

const ipConfigOptions = optionsRule(addresses);

/** Address settings of cloud-init. */
export const ipConfig = text({
  format(value, key) {
    const message = ipConfigOptions.format?.(value, key) ?? null;
    if (message !== null) return message;
    const has = (name: string): boolean => new RegExp(`(?:^|,)${name}=`).test(value);
    for (const [gateway, address] of [
      ['gw', 'ip'],
      ['gw6', 'ip6'],
    ] as const)
      if (has(gateway) && !has(address))
        return `format error\n${key}.${gateway}: missing property - '${address}' requires this property`;
    return null;
  },
});
