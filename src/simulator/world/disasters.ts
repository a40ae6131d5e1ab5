import { WorldCommandError } from './behavior.ts';
import { stopGuest } from './guestJobs.ts';
import { removeGuest } from './guestLifecycle.ts';
import { moveGuest, type SimCluster } from './model.ts';

/** What an administrator does after the loss of a host or a cluster. */

/** Adds the storage `old-NAME` to a cluster, with the backups that a shared storage of another cluster has now. */
export function attachBackups(target: SimCluster, source: SimCluster, name: string): void {
  const original = source.volumes.storage(name);
  if (original?.shared !== true)
    throw new WorldCommandError(`'${source.name}' has no shared storage '${name}'.`);
  const storage = `old-${name}`;
  if (target.volumes.storage(storage) === undefined) {
    const attached = { ...structuredClone(original), storage, content: 'backup', nodes: null };
    target.storages.push(attached);
    target.volumes.addStorage(attached);
  }
  for (const volume of source.volumes.listByStorage('', name))
    if (volume.content === 'backup') target.volumes.put({ ...volume, storage, volid: `old-${volume.volid}` });
  target.revision += 1;
}

/**
 * Moves a guest's configuration file, as `mv` below `/etc/pve/nodes` does. Its local volumes stay behind, and HA is not
 * informed.
 */
export function moveConfiguration(cluster: SimCluster, vmid: number, node: string): void {
  const guest = cluster.guests.get(vmid);
  if (guest === undefined) throw new WorldCommandError(`There is no guest ${vmid} in ${cluster.name}.`);
  if (!cluster.nodes.has(node)) throw new WorldCommandError(`There is no node '${node}' in ${cluster.name}.`);
  if (!cluster.quorate) throw new WorldCommandError('The cluster file system is read-only without quorum.');
  // The new node has no process for it. A second copy on an isolated node is not simulated.
  stopGuest(guest);
  moveGuest(cluster, guest, node, true);
  cluster.revision += 1;
}

/** Leaves a single host without its guests, pools, jobs, tasks and local files. Its token and its storages are set up again. */
export function reinstall(host: SimCluster, nowMs?: number): void {
  if (!host.standalone) throw new WorldCommandError(`'${host.name}' is not a single host.`);
  for (const guest of [...host.guests.values()]) removeGuest(host, guest);
  for (const volume of [...host.volumes.all]) if (volume.node !== '') host.volumes.free(volume);
  host.formerVmids.clear();
  host.nextId = undefined;
  host.pools.clear();
  host.tasks.clear();
  host.reinstalledAtMs = nowMs;
  host.backupJobs = [];
  host.isFirewallEnabled = undefined;
  host.revision += 1;
}
