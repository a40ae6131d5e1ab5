import { jobRunOptions } from '../../../../../contract/operate/guest/backup.ts';
import { maxSteps, type OperationStep } from '../../../../../contract/operate/operationRoutes.ts';
import { includesGuest } from '../../../checks/guards/backups/jobRetention.ts';
import { ChangeRejectedError } from '../../../facts/changeRejectedError.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { backupJobStepMessages as messages } from './backupJobStepMessages.ts';
import { readJob, unknownJob } from './jobChecks.ts';

/**
 * Returns a backup step for each guest that a job selects now.
 *
 * @throws ChangeRejectedError if the job cannot be run.
 */
export async function jobRunSteps(api: ClusterApi, id: string): Promise<OperationStep[]> {
  const [{ job, jobs }, { guests }] = await Promise.all([readJob(api, id), new ClusterProbe(api).facts()]);
  if (job === undefined) throw new ChangeRejectedError(404, 'job_unknown', unknownJob(id, jobs).message);
  if (job.enabled === false)
    throw new ChangeRejectedError(409, 'job_disabled', messages.disabled({ job: id }));
  const selected = [...guests.values()].filter((guest) =>
    includesGuest(job, { ...guest, node: guest.node ?? '' }),
  );
  if (job.storage === null || selected.length === 0 || selected.length > maxSteps)
    throw new ChangeRejectedError(409, 'job_not_runnable', messages.notRunnable({ job: id, max: maxSteps }));
  const options = jobRunOptions({ id, storage: job.storage, mode: job.mode ?? 'snapshot' });
  return selected.sort((a, b) => a.vmid - b.vmid).map(({ vmid }) => ({ operation: 'backup', vmid, options }));
}
