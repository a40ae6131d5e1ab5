import { guestLabel } from '../../../../../contract/guestName.ts';
import { addToBackupJob as declaration } from '../../../../../contract/operate/guest/backupJobs.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import { selectionOfJob } from '../../../../../pve/backupSelection.ts';
import type { BackupJobRecord } from '../../../../../pve/clusterRecords.ts';
import { includesGuest, type JobGuest } from '../../../checks/guards/backups/jobRetention.ts';
import { guardScheduledBackups } from '../../../checks/guards/backups/jobRules.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { backupJobStepMessages as messages } from '../backupJobs/backupJobStepMessages.ts';
import {
  describeRuns,
  editsBackupJob,
  findEditBlocker,
  findLostEdit,
  findStorageBlocker,
  readJob,
  toJobChoices,
  toJobGuest,
  unknownJob,
} from '../backupJobs/jobChecks.ts';
import { guestOperation } from '../guestOperation.ts';
import type { GuestSubject } from '../guestSubject.ts';
import type { StepBlocker } from '../operation.ts';

/** Returns why no change to a job's list of guests would get this guest backed up. */
export function findSelectionBlocker(
  job: BackupJobRecord,
  subject: Omit<JobGuest, 'pool'>,
): StepBlocker | null {
  const params = { job: job.id, guest: guestLabel(subject) };
  if (job.enabled === false) return { code: 'job_disabled', message: messages.disabled(params) };
  if (job['next-run'] == null && /\b\d{4}-/.test(job.schedule ?? ''))
    return { code: 'job_ended', message: messages.ended(params) };
  if (job.node !== null && job.node !== subject.node)
    return { code: 'job_on_other_node', message: messages.otherNode({ ...params, node: job.node }) };
  return job.pool
    ? { code: 'job_selects_pool', message: messages.selectsPool({ ...params, pool: job.pool }) }
    : null;
}

async function findBlocker(
  probe: ClusterProbe,
  subject: GuestSubject,
  job: BackupJobRecord,
): Promise<StepBlocker | null> {
  const guest = await toJobGuest(probe, subject);
  if (job.enabled !== false && includesGuest(job, guest))
    return { code: 'in_job', message: messages.alreadyIncluded({ job: job.id, guest: guestLabel(guest) }) };
  return (
    findSelectionBlocker(job, guest) ??
    (await findEditBlocker(probe, job)) ??
    findStorageBlocker(probe, guest, job.storage)
  );
}

/**
 * Returns the one field that adds a guest to a job. `vmid` would end the backups of all others in a job for all guests,
 * and `exclude`, even an empty one, would turn any other job into one for all guests.
 */
export function selectionChange(
  job: BackupJobRecord,
  ...added: readonly number[]
): Readonly<Record<string, string>> {
  const { all, exclude, vmids } = selectionOfJob(job);
  if (!all) return { vmid: [...new Set([...vmids, ...added])].join(',') };
  const others = exclude.filter((other) => !added.includes(other));
  return others.length === 0 ? { delete: 'exclude' } : { exclude: others.join(',') };
}

/** The operation that adds a guest to an existing job. */
export const addToBackupJob = guestOperation(declaration, {
  ...editsBackupJob,

  async isInDesiredState(subject, options, api) {
    const { job } = await readJob(api, options.job);
    if (job === undefined || job.enabled === false) return false;
    return includesGuest(
      job,
      job.pool ? await toJobGuest(new ClusterProbe(api), subject) : { ...subject, pool: null },
    );
  },

  async blocker(guest, options, api) {
    const { job, jobs } = await readJob(api, options.job);
    return job === undefined ? unknownJob(options.job, jobs) : findBlocker(new ClusterProbe(api), guest, job);
  },

  async findings(guest, _api, options, probe) {
    const job = (await probe.backupJobs())?.find(({ id }) => id === options?.job);
    if (job === undefined) return [];
    return [
      ...(await describeRuns(probe, job, guest.node)),
      messages.willAdd.finding({ guest: guestLabel(guest), job: job.id }),
    ];
  },

  async extraParams(guest, options, { api }) {
    const { job } = await readJob(api, options.job);
    const blocker = job && findSelectionBlocker(job, guest);
    if (job !== undefined && blocker === null) return selectionChange(job, guest.vmid);
    throw new HttpFailure('unexpectedShape', guest.node, (blocker ?? unknownJob(options.job)).message);
  },

  findFailure: (_guest, { job }, _api, sent) => findLostEdit(job, sent),

  choices: {
    async job(guest, { api }) {
      const probe = new ClusterProbe(api);
      const jobs = await pveApi.backupJobs.readAll(api);
      return {
        unavailableReason: jobs.length === 0 ? messages.noJobs() : null,
        choices: await toJobChoices(
          api,
          guest.node,
          jobs,
          async (job) =>
            (await findBlocker(probe, guest, job)) ?? guardScheduledBackups(probe, guest, { job: job.id }),
        ),
      };
    },
  },
});
