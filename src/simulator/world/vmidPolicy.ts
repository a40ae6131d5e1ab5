import type { SimCluster } from './model.ts';

/** Returns the bounds for new VMIDs, with Proxmox's defaults. */
export function vmidRange({ nextId }: SimCluster): { lower: number; upper: number } {
  return { lower: nextId?.lower ?? 100, upper: nextId?.upper ?? 1_000_000 };
}

/** Returns the VMID that Proxmox proposes, or `null` if its range is full. */
export function proposedVmid(cluster: SimCluster): number | null {
  const { guests, formerVmids, nextId } = cluster;
  const { lower, upper } = vmidRange(cluster);
  let vmid = lower;
  while (guests.has(vmid) || (nextId?.unique && formerVmids.has(vmid))) vmid += 1;
  return vmid < upper ? vmid : null;
}

/** Returns why a new guest may not take a VMID that no guest has, or `null`. */
export function vmidPolicyError(cluster: SimCluster, vmid: number): string | null {
  const { nextId, formerVmids } = cluster;
  if (!nextId?.enforce) return null;
  const { lower, upper } = vmidRange(cluster);
  if (vmid < lower) return `guest ID ${vmid} is below the lower boundary ${lower} of the next-id range`;
  if (vmid >= upper) return `guest ID ${vmid} is not below the upper boundary ${upper} of the next-id range`;
  return nextId.unique && formerVmids.has(vmid) ? `guest ID ${vmid} was used before` : null;
}
