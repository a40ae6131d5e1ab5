import { groupBy } from '../../../../base/groupBy.ts';
import { holdsGuestData } from '../../../../base/guestDisk.ts';
import { compareNatural } from '../../../../base/text.ts';
import type { SavedJob } from '../../../../contract/model/guests/guestProfile.ts';
import { defaultBackupSchedule } from '../../../../contract/operate/guest/backupJobs.ts';
import type { NewBackupJob } from '../../../../contract/operate/newBackupJob.ts';
import { keepAll, normalizeRetention } from '../../../../contract/operate/retention.ts';
import { attachedPrefix } from '../../../../domain/backups/attachCommand.ts';
import type { BackupJobRecord } from '../../../../pve/clusterRecords.ts';
import { mayBeSameStorage } from '../../../collect/backups/scheduledJob.ts';
import { blocked, note, warning } from '../../checks/findings/checkResult.ts';
import { findExposingJob } from '../../checks/guards/backups/findExposedBackups.ts';
import { jobIdOf } from '../../checks/guards/backups/jobEdit.ts';
import {
  includesGuest,
  type JobGuest,
  readWorstRetention,
} from '../../checks/guards/backups/jobRetention.ts';
import { disksByStorage } from '../../checks/restore/restoreFindings.ts';
import type { StorageFacts } from '../../facts/cluster/clusterFacts.ts';
import { isSystemStorage } from '../operations/backupJobs/jobChecks.ts';
import { parseStep } from '../operations/operationService.ts';
import { addSetting, omit } from './addSetting.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import { savedIdentityOf } from './lostGuests.ts';
import { addFindings, type PlacedDraft, type PlanContext } from './planContext.ts';

/** Plans the jobs that back up the recovered guests. */

/** A guest with the VMID, node and pool that it will have. */
export interface JobMember {
  readonly draft: PlacedDraft;
  readonly guest: JobGuest;
}

/** A guest's place in a new job. */
interface Membership extends JobMember {
  readonly storage: string;
  /** The job to put back. */
  readonly former: SavedJob | undefined;
}

/** Adds the jobs that each guest lacks. Rejects with `HttpFailure`. */
export async function planBackupJobs(
  context: PlanContext,
  members: readonly JobMember[],
  restoredFrom: ReadonlySet<string>,
): Promise<void> {
  const memberships: Membership[] = [];
  for (const member of members) {
    const { draft, guest } = member;
    const including = context.jobs.filter((job) => includesGuest(job, guest));
    if (!(await mayGetJob(context, member, including))) continue;
    const storages = new Set(including.map(({ storage }) => storage));
    const candidates = missingJobs(context, member, including).map((former) => {
      const storage = chooseStorage(context, member, restoredFrom, former);
      return { former, storage, isMoved: storage !== former?.storage };
    });
    // A storage's own job comes first, so that it does not get the retention of another storage.
    for (const { former, storage } of candidates.sort((a, b) => Number(a.isMoved) - Number(b.isMoved))) {
      if (storage === undefined)
        omit(draft, messages.anyJobLabel(), messages.noJobStorage({ node: guest.node }), 'backup_storage');
      else if (storages.has(storage))
        addFindings(
          draft,
          warning('job_merged', messages.jobMerged.finding({ job: former?.id ?? '', storage })),
        );
      else {
        storages.add(storage);
        memberships.push({ ...member, storage, former });
      }
    }
  }
  for (const [storage, onStorage] of groupBy(memberships, (row) => row.storage)) {
    const groups = groupBy(onStorage, ({ former }) => former?.id);
    const isOnlyJob =
      groups.size === 1 && !context.jobs.some((job) => mayBeSameStorage(job.storage, storage));
    for (const group of groups.values())
      await addJob(context, storage, group, isOnlyJob ? formerSelection(context, group, members) : {});
  }
}

/** Whether a new job may write to a storage. The old backups get no additions, unless it is the target's own storage. */
export function acceptsNewBackups(
  { choices, jobs }: PlanContext,
  { storage, available, content }: StorageFacts,
  restoredFrom: ReadonlySet<string>,
): boolean {
  const isOwn =
    jobs.some((job) => job.storage === storage) ||
    (choices.source === choices.target && !storage.startsWith(attachedPrefix));
  return available && content.includes('backup') && (isOwn || !restoredFrom.has(storage));
}

function hasBackupsOn({ listings }: PlanContext, vmid: number, storage: string | null): boolean {
  return listings.get(vmid)?.some((list) => mayBeSameStorage(list.storage, storage)) === true;
}

/**
 * Returns the former jobs to put back, or `undefined` for a new one. A guest that an existing job includes lacks only the
 * jobs that still list its former VMID.
 */
function missingJobs(
  { choices, jobs }: PlanContext,
  { draft }: JobMember,
  including: readonly BackupJobRecord[],
): readonly (SavedJob | undefined)[] {
  const formerJobs = draft.guest.setup?.backupJobs;
  if (including.length === 0) return (choices.former_jobs ? formerJobs : undefined) ?? [undefined];
  if (choices.source !== choices.target) return [];
  const lapsed = (formerJobs ?? []).filter(({ id }) =>
    jobs.some((job) => job.id === id && job.enabled !== false && !including.includes(job)),
  );
  if (choices.former_jobs) return lapsed;
  for (const { id } of lapsed) addFindings(draft, warning('job_left', messages.jobLeft.finding({ job: id })));
  return [];
}

/** Also adds the findings about the existing jobs that will include the guest. */
async function mayGetJob(
  context: PlanContext,
  { draft, guest }: JobMember,
  jobs: readonly BackupJobRecord[],
): Promise<boolean> {
  const {
    probe,
    choices: { backup_storage: chosen },
  } = context;
  const restored = { ...guest, restoredIdentity: savedIdentityOf(draft.backup) };
  const exposed = draft.existing ? null : await findExposingJob(probe, jobs, restored);
  if (exposed !== null) {
    addFindings(draft, blocked(exposed.code, exposed.message, 'new_vmid'));
    return false;
  }
  for (const job of draft.existing ? [] : jobs)
    if (
      hasBackupsOn(context, guest.vmid, job.storage) &&
      (await readWorstRetention(probe.api, job, guest.node)) !== keepAll
    )
      addFindings(draft, warning('job_prunes', messages.jobPrunes.finding({ job: job.id }), 'new_vmid'));
  const [first] = jobs;
  if (first !== undefined && chosen != null && !draft.existing)
    addFindings(draft, note('job_exists', messages.jobExists.finding({ job: first.id, storage: chosen })));
  return chosen !== null && draft.backup.config.values.template !== '1';
}

function chooseStorage(
  context: PlanContext,
  { draft, guest }: JobMember,
  restoredFrom: ReadonlySet<string>,
  former: SavedJob | undefined,
): string | undefined {
  const { probe, choices, facts } = context;
  // Proxmox lists storages in a changing order, and the run must choose the one that the plan showed.
  const rows = facts.storages
    .filter((row) => row.node === guest.node && acceptsNewBackups(context, row, restoredFrom))
    .sort(
      (a, b) => Number(b.type === 'pbs') - Number(a.type === 'pbs') || compareNatural(a.storage, b.storage),
    );
  const isOwn = (storage: string): boolean =>
    choices.source === choices.target && draft.guest.copies.some((copy) => copy.storage === storage);
  const disks = new Set(
    draft.existing?.config.disks.filter(holdsGuestData).map((disk) => disk.storage) ??
      disksByStorage(draft.backup, draft.placement.storage).keys(),
  );
  // A job that keeps everything would fill a node's system disk, or the storage of the guests.
  const separate = rows.filter((row) => !isSystemStorage(probe.api, row.node, row.storage));
  const proposed =
    separate.find((row) => choices.source === choices.target && row.storage === former?.storage) ??
    separate.find((row) => isOwn(row.storage)) ??
    separate.find(
      (row) =>
        row.shared &&
        !disks.has(row.storage) &&
        !restoredFrom.has(row.storage) &&
        !hasBackupsOn(context, guest.vmid, row.storage),
    ) ??
    // Without a record, the place of its backup is the best evidence of its former job.
    separate.find(
      (row) => choices.source === choices.target && row.storage === draft.backup.listEntry.storage,
    );
  const storage = choices.backup_storage ?? proposed?.storage;
  return rows.find((row) => row.storage === storage)?.storage;
}

type Selection = Pick<NewBackupJob, 'all' | 'exclude' | 'pool'>;

/** On another cluster, a job for all guests or a pool would also take guests that the old one never had. */
function formerSelection(
  { choices }: PlanContext,
  group: readonly Membership[],
  all: readonly JobMember[],
): Selection {
  const [first] = group;
  if (first === undefined || choices.source !== choices.target) return {};
  const { pool } = first.guest;
  if (first.former?.selects === 'pool' && pool !== null && group.every(({ guest }) => guest.pool === pool))
    return { pool };
  if (first.former?.selects !== 'all') return {};
  const excluded = all
    .filter(({ draft }) => draft.guest.setup?.backupJobs?.every(({ id }) => id !== first.former?.id))
    .map(({ guest }) => guest.vmid)
    .sort((a, b) => a - b);
  return { all: true, ...(excluded.length > 0 && { exclude: excluded.join() }) };
}

/** A retention that could ever remove a backup that exists today is left to an approved request. */
async function addJob(
  context: PlanContext,
  storage: string,
  group: readonly Membership[],
  selection: Selection,
): Promise<void> {
  const { choices, listings } = context;
  const former = group[0]?.former;
  const retention = normalizeRetention(former?.retention ?? keepAll);
  const vmids = selection.all || selection.pool ? [...listings.keys()] : group.map(({ guest }) => guest.vmid);
  const needsApproval = retention !== keepAll && vmids.some((vmid) => hasBackupsOn(context, vmid, storage));
  const schedule = choices.backup_schedule ?? (former?.schedule || defaultBackupSchedule);
  const options = {
    storage,
    schedule,
    ...selection,
    ...(retention !== keepAll && !needsApproval && { retention }),
  };
  const label =
    former === undefined
      ? messages.jobLabel({ storage })
      : messages.formerJobLabel({ storage, schedule, retention: options.retention ?? keepAll });
  for (const { draft, guest } of group) {
    const step = { operation: 'create_backup_job', vmid: guest.vmid, options } as const;
    parseStep(step);
    if (!(await addSetting(context, draft, label, [step])) || !needsApproval) continue;
    const advice = messages.retentionNeedsApproval.finding({
      retention,
      job: jobIdOf(options),
    });
    draft.followUps.push(advice.explanation);
    addFindings(draft, note('retention_needs_approval', advice));
  }
}
