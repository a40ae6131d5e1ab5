import assert from 'node:assert/strict';
import { type RunFaults, runBackupJob } from '../../../src/simulator/world/backupJobs.ts';
import type { SimCluster } from '../../../src/simulator/world/model.ts';
import { attemptSync } from '../../../src/simulator/world/replication.ts';
import { type DiskPlan, firstNode, type GuestPlan, type JobPlan, type SitePlan } from './sitePlan.ts';
import type { SiteServers } from './siteServers.ts';

/** Plays a site's past in the simulator, one day after the other. */

const hourMs = 3_600_000;
export const dayMs = 24 * hourMs;

/** Runs every job of the past and adds the disks. `todayMs` is the midnight at which the history ends. */
export function playHistory(
  plan: SitePlan,
  cluster: SimCluster,
  servers: SiteServers | null,
  todayMs: number,
): void {
  const excludedVmids = plan.guests.flatMap(({ vmid, isInJobs }) => (isInJobs ? [] : vmid));
  cluster.backupJobs = plan.jobs.map(({ storage, hour, retention }) => ({
    id: `backup-${storage}`,
    storage,
    nextRunMs: todayMs + hour * hourMs,
    excludedVmids,
    retention,
  }));
  // No node has restarted since, so a task that hangs is still running.
  for (const node of cluster.nodes.values()) node.bootedAtMs -= plan.historyDays * dayMs;
  for (let daysAgo = plan.historyDays; daysAgo >= 0; daysAgo--) {
    const midnightMs = todayMs - daysAgo * dayMs;
    for (const guest of plan.guests)
      for (const disk of guest.disks.slice(1)) changeDisk(cluster, guest, disk, daysAgo, midnightMs - hourMs);
    if (daysAgo === 0) break;
    runJobs(plan, cluster, daysAgo, midnightMs);
    servers?.runDay(daysAgo, (midnightMs + 21 * hourMs) / 1000);
  }
  cluster.tasks.sortByStart();
  for (const guest of plan.guests) replicate(cluster, guest, todayMs);
}

/** Returns the disks that a guest's replica has. Its last sync was before the changes of the first day of failure. */
export function replicatedDisks({ disks, replication }: GuestPlan): DiskPlan[] {
  if (replication === undefined) return [];
  const { failingDays } = replication;
  return disks.filter(
    ({ isReplicated, ageDays }) => isReplicated && (failingDays === 0 || ageDays > failingDays),
  );
}

function changeDisk(
  cluster: SimCluster,
  guest: GuestPlan,
  disk: DiskPlan,
  daysAgo: number,
  nowMs: number,
): void {
  const { vmid, type, node } = guest;
  const { config } = cluster.guests.get(vmid) ?? assert.fail();
  if (daysAgo !== disk.ageDays && daysAgo !== disk.includedDays) return;
  const sizeBytes = disk.gib * 1024 ** 3;
  const options = [
    config.get(disk.key)?.split(',')[0] ??
      cluster.volumes.allocate(node, disk.storage, { vmid, type, sizeBytes, nowMs }).volid,
  ];
  const isIncluded = daysAgo === disk.includedDays;
  if (type === 'lxc') options.push(`mp=/srv/${disk.key}`);
  if (type === 'lxc' && isIncluded) options.push('backup=1');
  if (type === 'qemu' && !isIncluded) options.push('backup=0');
  if (guest.replication !== undefined && !disk.isReplicated) options.push('replicate=0');
  config.set(disk.key, `${options.join(',')},size=${disk.gib}G`);
}

function runJobs(plan: SitePlan, cluster: SimCluster, daysAgo: number, midnightMs: number): void {
  for (const [index, jobPlan] of plan.jobs.entries()) {
    const { stoppage, hour } = jobPlan;
    if (stoppage?.kind === 'neverStarts' && daysAgo <= stoppage.days) continue;
    const job = cluster.backupJobs[index];
    const startMs = midnightMs + hour * hourMs + 2_000;
    for (const node of plan.nodes) {
      // A backup that hangs holds the node's lock, for which every later job waits three hours.
      if (cluster.tasks.listByNode(node).some(({ endtime }) => endtime === undefined)) {
        const abort = "can't acquire lock '/var/run/vzdump.lock' - got timeout";
        runBackupJob(cluster, node, { job, startMs, endMs: startMs + 3 * hourMs }, { abort });
      } else
        runBackupJob(
          cluster,
          node,
          { job, startMs, endMs: startMs + 700_000 },
          faultsOf(jobPlan, node, daysAgo),
        );
    }
  }
}

function faultsOf({ storage, stoppage, failedOnceDay }: JobPlan, node: string, daysAgo: number): RunFaults {
  const kind = stoppage !== null && daysAgo <= stoppage.days ? stoppage.kind : null;
  if (kind === 'hangs') return { hangs: node === firstNode };
  if (kind === 'failsForOneGuest')
    return { errors: new Map([[100, 'job failed with err -5 - Input/output error']]) };
  if (kind === 'fails' || daysAgo === failedOnceDay)
    return { abort: `could not activate storage '${storage}': storage '${storage}' is not online` };
  return {};
}

function replicate(cluster: SimCluster, guest: GuestPlan, nowMs: number): void {
  if (guest.replication === undefined) return;
  const { target, failingDays } = guest.replication;
  const { config } = cluster.guests.get(guest.vmid) ?? assert.fail();
  for (const { key } of replicatedDisks(guest)) {
    const volume = cluster.volumes.find(guest.node, config.get(key)?.split(',')[0] ?? '') ?? assert.fail();
    cluster.volumes.put({ ...volume, node: target });
  }
  const job = {
    guest: guest.vmid,
    target,
    lastSync: (nowMs - failingDays * dayMs - 2 * hourMs) / 1000,
    source: guest.node,
    failCount: failingDays * 48,
    ...(failingDays > 0 && { fault: 'Host key verification failed.' }),
  };
  cluster.replications.push(job);
  attemptSync(cluster, job, nowMs);
}
