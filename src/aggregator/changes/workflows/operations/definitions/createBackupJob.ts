import { deepEqual } from '../../../../../base/deepEqual.ts';
import { formatUtc } from '../../../../../base/formatTime.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import type { ExplainedFinding } from '../../../../../contract/operate/findingCatalog.ts';
import { createBackupJob as declaration } from '../../../../../contract/operate/guest/backupJobs.ts';
import type { GuestOperationOptions } from '../../../../../contract/operate/guest/guestOperations.ts';
import { keepAll, normalizeRetention } from '../../../../../contract/operate/retention.ts';
import { describeRetention } from '../../../../../domain/backups/describeJob.ts';
import { selectionOfJob } from '../../../../../pve/backupSelection.ts';
import { utcOffsetMs } from '../../../../../pve/calendarEvent.ts';
import type { BackupJobRecord } from '../../../../../pve/clusterRecords.ts';
import { jobIdOf, planNewRetentionCall, toNewJob } from '../../../checks/guards/backups/jobEdit.ts';
import { includesGuest, readWorstRetention } from '../../../checks/guards/backups/jobRetention.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { readTimeZone } from '../../../facts/cluster/readTimeZone.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { backupJobStepMessages as messages } from '../backupJobs/backupJobStepMessages.ts';
import {
  editsBackupJob,
  findLostEdit,
  findStorageBlocker,
  isSystemStorage,
  rankChoices,
  readJob,
  storageWarnings,
  toJobGuest,
} from '../backupJobs/jobChecks.ts';
import { readCompression } from '../backupSettings.ts';
import { guestOperation } from '../guestOperation.ts';
import { findScheduleBlocker, readNextRuns } from '../jobSchedule.ts';
import { listStorages } from '../storageChoices.ts';
import { selectionChange } from './addToBackupJob.ts';

type Options = GuestOperationOptions<'create_backup_job'>;

/** Returns whether a job is one that these options create, and that has since changed only in its list of guests. */
export function isCreatedBy(job: BackupJobRecord, options: Options): boolean {
  const planned = toNewJob(options, []);
  return (
    job.storage === planned.storage &&
    job.schedule === planned.schedule &&
    job['prune-backups'] != null &&
    normalizeRetention(job['prune-backups']) === planned['prune-backups'] &&
    job.mode === 'snapshot' &&
    job.enabled !== false &&
    job.node === null &&
    deepEqual({ ...selectionOfJob(job), vmids: [] }, selectionOfJob(planned))
  );
}

/** Names the next runs in the node's time zone, in which the schedule applies. */
async function describeNextRuns(api: ClusterApi, node: string, schedule: string): Promise<ExplainedFinding> {
  const zone = (await readTimeZone(api, node)) ?? 'UTC';
  const times = (await readNextRuns(api, schedule)).map((atMs) =>
    formatUtc(atMs + utcOffsetMs(zone, atMs)).replace(' UTC', ''),
  );
  return messages.nextRuns.finding({ times: times.join(', '), zone });
}

function describeSelection({ all, exclude, pool }: Options): ExplainedFinding[] {
  if (all === true)
    return [exclude === undefined ? messages.forAll.finding() : messages.forAllExcept.finding({ exclude })];
  return pool === undefined ? [] : [messages.forPool.finding({ pool })];
}

const firstGuest = guestOperation(declaration, {
  ...editsBackupJob,

  async isInDesiredState(guest, options, api) {
    const { job } = await readJob(api, jobIdOf(options));
    return (
      job !== undefined &&
      isCreatedBy(job, options) &&
      includesGuest(job, job.pool ? await toJobGuest(new ClusterProbe(api), guest) : { ...guest, pool: null })
    );
  },

  async blocker(subject, options, api) {
    const { storage, schedule } = options;
    const id = jobIdOf(options);
    const { job } = await readJob(api, id);
    if (job !== undefined && !isCreatedBy(job, options))
      return { code: 'job_exists', message: messages.idInUse({ job: id }) };
    const probe = new ClusterProbe(api);
    const guest = await toJobGuest(probe, subject);
    if (!includesGuest(toNewJob(options, [guest.vmid]), guest))
      return { code: 'not_in_job', message: messages.notSelected({ job: id, guest: guestLabel(guest) }) };
    return (await findScheduleBlocker(api, schedule)) ?? findStorageBlocker(probe, guest, storage);
  },

  async findings(guest, api, options, probe) {
    if (options === undefined) return [];
    const { storage, schedule } = options;
    const job = jobIdOf(options);
    const existing = (await probe.backupJobs())?.find(({ id }) => id === job);
    const keepsAll =
      existing !== undefined && (await readWorstRetention(api, existing, guest.node)) === keepAll;
    const retention = keepsAll ? keepAll : (options.retention ?? keepAll);
    return [
      ...(existing ? [] : [messages.willCreate.finding({ job })]),
      messages.jobSettings.finding({ storage, schedule }),
      await describeNextRuns(api, guest.node, schedule),
      retention === keepAll
        ? messages.keepsAll.finding({ storage })
        : messages.prunes.finding({ retention, storage, rules: describeRetention(retention) }),
      ...describeSelection(options),
      ...(await storageWarnings(probe, guest.node, storage)),
      messages.willAdd.finding({ guest: guestLabel(guest), job }),
    ];
  },

  extraParams: async ({ node }, options, { api }) => ({
    ...(await planNewRetentionCall(new ClusterProbe(api), options)).params,
    id: jobIdOf(options),
    compress: await readCompression(api, node, options.storage),
  }),

  findFailure: (_guest, options, _api, sent) => findLostEdit(jobIdOf(options), sent),
  choices: {
    async storage({ node }, { api }) {
      const list = await listStorages(api, node, 'backup');
      return { ...list, choices: rankChoices(list.choices, (name) => isSystemStorage(api, node, name)) };
    },
  },
});

/** The operation that creates a job for its first guest, and adds the others to it. */
export const createBackupJob: typeof firstGuest = {
  ...firstGuest,
  async call(guest, options, context) {
    const id = jobIdOf(options);
    const { job } = await readJob(context.api, id);
    // Proxmox refuses to create a job whose ID is in use.
    if (!job?.vmid || !isCreatedBy(job, options)) return firstGuest.call(guest, options, context);
    return { method: 'PUT', path: `/cluster/backup/${id}`, params: selectionChange(job, guest.vmid) };
  },
};
