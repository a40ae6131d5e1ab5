import { busOf } from '../../../../base/deviceKeys.ts';
import {
  formatPropertyString,
  type PropertyString,
  parseFlag,
  parsePropertyString,
} from '../../../../base/propertyString.ts';

/** Merges desired device options into a device's existing configuration. */

/** Network interface models. In a configuration, the model is the key of the MAC address. */
export const nicModels: readonly string[] = [
  'virtio',
  'e1000',
  'e1000-82540em',
  'e1000-82544gc',
  'e1000-82545em',
  'e1000e',
  'rtl8139',
  'vmxnet3',
  'ne2k_pci',
  'i82551',
  'i82557b',
  'i82559er',
  'pcnet',
  'ne2k_isa',
];

/** The value of `tag` that removes a VLAN tag. It is never sent to Proxmox. */
export const noVlan = 'none';

/** Normalizes a VM's interface to explicit `model` and `macaddr` options, so that equivalent notations compare equal. */
export function normalizeNic(nic: PropertyString): PropertyString {
  const pairs = new Map(nic.pairs);
  for (const model of nicModels) {
    const mac = pairs.get(model);
    if (mac === undefined && nic.head !== model) continue;
    pairs.delete(model);
    pairs.set('model', model);
    if (mac !== undefined) pairs.set('macaddr', mac.toUpperCase());
    return { head: null, pairs };
  }
  const mac = pairs.get('macaddr') ?? pairs.get('hwaddr');
  if (mac !== undefined) pairs.set(pairs.has('hwaddr') ? 'hwaddr' : 'macaddr', mac.toUpperCase());
  return { head: nic.head, pairs };
}

/**
 * Merges desired options into a network interface. Unspecified options are kept, especially the MAC address. Returns
 * `live` unchanged when nothing differs.
 */
export function mergeNic(live: string, desired: string): string {
  const actual = normalizeNic(parsePropertyString(live));
  const desiredOptions = normalizeNic(parsePropertyString(desired));
  const changed = differingOptions('net0', actual, desiredOptions);
  if (changed.length === 0) return live;
  const pairs = new Map([...actual.pairs, ...changed]);
  if (pairs.get('tag') === noVlan) pairs.delete('tag');
  dropUnusedGateways(pairs, desiredOptions.pairs);
  const { model, macaddr, ...others } = Object.fromEntries(pairs);
  // Proxmox writes a VM's interface with `model=MAC` first.
  const first = model === undefined ? {} : macaddr === undefined ? { model } : { [model]: macaddr };
  const last = model === undefined && macaddr !== undefined ? { macaddr } : {};
  return formatPropertyString({
    head: actual.head,
    pairs: new Map(Object.entries({ ...first, ...others, ...last })),
  });
}

/** Removes the gateway of an address that becomes dynamic, because Proxmox rejects a gateway without a static address. */
export function dropUnusedGateways(
  merged: Map<string, string>,
  requested: ReadonlyMap<string, string>,
): void {
  for (const version of ['', '6'])
    if (requested.get(`ip${version}`)?.includes('/') === false && !requested.has(`gw${version}`))
      merged.delete(`gw${version}`);
}

/** Merges desired options into a disk, and keeps its volume. */
export function mergeDisk(key: string, live: string, desired: string): string {
  const actual = parsePropertyString(live);
  const changed = differingOptions(key, actual, parsePropertyString(desired));
  if (changed.length === 0) return live;
  return formatPropertyString({ head: actual.head, pairs: new Map([...actual.pairs, ...changed]) });
}

function differingOptions(key: string, actual: PropertyString, desired: PropertyString): [string, string][] {
  return [...desired.pairs].filter(
    ([option, value]) => !isSameDeviceValue(key, option, actual.pairs.get(option), value),
  );
}

/** Proxmox's defaults. Those of `cache`, `aio` and `acl` depend on the storage. */
const deviceDefaults: ReadonlyMap<string, string> = new Map(
  Object.entries({
    backup: '1',
    replicate: '1',
    detect_zeroes: '1',
    discard: 'ignore',
    iothread: '0',
    media: 'disk',
    quota: '0',
    ro: '0',
    shared: '0',
    ssd: '0',
    efitype: '2m',
    'pre-enrolled-keys': '0',
    firewall: '0',
    link_down: '0',
    tag: noVlan,
    type: 'veth',
  }),
);

/** Returns the value that a device's option has if it is not set. */
export function deviceDefault(key: string, option: string): string | undefined {
  return option === 'backup' && busOf(key) === 'mp' ? '0' : deviceDefaults.get(option);
}

/** Returns whether two values of a device's option have the same effect. `undefined` stands for its default. */
export function isSameDeviceValue(
  key: string,
  option: string,
  first: string | undefined,
  second: string | undefined,
): boolean {
  const fallback = deviceDefault(key, option);
  const meaning = (text = fallback): unknown =>
    parseFlag(fallback) === null ? text : (parseFlag(text) ?? text);
  return meaning(first) === meaning(second);
}
