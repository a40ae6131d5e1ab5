import { PveError } from '../pveError.ts';
import { installedQemu, machineRevisions } from '../world/machineVersions.ts';
import type { SimCluster } from '../world/model.ts';
import { formatPropertyString, parseOptions } from '../world/propertyString.ts';

/** Checks a VM's machine and display, and pins the machine version of Windows VMs. */

/**
 * Returns the `machine` value that Proxmox writes along with an OS type, or an empty string for none. Windows gets the
 * node's newest version unless the machine already has one.
 */
export function machineForOsType(cluster: SimCluster, node: string, machine = '', osType = 'other'): string {
  const options = parseOptions(machine, 'type');
  const type = options.get('type') ?? 'pc';
  if (osType.startsWith('w') && (type === 'pc' || type === 'q35')) {
    const version = installedQemu(cluster, node).split('.', 2).join('.');
    options.set('type', `pc-${type === 'pc' ? 'i440fx' : type}-${version}${machineRevisions[version] ?? ''}`);
  }
  return formatPropertyString(options, 'type');
}

/** Throws 500 if the parts of a `machine` or `vga` value contradict each other. */
export function requireConsistentHardware(key: string, value: string): void {
  if (key !== 'machine' && key !== 'vga') return;
  const options = parseOptions(value, 'type');
  const type = options.get('type') ?? '';
  if (options.get('viommu') === 'intel' && !type.includes('q35'))
    throw new PveError(500, 'to use Intel vIOMMU please set the machine type to q35\n');
  if (options.has('aw-bits') && !options.has('viommu'))
    throw new PveError(500, 'cannot set aw-bits if no vIOMMU is configured\n');
  if (options.has('clipboard') && /^(?:none|serial)/.test(type))
    throw new PveError(500, `vga type ${type} is not compatible with VNC clipboard\n`);
}
