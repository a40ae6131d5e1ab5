import assert from 'node:assert/strict';
import { storeBackup } from '../../src/simulator/world/backups.ts';
import { buildGuest, type GuestSpec } from '../../src/simulator/world/guestSpec.ts';
import { moveGuest, type SimCluster, type SimGuest, sidOf } from '../../src/simulator/world/model.ts';
import { createRandom } from '../../src/simulator/world/random.ts';
import type { Volume } from '../../src/simulator/world/volumes.ts';

/** Adds a small guest with a disk on `nas` to a running simulation, as if it had existed for a while. */
export function putGuest(
  cluster: SimCluster,
  spec: Partial<GuestSpec> & Pick<GuestSpec, 'vmid' | 'node'>,
): SimGuest {
  const complete = { name: `g-${spec.vmid}`, storage: 'nas', memoryGib: 0.5, diskGib: 1, ...spec };
  const guest = buildGuest(complete, cluster, createRandom(spec.vmid), Date.now());
  cluster.guests.set(guest.vmid, guest);
  moveGuest(cluster, guest, complete.node);
  if (complete.ha !== undefined)
    cluster.store.resources.set(sidOf(guest), { sid: sidOf(guest), ...complete.ha });
  cluster.revision += 1;
  return guest;
}

/** Stores a backup of a guest as it is now, dated `hoursAgo`, and returns its volume ID. */
export function putBackup(cluster: SimCluster, vmid: number, { storage = 'nas', hoursAgo = 1 } = {}): string {
  const guest = cluster.guests.get(vmid);
  const node = cluster.store.guestNodes.get(vmid);
  assert.ok(guest && node);
  const startedMs = Date.now() - hoursAgo * 3_600_000;
  return storeBackup(cluster, {
    guest,
    node,
    storage,
    startedMs,
    sizeBytes: 1024 ** 2,
    notes: null,
    isProtected: false,
  }).volid;
}

/** Creates a disk with a guest's VMID that its configuration does not list, unless `key` is given. */
export function putDisk(
  cluster: SimCluster,
  vmid: number,
  storage: string,
  options: { readonly key?: string; readonly node?: string; readonly nowMs?: number } = {},
): Volume {
  const { key, node = cluster.store.guestNodes.get(vmid) ?? '', nowMs = Date.now() } = options;
  const guest = cluster.guests.get(vmid);
  const volume = cluster.volumes.allocate(node, storage, {
    vmid,
    type: guest?.type ?? 'qemu',
    sizeBytes: 1024 ** 3,
    nowMs,
  });
  if (key !== undefined) guest?.config.set(key, volume.volid);
  return volume;
}
