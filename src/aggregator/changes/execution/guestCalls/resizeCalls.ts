import { guestPath } from '../../../../pve/api/paths.ts';
import type { PreparedCall } from './preparedCall.ts';

/**
 * Returns the calls that enlarge disks. Proxmox needs a separate resize call, and ignores a size among a disk's
 * options.
 *
 * @param config the guest's configuration, if it already exists
 */
export function resizeCalls(
  { node, kind, vmid }: { readonly node: string; readonly kind: 'qemu' | 'lxc'; readonly vmid: number },
  resized: ReadonlyMap<string, number>,
  config: Readonly<Record<string, string>> = {},
): PreparedCall[] {
  return [...resized].map(([disk, sizeGib]) => ({
    method: 'PUT',
    path: `${guestPath(node, kind, vmid)}/resize`,
    // Fractional sizes are sent in MiB.
    params: { disk, size: Number.isInteger(sizeGib) ? `${sizeGib}G` : `${Math.ceil(sizeGib * 1024)}M` },
    existingConfig: { [disk]: config[disk] ?? '' },
  }));
}
