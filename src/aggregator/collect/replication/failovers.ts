import * as z from 'zod';
import {
  type ReplicaFailover,
  type ReplicationJob,
  replicaFailoverSchema,
} from '../../../contract/model/storage/replicationJob.ts';
import { lostDataAlarmMs } from '../../../contract/model/storage/replicationJobState.ts';
import { findSyncTimeMs } from '../../../pve/replicationLog.ts';
import type { CheckOptions } from '../checks/check.ts';
import { hasTaskFailed, isMigrationTask } from '../tasks/taskTypes.ts';
import type { ClusterLayout } from './clusterLayout.ts';
import {
  type ForcedMove,
  type GuestTasks,
  guestHomeSchema,
  taskLagMs,
  type WatchedGuest,
} from './guestMoves.ts';
import type { LocalVolume } from './guestVolumes.ts';
import { readJobLog } from './jobList.ts';

/** Follows each forced move until the data that it left on the old node is overwritten, or back in use. */

export const savedFailoverSchema = replicaFailoverSchema.extend({
  home: guestHomeSchema,
  arrivedAtMs: z.number(),
  returnedAtMs: z.number().optional(),
  hasStarted: z.boolean(),
  wasLogRead: z.boolean(),
});
type Failover = z.infer<typeof savedFailoverSchema>;

/** Until its new node reports, a guest is listed with its status from before the failure. */
const staleStatusMs = 30_000;
/** A guest's snapshots from the lost period stay listed, so a failover matters for later rollbacks. */
const maxAgeWithSnapshotsMs = 90 * 24 * 3_600_000;

/** Returns the volumes that a forced move to a node has left behind, according to the replicas before it. */
export function volumesLeftBehind(
  { home }: ForcedMove,
  node: string | null,
  volumes: readonly LocalVolume[],
): string[] {
  const replica = home.replicas.find(({ target }) => target === node);
  return volumes.flatMap(({ id, isReplicated }) =>
    replica === undefined || !isReplicated || replica.missingVolumes.includes(id) ? id : [],
  );
}

/** The failovers of one cluster. */
export class Failovers {
  readonly #tasks: GuestTasks;
  #all: Failover[] = [];

  constructor(tasks: GuestTasks) {
    this.#tasks = tasks;
  }

  /** Returns whether a guest has a failover whose newer data still exists. */
  isOpen(vmid: number): boolean {
    return this.#all.some((failover) => failover.vmid === vmid && failover.endedAtMs === null);
  }

  has(vmid: number): boolean {
    return this.#all.some((failover) => failover.vmid === vmid);
  }

  add(move: ForcedMove, node: string, nowMs: number): void {
    const { vmid, node: from } = move.home;
    this.#all.push({
      ...move,
      ...arrivalAt(node, move, nowMs),
      vmid,
      from,
      newerData: 'atRisk',
      endedAtMs: null,
      hasStarted: false,
    });
  }

  /** Processes a current list of the watched guests, by VMID. */
  update(watched: ReadonlyMap<number, WatchedGuest>, layout: ClusterLayout, nowMs: number): void {
    this.#all = this.#all.filter((failover) => {
      const { vmid, endedAtMs } = failover;
      const guest = layout.guest(vmid);
      if (guest?.node == null) return layout.mayExist(vmid);
      if (endedAtMs !== null)
        return (
          nowMs - endedAtMs <
          (guest.localResources?.hasSnapshot === false ? lostDataAlarmMs : maxAgeWithSnapshotsMs)
        );
      // HA tries another node after a failed start.
      if (!failover.hasStarted && guest.node !== failover.to && guest.node !== failover.from)
        Object.assign(failover, arrivalAt(guest.node, failover, nowMs));
      failover.hasStarted ||=
        guest.node === failover.to &&
        guest.status === 'running' &&
        nowMs - failover.arrivedAtMs >= staleStatusMs;
      failover.newerData =
        guest.node === failover.from
          ? this.#afterReturn(failover, nowMs)
          : newerDataOf(failover, watched.get(vmid)?.jobs ?? [], layout, nowMs);
      if (failover.newerData === 'overwritten' || failover.newerData === 'unknown')
        failover.endedAtMs = nowMs;
      return true;
    });
  }

  /** Drops the open failovers of a guest. */
  cancel(vmid: number): void {
    this.#all = this.#all.filter((failover) => failover.vmid !== vmid || failover.endedAtMs !== null);
  }

  /** Returns the failovers that have lost data. A guest that lacks a disk has not started from its replica. */
  list(lacksDisk: (vmid: number) => boolean): ReplicaFailover[] {
    return this.#all
      .filter((failover) => hasLostData(failover) && (failover.hasStarted || !lacksDisk(failover.vmid)))
      .map(({ home, arrivedAtMs, returnedAtMs, hasStarted, wasLogRead, ...failover }) => failover);
  }

  /** Reads the exact times of replicas from the logs on the nodes that have returned. Never rejects. */
  async readReplicaTimes(
    get: CheckOptions['get'],
    jobs: readonly ReplicationJob[],
    layout: ClusterLayout,
  ): Promise<void> {
    for (const failover of this.#all) {
      const { vmid, from, wasLogRead, replicaAtMs, failedAtMs } = failover;
      const job = jobs.find((candidate) => candidate.vmid === vmid && candidate.target === from);
      if (wasLogRead || job === undefined || !layout.isOnline(from)) continue;
      const lines = await readJobLog(get, from, job.jobId);
      failover.wasLogRead = lines !== null || failover.endedAtMs !== null;
      if (lines === null) return;
      const syncMs = findSyncTimeMs(lines);
      if (syncMs === null || syncMs < (replicaAtMs ?? 0) || syncMs > failedAtMs) continue;
      failover.replicaAtMs = syncMs;
      failover.isExact = true;
    }
  }

  save(): Failover[] {
    return this.#all.map((failover) => ({ ...failover }));
  }

  restore(saved: readonly Failover[]): void {
    this.#all = [
      ...saved.filter(({ vmid }) => !this.isOpen(vmid)).map((failover) => ({ ...failover })),
      ...this.#all,
    ];
  }

  /** A migration back runs the job, even a disabled one. Moving only the configuration puts the newer data back in use. */
  #afterReturn(failover: Failover, nowMs: number): Failover['newerData'] {
    const migrations = this.#tasks.index
      .of(failover.vmid)
      .filter((task) => isMigrationTask(task) && !hasTaskFailed(task));
    if (migrations.some(({ startMs }) => startMs > failover.failedAtMs)) return 'overwritten';
    failover.returnedAtMs ??= nowMs;
    return nowMs - failover.returnedAtMs < taskLagMs ? failover.newerData : 'unknown';
  }
}

function arrivalAt(to: string, { home, failedAtMs }: ForcedMove, arrivedAtMs: number) {
  const replica = home.replicas.find(({ target }) => target === to);
  const isExact =
    replica?.lastSyncMs != null && (replica.nextChangeMs === null || replica.nextChangeMs > failedAtMs);
  return { to, arrivedAtMs, replicaAtMs: replica?.lastSyncMs ?? null, isExact, wasLogRead: false };
}

function hasLostData({ home, to, replicaAtMs, hasStarted }: Failover): boolean {
  if (!home.replicas.some(({ target }) => target === to)) return false;
  // Without a known sync, only a start shows that there was a replica.
  if (replicaAtMs === null) return hasStarted;
  return home.stoppedSinceMs === null || home.stoppedSinceMs > replicaAtMs;
}

function newerDataOf(
  { from, failedAtMs, replicaAtMs }: Failover,
  jobs: readonly ReplicationJob[],
  layout: ClusterLayout,
  nowMs: number,
): ReplicaFailover['newerData'] {
  if (layout.node(from) === undefined && layout.records.clusters[0]?.sections.status.droppedRows === 0)
    return 'unknown';
  const job = jobs.find(({ target }) => target === from);
  if (job === undefined) return jobs.length > 0 && nowMs - failedAtMs < lostDataAlarmMs ? 'kept' : 'unknown';
  if (job.failCount !== null && (job.lastSyncMs ?? 0) > (replicaAtMs ?? 0)) return 'overwritten';
  return job.isEnabled ? 'atRisk' : 'kept';
}
