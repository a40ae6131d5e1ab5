import { guestLabel } from '../../../../contract/guestName.ts';
import { enableBackupJob as declaration } from '../../../../contract/operate/guest/backupJobs.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { BackupJobRecord } from '../../../../pve/clusterRecords.ts';
import { includesGuest, type JobGuest } from '../../guards/backups/jobRetention.ts';
import { guardScheduledBackups, listMembers } from '../../guards/backups/jobRules.ts';
import { ClusterProbe } from '../../probe/clusterProbe.ts';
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
import type { StepBlocker } from '../operation.ts';

/** Clients shorten a long note, and the preview must name every guest. */
const guestsPerNote = 6;

async function findBlocker(
  probe: ClusterProbe,
  guest: JobGuest,
  job: BackupJobRecord,
): Promise<StepBlocker | null> {
  return (await findEditBlocker(probe, job)) ?? findStorageBlocker(probe, guest, job.storage);
}

/** The operation that enables a job. Its notes name every guest whose backups resume. */
export const enableBackupJob = guestOperation(declaration, {
  ...editsBackupJob,

  async isInDesiredState(guest, options, api) {
    const { job } = await readJob(api, options.job);
    if (job === undefined || job.enabled === false) return false;
    return includesGuest(job, await toJobGuest(new ClusterProbe(api), guest));
  },

  async blocker(guest, options, api) {
    const probe = new ClusterProbe(api);
    const { job, jobs } = await readJob(api, options.job);
    if (job === undefined) return unknownJob(options.job, jobs);
    const member = await toJobGuest(probe, guest);
    if (includesGuest(job, member)) return findBlocker(probe, member, job);
    return { code: 'not_in_job', message: messages.notSelected({ job: job.id, guest: guestLabel(guest) }) };
  },

  async notes(guest, _api, options, probe) {
    const job = (await probe.backupJobs())?.find(({ id }) => id === options?.job);
    if (job === undefined) return [];
    const labels = (await listMembers(probe, job)).map((member) => guestLabel(member));
    const notes = [
      messages.willEnable({ job: job.id, count: labels.length }),
      ...(await describeRuns(probe, job, guest.node)),
    ];
    for (let start = 0; start < labels.length; start += guestsPerNote)
      notes.push(messages.willResume({ guests: labels.slice(start, start + guestsPerNote).join(', ') }));
    return notes;
  },

  findFailure: (_guest, { job }, _api, sent) => findLostEdit(job, sent),

  choices: {
    async job(subject, { api }) {
      const probe = new ClusterProbe(api);
      const guest = await toJobGuest(probe, subject);
      const jobs = await pveApi.backupJobs.readAll(api);
      const disabled = jobs.filter((job) => job.enabled === false && includesGuest(job, guest));
      return {
        unavailableReason: disabled.length === 0 ? messages.noDisabledJob() : null,
        choices: await toJobChoices(
          api,
          guest.node,
          disabled,
          async (job) =>
            (await findBlocker(probe, guest, job)) ?? guardScheduledBackups(probe, guest, { job: job.id }),
        ),
      };
    },
  },
});
