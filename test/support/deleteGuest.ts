import { removeGuest } from '../../src/simulator/world/guestLifecycle.ts';
import type { SimCluster, SimGuest } from '../../src/simulator/world/model.ts';

/** Removes a guest with its disks, as a deletion does. Its backups remain. */
export function deleteGuest(world: SimCluster, guest: SimGuest): void {
  removeGuest(world, guest);
  for (const volume of world.volumes.listByGuest(guest.vmid)) if (!volume.backup) world.volumes.free(volume);
}
