import type { Guest } from '../../contract/model/guests/guest.ts';
import type { HaResource } from '../../contract/model/placement.ts';

/** Returns a placeholder guest for an HA resource whose guest no longer exists; `null` if the resource has no VMID. */
export function placeholderGuest({ cluster, kind, vmid, name }: HaResource): Guest | null {
  return vmid === null
    ? null
    : {
        id: `guest:${cluster}/${vmid}`,
        cluster,
        vmid,
        kind: kind === 'ct' ? 'lxc' : 'qemu',
        name,
        node: null,
        status: null,
        haManaged: 'managed',
        haState: null,
        template: false,
        lock: null,
        tags: [],
        pool: null,
        cpuRatio: null,
        maxCpu: null,
        memoryBytes: null,
        maxMemoryBytes: null,
        maxDiskBytes: null,
        localResources: null,
      };
}
