import { guestLabel } from '../../../../../contract/guestName.ts';
import { about, toGuestSubject } from '../../../../../contract/operate/findingCatalog.ts';
import {
  enableBackupJob as declaration,
  parseVmidList,
} from '../../../../../contract/operate/guest/backupJobs.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import { isSelected, selectionOfJob, selectionWithout } from '../../../../../pve/backupSelection.ts';
import type { BackupJobRecord } from '../../../../../pve/clusterRecords.ts';
import { includesGuest, type JobGuest } from '../../../checks/guards/backups/jobRetention.ts';
import { guardScheduledBackups, listMembers } from '../../../checks/guards/backups/jobRules.ts';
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

/** Returns why these guests cannot leave a job as it is enabled. */
async function findRemovalBlocker(
  probe: ClusterProbe,
  job: BackupJobRecord,
  without: readonly number[],
): Promise<StepBlocker | null> {
  if (without.length === 0) return null;
  const params = { job: job.id };
  if (job.enabled !== false) return { code: 'job_enabled', message: messages.alreadyEnabled(params) };
  if (job.pool) return { code: 'job_selects_pool', message: messages.cannotExclude(params) };
  const members = (await listMembers(probe, job)).map(({ vmid }) => vmid);
  const vmid = without.find((each) => !members.includes(each));
  if (vmid !== undefined)
    return { code: 'not_in_job', message: messages.notSelected({ ...params, guest: guestLabel({ vmid }) }) };
  return members.every((each) => without.includes(each))
    ? { code: 'job_empty', message: messages.noGuestLeft(params) }
    : null;
}

/** The operation that enables a job. Its findings name every guest whose backups resume. */
export const enableBackupJob = guestOperation(declaration, {
  ...editsBackupJob,

  async isInDesiredState(guest, options, api) {
    const { job } = await readJob(api, options.job);
    if (job === undefined || job.enabled === false) return false;
    const without = parseVmidList(options.without);
    const isStillSelected = (vmid: number): boolean =>
      isSelected(selectionOfJob(job), { vmid, pool: job.pool });
    if (without.some(isStillSelected)) return false;
    return without.includes(guest.vmid) || includesGuest(job, await toJobGuest(new ClusterProbe(api), guest));
  },

  async blocker(guest, options, api) {
    const probe = new ClusterProbe(api);
    const { job, jobs } = await readJob(api, options.job);
    if (job === undefined) return unknownJob(options.job, jobs);
    const member = await toJobGuest(probe, guest);
    if (includesGuest(job, member))
      return (
        (await findBlocker(probe, member, job)) ??
        findRemovalBlocker(probe, job, parseVmidList(options.without))
      );
    return { code: 'not_in_job', message: messages.notSelected({ job: job.id, guest: guestLabel(guest) }) };
  },

  async findings(guest, _api, options, probe) {
    const job = (await probe.backupJobs())?.find(({ id }) => id === options?.job);
    if (job === undefined) return [];
    const without = parseVmidList(options?.without);
    const members = await listMembers(probe, job);
    const labels = members.flatMap((member) => (without.includes(member.vmid) ? [] : guestLabel(member)));
    const findings = [
      ...members.flatMap((member) =>
        without.includes(member.vmid)
          ? about(toGuestSubject(member), [messages.willLeave.finding({ guest: guestLabel(member) })])
          : [],
      ),
      messages.willEnable.finding({ job: job.id, count: labels.length }),
      ...(await describeRuns(probe, job, guest.node)),
    ];
    for (let start = 0; start < labels.length; start += guestsPerNote)
      findings.push(
        messages.willResume.finding({ guests: labels.slice(start, start + guestsPerNote).join(', ') }),
      );
    return findings;
  },

  async extraParams(guest, options, { api }) {
    if (options.without === undefined) return {};
    const { job } = await readJob(api, options.job);
    const selection = job?.enabled === false ? selectionWithout(job, parseVmidList(options.without)) : null;
    if (selection !== null) return selection;
    throw new HttpFailure('unexpectedShape', guest.node, messages.changedMeanwhile({ job: options.job }));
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
        choices: await toJobChoices(api, guest.node, disabled, async (job) => {
          const blocker =
            (await findBlocker(probe, guest, job)) ??
            (await guardScheduledBackups(probe, guest, { job: job.id }));
          // The check of the chosen job offers those options.
          return blocker?.retryOptions === undefined ? blocker : null;
        }),
      };
    },
  },
});
