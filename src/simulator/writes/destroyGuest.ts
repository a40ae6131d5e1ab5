import { flag, type Rules } from '../parameters.ts';
import { PveError } from '../pveError.ts';
import { guestFromPath } from '../routes/route.ts';
import { removeFromBackupJobs } from '../world/backupJobs.ts';
import { disksOf, unusedVolumes } from '../world/guestDisks.ts';
import { stopGuest } from '../world/guestJobs.ts';
import { removeGuest } from '../world/guestLifecycle.ts';
import type { GuestType } from '../world/guestType.ts';
import { type SimGuest, sidOf } from '../world/model.ts';
import { jobId } from '../world/replication.ts';
import type { Task } from '../world/tasks.ts';
import { removeFromHa } from './haConfigWrites.ts';
import { forBothGuestTypes, guestTypeLabel, requireUnlocked, type WriteContext } from './writeContext.ts';

const rules: Readonly<Record<GuestType, Rules>> = {
  qemu: { purge: flag, 'destroy-unreferenced-disks': flag, skiplock: flag },
  lxc: { purge: flag, 'destroy-unreferenced-disks': flag, force: flag },
};

/** `DELETE /nodes/{node}/{qemu|lxc}/{vmid}`: destroys a guest and its disks. */
export const destroyRoutes = forBothGuestTypes((type) => [
  {
    method: 'DELETE',
    template: `/nodes/{node}/${type}/{vmid}`,
    rules: rules[type],
    privileges: [{ path: '/vms/{vmid}', privileges: ['VM.Allocate'] }],
    handle: destroyGuest,
  },
]);

function destroyGuest(context: WriteContext): string {
  const guest = guestFromPath(context);
  const { params, view, live, user } = context;
  const node = view.nodeOf(guest);
  checkRemovable(context, guest, false);
  const task = live.workers.start(
    {
      node,
      type: guest.type === 'qemu' ? 'qmdestroy' : 'vzdestroy',
      id: String(guest.vmid),
      user,
      lockedVmids: [guest.vmid],
      durationMs: view.cluster.timings.guestDestroyMs,
      stages: [
        {
          fraction: 0.1,
          run(task) {
            requireSameGuest(context, guest, task);
            checkRemovable(context, guest, true);
            if (guest.startedAtMs !== null) {
              task.log.push(`forced to stop CT ${guest.vmid} before destroying!`);
              stopGuest(guest);
            }
            freeDisks(context, guest, node, task);
          },
        },
        {
          fraction: 1,
          run(task) {
            if (params.purge === '1') purge(context, guest, task);
            removeGuest(view.cluster, guest);
          },
        },
      ],
    },
    view.nowMs,
  );
  return task.upid;
}

/** Between the call and its task, the guest may have been deleted or its VMID reused. */
function requireSameGuest(context: WriteContext, guest: SimGuest, task: Task): void {
  if (context.view.cluster.guests.get(guest.vmid) !== guest) {
    const folder = guest.type === 'qemu' ? 'qemu-server' : 'lxc';
    throw new PveError(
      500,
      `Configuration file 'nodes/${task.node}/${folder}/${guest.vmid}.conf' does not exist`,
    );
  }
}

/** Runs Proxmox's checks before a deletion, once when the request arrives and again in the task. */
function checkRemovable(context: WriteContext, guest: SimGuest, isInTask: boolean): void {
  const { params, view } = context;
  const name = `${guestTypeLabel(guest.type)} ${guest.vmid}`;
  if (guest.protected) throw new PveError(500, `can't remove ${name} - protection mode enabled\n`);
  // A container's lock fails the call; a VM's lock fails only the task.
  if (guest.type === 'lxc' || isInTask) requireUnlocked(context, guest);
  if (params.purge !== '1' && view.cluster.store.resources.has(sidOf(guest)))
    throw new PveError(500, `unable to remove ${name} - used in HA resources and purge parameter not set.\n`);
  const job = view.cluster.replications.find((other) => other.guest === guest.vmid);
  if (params.purge !== '1' && job !== undefined)
    throw new PveError(
      500,
      `There is a replication job '${jobId(view.cluster, job)}' for guest '${guest.vmid}'\n`,
    );
  if (guest.startedAtMs !== null && params.force !== '1')
    throw new PveError(
      500,
      guest.type === 'qemu'
        ? `VM ${guest.vmid} is running - destroy failed\n`
        : `unable to destroy CT ${guest.vmid} - container is running\n`,
    );
}

/** Frees the guest's volumes. Until the task ends, a placeholder configuration marks it as being destroyed. */
function freeDisks({ params, live }: WriteContext, guest: SimGuest, node: string, task: Task): void {
  const { volumes } = live.world;
  const referenced = new Set([
    ...disksOf(guest.type, guest.config).map(({ volid }) => volid),
    ...disksOf(guest.type, pendingValues(guest)).map(({ volid }) => volid),
    ...unusedVolumes(guest.config).map(([, volid]) => volid),
  ]);
  const volumesToFree = volumes
    .listByGuest(guest.vmid)
    .filter((volume) => volume.node === '' || volume.node === node)
    .filter(({ content }) => content === 'images' || content === 'rootdir')
    .filter(({ volid }) => referenced.has(volid) || params['destroy-unreferenced-disks'] === '1');
  const base = volumesToFree.find((volume) => volumes.isBaseInUse(volume));
  if (base !== undefined)
    throw new PveError(500, `base volume '${base.volid}' is still in use by linked cloned`);
  // A destroy that is interrupted here leaves the configuration unchanged, even if some disks are gone.
  const fault = live.workers.faults.take('partly', task.type, guest.vmid);
  const failingVolid = fault === null ? undefined : guest.config.get(fault.key ?? '')?.split(',', 1)[0];
  for (const volume of volumesToFree) {
    if (fault !== null && volume.volid === (failingVolid ?? volumesToFree.at(-1)?.volid))
      throw new PveError(500, fault.error ?? `cannot destroy '${volume.volid}': dataset is busy`);
    volumes.free(volume);
    task.log.push(`successfully removed '${volume.volid}'`);
  }
  task.log.push(`destroy ${guestTypeLabel(guest.type)} ${guest.vmid}: ${node}`);
  guest.config.clear();
  guest.pending.clear();
  guest.lock = 'destroyed';
}

/** Returns the guest's pending values. */
function pendingValues({ pending }: SimGuest): Map<string, string> {
  return new Map([...pending].flatMap(([key, value]) => (value === null ? [] : [[key, value]])));
}

function purge({ view }: WriteContext, guest: SimGuest, task: Task): void {
  const name = `${guestTypeLabel(guest.type)} ${guest.vmid}`;
  task.log.push(`purging ${name} from related configurations..`);
  removeFromBackupJobs(view.cluster, guest.vmid);
  const { replications } = view.cluster;
  replications.splice(0, replications.length, ...replications.filter((job) => job.guest !== guest.vmid));
  const sid = sidOf(guest);
  if (!view.cluster.store.resources.has(sid)) return;
  removeFromHa(view.cluster, sid, true);
  task.log.push(`NOTE: removed ${name} from HA resource configuration.`);
}
