import type { SimCluster, SimGuest } from './model.ts';
import { copyVolumes, deleteStaleReplicas, replicatedVolids, type SimReplicationJob } from './replicas.ts';

/** Simulates storage replication jobs. */

/** Only schedules such as the default, every 15 minutes, are interpreted. Any other one runs daily. */
function intervalSecondsOf({ settings }: SimReplicationJob): number {
  const minutes = /^\*\/([1-9]\d?)$/.exec(settings?.schedule ?? '*/15')?.[1];
  return minutes === undefined ? 86_400 : Number(minutes) * 60;
}

/** Returns when a job is due. Zero while a failed job waits for its target to return, as in Proxmox. */
export function nextSync({ nodes }: SimCluster, job: SimReplicationJob): number {
  const { lastSync, lastTry = lastSync, failCount, target } = job;
  const intervalSeconds = intervalSecondsOf(job);
  if (job.removal !== undefined) return 1;
  if (failCount === 0) return (Math.floor(lastTry / intervalSeconds) + 1) * intervalSeconds;
  return nodes.get(target)?.member === true ? lastTry + 60 * (failCount <= 3 ? 5 * failCount : 30) : 0;
}

/** Returns a job's number among those of its guest. */
export function jobNumber({ replications }: SimCluster, job: SimReplicationJob): number {
  return job.number ?? replications.filter(({ guest }) => guest === job.guest).indexOf(job);
}

/** Returns a job's ID, such as `105-0`. */
export function jobId(cluster: SimCluster, job: SimReplicationJob): string {
  return `${job.guest}-${jobNumber(cluster, job)}`;
}

/** Creates the replicas of the jobs that were declared with an earlier sync. */
export function seedReplicas(cluster: SimCluster): void {
  for (const job of cluster.replications) {
    const guest = cluster.guests.get(job.guest);
    const node = cluster.store.guestNodes.get(job.guest);
    if (job.source !== undefined || guest === undefined || node === undefined) continue;
    job.source = node;
    if (job.lastSync > 0) copyVolumes(cluster, guest, node, job.target);
  }
}

/** Runs the jobs that are due. The scheduler needs quorum. */
export function stepReplication(cluster: SimCluster, nowMs: number): void {
  const nowSeconds = Math.floor(nowMs / 1000);
  seedReplicas(cluster);
  for (const job of [...cluster.replications]) {
    const node = cluster.nodes.get(job.source ?? '');
    if (node?.power !== 'on' || !node.member || !cluster.quorate) continue;
    job.lastTry ??= nowSeconds;
    const dueSeconds = nextSync(cluster, job);
    if (job.isStalled || nowMs < (job.notBeforeMs ?? 0)) continue;
    if (job.removal !== undefined) attemptRemoval(cluster, job, nowMs);
    else if (!job.isDisabled && dueSeconds !== 0 && nowSeconds >= dueSeconds)
      attemptSync(cluster, job, nowMs);
  }
}

/** Makes a job wait for the scheduler, which runs at every full minute. */
export function waitForScheduler({ timings }: SimCluster, job: SimReplicationJob, nowMs: number): void {
  const minuteMs = 60 * timings.secondMs;
  job.notBeforeMs = (Math.floor(nowMs / minuteMs) + 1) * minuteMs;
}

/** Removes a job's entry. The other jobs keep their IDs. */
export function deleteJob(cluster: SimCluster, job: SimReplicationJob): void {
  for (const other of cluster.replications) other.number = jobNumber(cluster, other);
  cluster.replications.splice(cluster.replications.indexOf(job), 1);
}

/** A replica that is kept loses its snapshots in common with the original. */
function attemptRemoval(cluster: SimCluster, job: SimReplicationJob, nowMs: number): void {
  const { volumes, nodes } = cluster;
  const target = nodes.get(job.target);
  if (job.removal === 'full' && (target?.power !== 'on' || target.isolated)) {
    job.lastTry = Math.floor(nowMs / 1000);
    job.failCount += 1;
    job.error = `command '/usr/bin/ssh root@${target?.ip} -- pvesr prepare-local-job ${jobId(cluster, job)} --force' failed: exit code 255`;
    waitForScheduler(cluster, job, nowMs);
    return;
  }
  for (const volume of volumes.listByGuest(job.guest)) {
    if (volume.node !== job.target || volumes.storage(volume.storage)?.type !== 'zfspool') continue;
    if (job.removal === 'full' && !job.hasLostTargetSnapshots) volumes.free(volume);
    else volumes.put({ ...volume, ctime: volume.ctime - 1 });
  }
  deleteJob(cluster, job);
}

/** Runs one sync of a job now. */
export function attemptSync(cluster: SimCluster, job: SimReplicationJob, nowMs: number): void {
  const guest = cluster.guests.get(job.guest);
  const node = cluster.store.guestNodes.get(job.guest);
  if (guest === undefined || node === undefined) return;
  const log = ['start replication job'];
  job.lastTry = Math.floor(nowMs / 1000);
  const error = transfer(cluster, job, guest, node, log);
  log.push(error === null ? 'end replication job' : `end replication job with error: ${error}`);
  const prefix = `${new Date(nowMs).toISOString().slice(0, 19).replace('T', ' ')} ${jobId(cluster, job)}: `;
  job.logs = { ...job.logs, [node]: log.flatMap((line) => (prefix + line).split('\n')) };
  job.failCount = error === null ? 0 : job.failCount + 1;
  if (error === null) {
    job.lastSync = job.lastTry;
    delete job.error;
  } else job.error = error;
}

/** Returns the error of a job whose target has other volumes under the guest's names, or `null`. */
export function commonBaseError(cluster: SimCluster, job: SimReplicationJob, guest: SimGuest): string | null {
  const diverged = replicatedVolids(cluster, guest).filter((volid) => {
    const replica = cluster.volumes.find(job.target, volid);
    return (
      replica !== undefined &&
      replica.ctime !== cluster.volumes.find(cluster.store.guestNodes.get(guest.vmid) ?? '', volid)?.ctime
    );
  });
  return diverged.length === 0 ? null : `No common base snapshot on volume(s) ${diverged.join(',')}`;
}

/** Returns the run's error. That of a command has only its exit code, and the log has the cause. */
function transfer(
  cluster: SimCluster,
  job: SimReplicationJob,
  guest: SimGuest,
  node: string,
  log: string[],
): string | null {
  const { volumes, nodes } = cluster;
  const id = jobId(cluster, job);
  const volids = replicatedVolids(cluster, guest);
  const target = nodes.get(job.target);
  const ssh = `/usr/bin/ssh -e none -o 'BatchMode=yes' root@${target?.ip} --`;
  log.push(`volumes => ${volids.join(',')}`);
  const missing = volids.find((volid) => volumes.find(node, volid) === undefined);
  if (missing !== undefined)
    return `zfs error: cannot open '${missing.replace(':', '/')}': dataset does not exist`;
  if (target?.power !== 'on' || target.isolated) {
    log.push(`(remote_prepare_local_job) ssh: connect to host ${target?.ip} port 22: No route to host`);
    return `command '${ssh} pvesr prepare-local-job ${id} ${volids.join(' ')} --last_sync ${job.lastSync}' failed: exit code 255`;
  }
  const baseError = commonBaseError(cluster, job, guest);
  if (baseError !== null) return baseError;
  const snapshot = `__replicate_${id}_${job.lastTry}__`;
  log.push(...volids.map((volid) => `create snapshot '${snapshot}' on ${volid}`));
  log.push(
    ...volids.map(
      (volid) => `${volumes.find(job.target, volid) ? 'incremental' : 'full'} sync '${volid}' (${snapshot})`,
    ),
  );
  if (job.fault !== undefined) {
    log.push(job.fault);
    return `command 'set -o pipefail && pvesm export ${volids[0]} zfs - -snapshot ${snapshot} | ${ssh} pvesm import ${volids[0]} zfs -' failed: exit code 255`;
  }
  deleteStaleReplicas(cluster, guest, job.target);
  copyVolumes(cluster, guest, node, job.target);
  return null;
}
