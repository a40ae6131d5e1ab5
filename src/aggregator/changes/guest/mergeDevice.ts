import {
  formatPropertyString,
  type PropertyString,
  parsePropertyString,
} from '../../../base/propertyString.ts';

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
  const pairs = new Map([...actual.pairs, ...desiredOptions.pairs]);
  if (pairs.get('tag') === noVlan) pairs.delete('tag');
  if (pairs.size === actual.pairs.size && !differs(actual, { head: null, pairs })) return live;
  const { model, macaddr, ...others } = Object.fromEntries(pairs);
  // Proxmox writes a VM's interface with `model=MAC` first.
  const first = model === undefined ? {} : macaddr === undefined ? { model } : { [model]: macaddr };
  const last = model === undefined && macaddr !== undefined ? { macaddr } : {};
  return formatPropertyString({
    head: actual.head,
    pairs: new Map(Object.entries({ ...first, ...others, ...last })),
  });
}

/** Merges desired options into a disk, and keeps its volume. */
export function mergeDisk(live: string, desired: string): string {
  const desiredOptions = parsePropertyString(desired);
  const actual = parsePropertyString(live);
  if (!differs(actual, desiredOptions)) return live;
  return formatPropertyString({
    head: actual.head,
    pairs: new Map([...actual.pairs, ...desiredOptions.pairs]),
  });
}

function differs(actual: PropertyString, desiredOptions: PropertyString): boolean {
  return [...desiredOptions.pairs].some(([key, value]) => actual.pairs.get(key) !== value);
}
