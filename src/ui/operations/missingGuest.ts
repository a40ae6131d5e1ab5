import type { Guest } from '../../contract/model/guest.ts';
import type { HaResource } from '../../contract/model/placement.ts';

/** The guest of an HA resource that has none any more, as far as the resource tells of it. */
export function missingGuest({ cluster, kind, vmid, name }: HaResource): Guest | null {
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
        ties: null,
      };
}
