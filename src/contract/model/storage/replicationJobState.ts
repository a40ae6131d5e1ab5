import type { ReplicationJob } from './replicationJob.ts';

/** Rules about replication jobs. They are apart from the schemas, which the extension must not load at activation. */

/** How long an alarm reports that the newer data of a failover was overwritten. */
export const lostDataAlarmMs = 24 * 3_600_000;

/** Returns whether the last attempt of an enabled job failed. */
export function hasJobFailed({ isEnabled, failCount }: ReplicationJob): boolean {
  return isEnabled && (failCount ?? 0) > 0;
}

/** Returns the time from which a sync may have replaced the last known one; `null` for a disabled job. */
export function nextChangeMs({ isEnabled, runningSinceMs, nextSyncMs }: ReplicationJob): number | null {
  return runningSinceMs ?? (isEnabled ? (nextSyncMs ?? 0) : null);
}
