import assert from 'node:assert/strict';
import { storeBackup } from '../../src/simulator/world/backups.ts';
import { buildGuest, type GuestSpec } from '../../src/simulator/world/guestSpec.ts';
import { moveGuest, type SimCluster, type SimGuest, sidOf } from '../../src/simulator/world/model.ts';
import { createRandom } from '../../src/simulator/world/random.ts';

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
