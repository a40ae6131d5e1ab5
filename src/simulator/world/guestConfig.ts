import { createHash } from 'node:crypto';
import { bootDisk, isDiskKey, markUnused, volumeOf, withCurrentSize } from './guestDisks.ts';
import type { SimGuest } from './model.ts';
import { parseOptions } from './propertyString.ts';

/** Maintains a simulated guest's configuration, and formats it as the API does. */

/** Keys that Proxmox returns as numbers. All others are strings, including a VM's memory. */
const numericKeys = {
  qemu: new Set(
    'acpi autostart balloon ciupgrade cores cpuunits freeze keephugepages kvm localtime migrate_speed numa onboot protection reboot shares smp sockets tablet tdf vcpus'.split(
      ' ',
    ),
  ),
  lxc: new Set('console cores cpuunits debug memory onboot protection swap tty unprivileged'.split(' ')),
} as const;

/**
 * Updates the fields that guest lists derive from the configuration.
 *
 * @param nodeCores the node's core count, which applies to a container without a `cores` limit
 */
export function refreshDerivedFields(guest: SimGuest, nodeCores: number = guest.cores): void {
  const { config, type } = guest;
  const number = (key: string, fallback: number): number => {
    const value = Number(config.get(key) ?? fallback);
    return Number.isFinite(value) ? value : fallback;
  };
  guest.name = config.get(type === 'qemu' ? 'name' : 'hostname') ?? defaultName(guest);
  guest.tags = (config.get('tags') ?? '').split(/[;,\s]+/).filter((tag) => tag !== '');
  guest.description = config.get('description') ?? null;
  guest.onboot = config.get('onboot') === '1';
  guest.osType = config.get('ostype') ?? 'other';
  guest.protected = config.get('protection') === '1';
  guest.cores = type === 'qemu' ? number('vcpus', maxVcpus(config)) : number('cores', nodeCores);
  guest.memoryBytes = memoryMib(config.get('memory')) * 1024 ** 2;
  guest.diskBytes = bootDisk(type, config)?.sizeBytes ?? 0;
}

/** Parses a `memory` setting, which for a VM can also be `current=2048`. */
export function memoryMib(value = ''): number {
  return Number(parseOptions(value, 'current').get('current')) || 512;
}

/** Returns the number of CPUs in a VM's topology, which limits `vcpus`. */
export function maxVcpus(config: ReadonlyMap<string, string>): number {
  return Number(config.get('sockets') ?? 1) * Number(config.get('cores') ?? 1);
}

/** Returns the name of a guest that has none configured. */
function defaultName({ type, vmid }: Pick<SimGuest, 'type' | 'vmid'>): string {
  return `${type === 'qemu' ? 'VM' : 'CT'} ${vmid}`;
}

/** Returns the SHA-1 of the configuration file, including pending changes. */
export function digestOfGuest({ config, pending, lock, template }: SimGuest): string {
  return createHash('sha1')
    .update(JSON.stringify([[...config], [...pending], lock, template]))
    .digest('hex');
}

/**
 * Returns the configuration as the API reports it.
 *
 * @param isCurrent whether to omit pending changes
 */
export function configRow(guest: SimGuest, isCurrent: boolean): Record<string, unknown> {
  const row: Record<string, unknown> = {};
  const values = new Map(guest.config);
  if (!isCurrent) {
    for (const [key, value] of guest.pending) {
      if (value === null) values.delete(key);
      else values.set(key, value);
    }
  }
  const rawLines: [key: string, value: string][] = [];
  for (const [key, value] of values) {
    if (key.startsWith('lxc.')) rawLines.push([key, value]);
    else row[key] = configValue(guest, key, value);
  }
  if (rawLines.length > 0) row.lxc = rawLines;
  if (guest.lock !== null) row.lock = guest.lock;
  if (guest.template) row.template = 1;
  row.digest = digestOfGuest(guest);
  return row;
}

/** Converts a configuration value to the type that the API returns. */
export function configValue({ type }: Pick<SimGuest, 'type'>, key: string, value: string): string | number {
  return numericKeys[type].has(key) && /^-?\d+$/.test(value) ? Number(value) : value;
}

/** Applies the pending changes. */
export function applyPending(guest: SimGuest): void {
  if (guest.pending.size === 0) return;
  for (const [key, value] of guest.pending) {
    const before = guest.config.get(key);
    if (value === null) guest.config.delete(key);
    else guest.config.set(key, value);
    if (before === undefined || !isDiskKey(guest.type, key)) continue;
    if (volumeOf(guest.type, before) !== volumeOf(guest.type, value ?? ''))
      markUnused(guest.type, guest.config, before);
    else if (value !== null && key.startsWith('mp'))
      guest.config.set(key, withCurrentSize('lxc', before, value));
  }
  guest.pending.clear();
  refreshDerivedFields(guest);
}
