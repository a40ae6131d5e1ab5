import { guestPath } from '../../../../pve/api/paths.ts';
import { type PveDeleteClient, sendDestroy } from '../../../../pve/pveClient.ts';

/**
 * Destroys a container and purges it from HA, replication and backup jobs. Returns the task's UPID. This is one of
 * the two modules that may destroy a guest, and is called only for approved requests.
 */
export function destroyLxc(deleteClient: PveDeleteClient, node: string, vmid: number): Promise<unknown> {
  return deleteClient[sendDestroy](`${guestPath(node, 'lxc', vmid)}?purge=1`);
}
