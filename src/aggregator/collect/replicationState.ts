import type { LateReplication } from '../../contract/model/replication.ts';
import type { ReplicationState } from '../../pve/clusterRecords.ts';

const hourMs = 3_600_000;

/** A node runs its jobs one after another, so a sync may start this late without being stale. */
const graceMs = hourMs / 2;

/** A sync hangs once it has run for this long, and for several times as long as the previous one. */
const hangingAfterMs = hourMs;
const hangingFactor = 3;

/** The first sync copies whole disks. */
const firstSyncHangingAfterMs = 24 * hourMs;

/** Converts a time in a job's state to epoch milliseconds. Proxmox uses zero for "never". */
export function toSyncMs(timeS: number | null): number | null {
  return timeS ? timeS * 1000 : null;
}

/** Returns whether the last attempt of an enabled job failed. */
export function isFailing({ fail_count, disable }: ReplicationState): boolean {
  return (fail_count ?? 0) > 0 && disable !== true;
}

/**
 * Returns why a job does not keep its copy current, or `null` if it does, is disabled, or is reported as failing.
 * Proxmox computes `next_sync` from the job's schedule and last attempt, so it stays in the past once the scheduler
 * has stopped.
 *
 * @param nowMs when the state was read.
 */
export function lateReplication(state: ReplicationState, nowMs: number): LateReplication | null {
  const { id, guest, target, pid, last_try, last_sync, next_sync, duration, disable } = state;
  if (disable === true || last_sync === null) return null;
  const lastSyncMs = toSyncMs(last_sync);
  const runningSinceMs = pid === null ? null : toSyncMs(last_try);
  const job = { id, vmid: guest, target, lastSyncMs, runningSinceMs };
  const maxRunMs =
    lastSyncMs === null
      ? firstSyncHangingAfterMs
      : Math.max(hangingAfterMs, hangingFactor * (duration ?? 0) * 1000);
  if (runningSinceMs !== null && nowMs - runningSinceMs > maxRunMs) return { ...job, problem: 'hanging' };
  if (isFailing(state)) return null;
  if (lastSyncMs === null) return { ...job, problem: 'neverCompleted' };
  const dueMs = toSyncMs(next_sync);
  return runningSinceMs === null && dueMs !== null && nowMs - dueMs > graceMs
    ? { ...job, problem: 'stale' }
    : null;
}
