import type { SimCluster, SimReplicationJob } from './model.ts';
import type { SimStorage } from './storage.ts';
import type { Volume } from './volumes.ts';

/** Simulates storage replication jobs. */

/** Every job has Proxmox's default schedule, which is every 15 minutes. */
const intervalSeconds = 900;

/** Returns when a job is due. Zero while a failed job waits for its target to return, as in Proxmox. */
export function nextSync(
  { nodes }: SimCluster,
  { lastSync, lastTry = lastSync, failCount, target }: SimReplicationJob,
): number {
  if (failCount === 0) return (Math.floor(lastTry / intervalSeconds) + 1) * intervalSeconds;
  return nodes.get(target)?.member === true ? lastTry + 60 * (failCount <= 3 ? 5 * failCount : 30) : 0;
}

/** Runs the jobs that are due. A job reverses its direction when its guest arrives on the target. */
export function stepReplication(cluster: SimCluster, nowMs: number): void {
  const nowSeconds = Math.floor(nowMs / 1000);
  for (const job of cluster.replications) {
    const node = cluster.store.guestNodes.get(job.guest);
    if (node === undefined || cluster.nodes.get(node)?.power !== 'on') continue;
    if (node === job.target && job.source !== undefined) job.target = job.source;
    job.source = node;
    job.lastTry ??= nowSeconds;
    const dueSeconds = nextSync(cluster, job);
    if (job.isStalled !== true && dueSeconds !== 0 && nowSeconds >= dueSeconds)
      attemptSync(cluster, job, nowMs);
  }
}

/** Runs one sync of a job now. */
export function attemptSync({ nodes }: SimCluster, job: SimReplicationJob, nowMs: number): void {
  const target = nodes.get(job.target);
  const isReachable = target?.power === 'on' && !target.isolated;
  const error =
    job.fault ?? (isReachable ? undefined : `ssh: connect to host ${job.target} port 22: No route to host`);
  job.lastTry = Math.floor(nowMs / 1000);
  job.failCount = error === undefined ? 0 : job.failCount + 1;
  if (error === undefined) {
    job.lastSync = job.lastTry;
    delete job.error;
  } else job.error = error;
}

/** Lists the volumes of a storage on a node, including the disks that were replicated to it. */
export function listWithReplicas(cluster: SimCluster, node: string, { storage, type }: SimStorage): Volume[] {
  const own = cluster.volumes.listByStorage(node, storage);
  const replicas = cluster.replications
    .filter((job) => type === 'zfspool' && job.target === node && job.lastSync > 0 && !job.hasOwnVolumes)
    .flatMap(({ guest }) =>
      cluster.volumes
        .listByStorage(cluster.store.guestNodes.get(guest) ?? node, storage)
        .filter(({ vmid, volid }) => vmid === guest && !volid.endsWith('-cloudinit')),
    );
  return [...own, ...replicas.filter(({ volid }) => !own.some((volume) => volume.volid === volid))];
}
