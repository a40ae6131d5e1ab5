import { newMac } from '../world/guestLifecycle.ts';
import type { GuestType } from '../world/guestType.ts';
import { formatPropertyString, parseOptions } from '../world/propertyString.ts';
import type { Random } from '../world/random.ts';

/** Normalizes guest settings as Proxmox does when it stores them. */

/** Adds a MAC address to a VM's NIC if it has none: `virtio,bridge=…` becomes `virtio=BC:24:11:…,bridge=…`. */
export function withMac(value: string, random: Random): string {
  const parts = value.split(',');
  const options = parseOptions(value, 'model');
  const model = options.get('model');
  if (model === undefined) return value;
  const mac = options.get('macaddr') ?? newMac(random);
  const rest = parts.filter((part) => part !== model && !/^(?:model|macaddr)=/.test(part));
  return [`${model}=${mac}`, ...rest].join(',');
}

/** Adds the MAC address and type to a container's NIC, as Proxmox stores it. */
export function withHwaddr(value: string, random: Random): string {
  const options = parseOptions(value, 'name');
  if (!options.has('hwaddr')) options.set('hwaddr', newMac(random));
  if (!options.has('type')) options.set('type', 'veth');
  return formatPropertyString(options, 'name').replace(/^([^,=]+)/, 'name=$1');
}

/** Deduplicates and sorts tags, as Proxmox stores them. */
export function uniqueTags(value: string): string {
  return [...new Set(value.split(/[;,\s]+/).filter((tag) => tag !== ''))].sort().join(';');
}

/** Replaces the MAC address of a network device. */
export function withNewMac(type: GuestType, value: string, mac: string): string {
  return type === 'lxc'
    ? value.replace(/hwaddr=[0-9A-Fa-f:]+/, `hwaddr=${mac}`)
    : value.replace(/^(\w[\w-]*)=[0-9A-Fa-f:]{17}/, `$1=${mac}`);
}
