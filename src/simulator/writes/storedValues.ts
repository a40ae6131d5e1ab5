import { flagValue } from '../parameters.ts';
import { newMac } from '../world/guestLifecycle.ts';
import type { GuestType } from '../world/guestType.ts';
import { formatPropertyString, parseOptions } from '../world/propertyString.ts';
import type { Random } from '../world/random.ts';

/** Normalizes guest settings as Proxmox does when it stores them. */

/** The highest CPU weight of cgroup v2. */
const maxCpuUnits = 10_000;

/** Returns the stored form of any setting other than a disk. Most are stored as they were sent. */
export function storedOption(type: GuestType, key: string, value: string, random: Random): string {
  if (key === 'tags') return uniqueTags(value);
  if (key === 'cpuunits') return String(Math.min(Number(value), maxCpuUnits));
  if (/^net\d+$/.test(key)) return type === 'lxc' ? withHwaddr(value, random) : withMac(value, random);
  return value;
}

/** Returns the options in which two property strings differ. An absent option differs from its explicit default. */
export function changedOptions(before: string, after: string, defaultKey: string): string[] {
  const left = parseOptions(before, defaultKey);
  const right = parseOptions(after, defaultKey);
  const normalized = (value = ''): string => flagValue(value) ?? value;
  return [...new Set([...left.keys(), ...right.keys()])].filter(
    (option) => normalized(left.get(option)) !== normalized(right.get(option)),
  );
}

/** Adds a MAC address to a VM's NIC if it has none: `virtio,bridge=…` becomes `virtio=BC:24:11:…,bridge=…`. */
export function withMac(value: string, random: Random): string {
  const options = parseOptions(value, 'model');
  const shorthand = [...options].find(([option, text]) => option !== 'macaddr' && text.includes(':'));
  const [model = '', mac = newMac(random)] = shorthand ?? [options.get('model'), options.get('macaddr')];
  options.delete(model);
  options.delete('macaddr');
  return formatPropertyString(options.set('model', `${model}=${mac}`), 'model');
}

/** Adds the MAC address and type to a container's NIC, as Proxmox stores it. */
export function withHwaddr(value: string, random: Random): string {
  const options = parseOptions(value, 'name');
  if (!options.has('hwaddr')) options.set('hwaddr', newMac(random));
  if (!options.has('type')) options.set('type', 'veth');
  return formatPropertyString(options, 'name').replace(/^([^,=]+)/, 'name=$1');
}

/** Deduplicates and sorts tags, as Proxmox stores them. */
function uniqueTags(value: string): string {
  return [...new Set(value.split(/[;,\s]+/).filter((tag) => tag !== ''))].sort().join(';');
}

/** Replaces the MAC address of a network device. */
export function withNewMac(type: GuestType, value: string, mac: string): string {
  return type === 'lxc'
    ? value.replace(/hwaddr=[0-9A-Fa-f:]+/, `hwaddr=${mac}`)
    : value.replace(/^(\w[\w-]*)=[0-9A-Fa-f:]{17}/, `$1=${mac}`);
}
