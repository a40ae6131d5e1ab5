import { guestPath } from '../intentCluster.ts';
import type { PreparedCall } from './preparedChange.ts';

/**
 * Calls that make disks larger. Proxmox has a call of its own for it: a size among a disk's options has no effect.
 *
 * @param config that of the guest, where it exists already
 */
export function growCalls(
  { node, kind, vmid }: { readonly node: string; readonly kind: 'qemu' | 'lxc'; readonly vmid: number },
  grown: ReadonlyMap<string, number>,
  config: Readonly<Record<string, string>> = {},
): PreparedCall[] {
  return [...grown].map(([disk, sizeGib]) => ({
    method: 'PUT',
    path: `${guestPath(node, kind, vmid)}/resize`,
    // Sizes below a GiB have no short form.
    params: { disk, size: Number.isInteger(sizeGib) ? `${sizeGib}G` : `${Math.ceil(sizeGib * 1024)}M` },
    standing: { [disk]: config[disk] ?? '' },
  }));
}
