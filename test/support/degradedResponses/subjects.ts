import assert from 'node:assert/strict';
import { sidOf } from '../../../src/simulator/world/model.ts';
import type { WatchedCluster } from '../alarmSimulation/watchedCluster.ts';

/** The guests and backups that the tests of degraded responses use. */

/** Returns the objects that the problems affect. The node is not the one that the aggregator is connected to. */
export function subjectsOf({ actualState: world }: WatchedCluster) {
  const guests = [...world.guests.values()].filter((guest) => !world.store.resources.has(sidOf(guest)));
  const [vm, otherVm] = guests.filter(({ type }) => type === 'qemu');
  const container = guests.find(({ type }) => type === 'lxc');
  const node = [...world.nodes.values()].at(-1);
  assert.ok(vm && otherVm && container && node);
  return { world, vm, otherVm, container, node };
}

/** Backs up a guest as an operator would, and waits for the task. */
export async function backUp(cluster: WatchedCluster, vmid: number): Promise<void> {
  await cluster.post('operator', `/nodes/${cluster.actualState.store.guestNodes.get(vmid)}/vzdump`, {
    vmid,
    storage: 'backups',
  });
  await cluster.run(120_000);
}

/** Marks all backups of a guest as having failed verification. */
export function damageBackups({ actualState }: WatchedCluster, vmid: number): void {
  for (const volume of actualState.volumes.all)
    if (volume.backup && volume.vmid === vmid) volume.backup.verification = 'failed';
}
