import { formatNameList } from '../../../../../base/format.ts';
import { joinSentences } from '../../../../../base/text.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import type { ExplainedFinding } from '../../../../../contract/operate/findingCatalog.ts';
import type { OptionChoice } from '../../../../../contract/operate/optionChoices.ts';
import { keepAll } from '../../../../../contract/operate/retention.ts';
import { describeRetention } from '../../../../../domain/backups/describeJob.ts';
import { defaultStorage, fillsSystemDisk } from '../../../../../domain/model/systemDisk.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import type { BackupJobRecord } from '../../../../../pve/clusterRecords.ts';
import { preflightMessages } from '../../../checks/feasibility/preflightMessages.ts';
import { missingPrivilegeFindings } from '../../../checks/feasibility/privilegeFindings.ts';
import { type JobGuest, readWorstRetention } from '../../../checks/guards/backups/jobRetention.ts';
import type { OperationFailure } from '../../../execution/tasks/haTasks.ts';
import type { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import type { GuestSubject } from '../guestSubject.ts';
import type { SentOperation, StepBlocker } from '../operation.ts';
import { backupJobStepMessages as messages } from './backupJobStepMessages.ts';

/** The checks and descriptions that the operations on backup jobs share. Functions reject with `HttpFailure`. */

/** The properties of every operation that edits a backup job. Proxmox makes the edit before it replies. */
export const editsBackupJob = { isIdempotent: true, sharedList: 'backupJobs', timeoutMs: 60_000 } as const;

/** Reads the current jobs, and one of them. */
export async function readJob(
  api: ClusterApi,
  id: string,
): Promise<{ readonly job: BackupJobRecord | undefined; readonly jobs: readonly BackupJobRecord[] }> {
  const jobs = await pveApi.backupJobs.readAll(api);
  return { job: jobs.find((job) => job.id === id), jobs };
}

/** Adds the guest's pool. */
export async function toJobGuest(probe: ClusterProbe, guest: GuestSubject): Promise<JobGuest> {
  return { ...guest, pool: (await probe.facts()).guests.get(guest.vmid)?.pool ?? null };
}

export function unknownJob(job: string, jobs: readonly { readonly id: string }[] = []): StepBlocker {
  const known =
    jobs.length === 0
      ? null
      : messages.knownJobs({
          jobs: formatNameList(
            jobs.map(({ id }) => id),
            10,
          ),
        });
  return { code: 'job_unknown', message: joinSentences(messages.unknownJob({ job }), known) };
}

/** Returns why the token cannot edit a job. Proxmox checks the privilege on `local` for a job without a storage. */
export async function findEditBlocker(
  probe: ClusterProbe,
  job: BackupJobRecord,
): Promise<StepBlocker | null> {
  if (job.dumpdir) return { code: 'job_root_only', message: messages.rootOnly({ job: job.id }) };
  const paths = [`/storage/${job.storage ?? 'local'}`] as const;
  const [missing = null] = await missingPrivilegeFindings(
    [{ privileges: ['Datastore.Allocate'], paths, purpose: preflightMessages.forOperation() }],
    probe,
  );
  return missing;
}

/** Returns a blocker if a guest's node lacks a backup storage. Proxmox accepts such a job, and then fails every run. */
export async function findStorageBlocker(
  probe: ClusterProbe,
  guest: JobGuest,
  storage: string | null,
): Promise<StepBlocker | null> {
  if (storage === null) return null;
  const { node } = guest;
  const row = (await probe.facts()).storages.find((each) => each.node === node && each.storage === storage);
  return row !== undefined && (row.content.length === 0 || row.content.includes('backup'))
    ? null
    : {
        code: 'storage_unusable',
        message: messages.storageMissing({ storage, node, guest: guestLabel(guest) }),
      };
}

/** Whether backups to a storage take space from a node's system disk. `null` stands for the default storage. */
export function isSystemStorage(api: ClusterApi, node: string, storage: string | null): boolean {
  const name = storage ?? defaultStorage;
  const { nodes = [], storages = [] } = api.knownHardware?.() ?? {};
  const record = storages.find((row) => row.name === name && (row.node ?? node) === node);
  return record === undefined
    ? name === defaultStorage
    : fillsSystemDisk(
        record,
        nodes.find((row) => row.name === node),
      );
}

/** Marks the choices that write to the system disk, and lists the usable ones without that mark first. */
export function rankChoices(
  choices: readonly OptionChoice[],
  isOnSystemDisk: (value: string) => boolean,
): OptionChoice[] {
  const rank = (choice: OptionChoice): number =>
    choice.unavailableReason === null ? Number(choice.hasWarning) : 2;
  return choices
    .map((choice) =>
      isOnSystemDisk(choice.value)
        ? {
            ...choice,
            hasWarning: true,
            detail: [choice.detail ?? [], messages.systemDiskChoice()].flat().join(' · '),
          }
        : choice,
    )
    .sort((a, b) => rank(a) - rank(b));
}

/** Returns warnings if a storage is not active on a node, or is on its system disk. */
export async function storageWarnings(probe: ClusterProbe, node: string, storage: string | null) {
  const row = (await probe.facts()).storages.find((each) => each.node === node && each.storage === storage);
  if (row === undefined) return [];
  const params = { storage: row.storage, node };
  return [
    ...(row.available ? [] : [messages.storageInactive.finding(params)]),
    ...(isSystemStorage(probe.api, node, storage) ? [messages.onSystemDisk.finding(params)] : []),
  ];
}

function settingsOf({ storage, dumpdir, schedule }: BackupJobRecord) {
  return { storage: storage ?? dumpdir ?? messages.defaultStorage(), schedule: schedule ?? '' };
}

/** Says what the runs of a job will do to a guest on this node. */
export async function describeRuns(
  probe: ClusterProbe,
  job: BackupJobRecord,
  node: string,
): Promise<ExplainedFinding[]> {
  const settings = settingsOf(job);
  const { storage } = settings;
  const retention = await readWorstRetention(probe.api, job, node);
  const pruning =
    retention === null
      ? messages.retentionUnknown.finding({ storage })
      : messages.prunes.finding({ retention, storage, rules: describeRetention(retention) });
  return [
    messages.jobSettings.finding(settings),
    retention === keepAll ? messages.keepsAll.finding({ storage }) : pruning,
    ...(job.mode === 'stop' || job.mode === 'suspend'
      ? [messages.interrupts.finding({ mode: job.mode })]
      : []),
    ...(job.node !== null && (await probe.facts()).nodes.length > 1
      ? [messages.onlyOnNode.finding({ node: job.node })]
      : []),
    ...(await storageWarnings(probe, node, job.storage)),
  ];
}

/** Lists jobs as choices, the usable ones first. */
export async function toJobChoices(
  api: ClusterApi,
  node: string,
  jobs: readonly BackupJobRecord[],
  findBlocker: (job: BackupJobRecord) => Promise<StepBlocker | null>,
): Promise<OptionChoice[]> {
  const choices: OptionChoice[] = [];
  for (const job of jobs)
    choices.push({
      value: job.id,
      detail: [job.comment ?? [], messages.choice(settingsOf(job))].flat().join(' · '),
      hasWarning: false,
      unavailableReason: (await findBlocker(job))?.message ?? null,
    });
  return rankChoices(choices, (id) =>
    jobs.some((job) => job.id === id && !job.dumpdir && isSystemStorage(api, node, job.storage)),
  );
}

/** Returns the failure for an edit that Proxmox confirmed, but that the job does not show. */
export function findLostEdit(job: string, { isConfirmed }: SentOperation): OperationFailure | null {
  return isConfirmed ? { upid: null, message: messages.overwritten({ job }) } : null;
}
