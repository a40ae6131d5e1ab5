import { HttpFailure } from '../../../../http/httpFailure.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { backupJobStepMessages as messages } from './backupJobs/backupJobStepMessages.ts';
import type { StepBlocker } from './operation.ts';

/** Lets Proxmox evaluate the schedule of a backup or replication job. Functions reject with `HttpFailure`. */

const shownRuns = 3;

/** Returns the times of the next runs, in epoch milliseconds. */
export async function readNextRuns(api: ClusterApi, schedule: string): Promise<readonly number[]> {
  const runs = await pveApi.scheduledRuns.readAll(api, { schedule, iterations: shownRuns });
  return runs.map(({ timestamp }) => timestamp * 1000);
}

/** Refuses a schedule that is invalid, or that has no future run. */
export async function findScheduleBlocker(api: ClusterApi, schedule: string): Promise<StepBlocker | null> {
  const code = 'invalid_schedule';
  try {
    return (await readNextRuns(api, schedule)).length > 0
      ? null
      : { code, message: messages.noRun({ schedule }) };
  } catch (error) {
    if (!(error instanceof HttpFailure) || error.httpStatus !== 400) throw error;
    return { code, message: messages.invalidSchedule({ schedule, error: error.message }) };
  }
}
