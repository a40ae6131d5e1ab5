import { WorldCommandError } from './behavior.ts';
import { removeGuest } from './guestLifecycle.ts';
import type { SimCluster } from './model.ts';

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

/** Leaves a single host without its guests, pools, jobs, tasks and local files. Its token and its storages are set up again. */
export function reinstall(host: SimCluster, nowMs?: number): void {
  if (!host.standalone) throw new WorldCommandError(`'${host.name}' is not a single host.`);
  for (const guest of [...host.guests.values()]) removeGuest(host, guest);
  for (const volume of [...host.volumes.all]) if (volume.node !== '') host.volumes.free(volume);
  host.pools.clear();
  host.tasks.clear();
  host.reinstalledAtMs = nowMs;
  host.backupJobs = [];
  host.isFirewallEnabled = undefined;
  host.revision += 1;
}
