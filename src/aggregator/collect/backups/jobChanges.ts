import type { ScheduledJob } from './scheduledJob.ts';

/** Tracks when the schedule of each backup job last changed. */

/** The time at which the aggregator first saw a job's current schedule. */
export interface JobObservation {
  readonly id: string;
  /** The settings that determine when and where the job runs. */
  readonly settings: string;
  readonly sinceMs: number;
  /** False if the job already had these settings when its cluster was first read, so it may be much older. */
  readonly isChange: boolean;
}

/**
 * Updates the observations with the current jobs. Proxmox does not report when a job was created, enabled or
 * rescheduled, and no run is due before that.
 *
 * @param previous `null` if the cluster's jobs are read for the first time.
 */
export function observeJobs(
  previous: readonly JobObservation[] | null,
  jobs: readonly ScheduledJob[],
  nowMs: number,
): JobObservation[] {
  return jobs.map(({ id, isEnabled, schedule, storage, node }) => {
    const settings = JSON.stringify([isEnabled, schedule, storage, node]);
    const existing = previous?.find(
      (observation) => observation.id === id && observation.settings === settings,
    );
    return existing ?? { id, settings, sinceMs: nowMs, isChange: previous !== null };
  });
}
