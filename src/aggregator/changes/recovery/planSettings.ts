import { groupBy } from '../../../base/groupBy.ts';
import { holdsGuestData } from '../../../base/guestDisk.ts';
import { compareNatural } from '../../../base/text.ts';
import { defaultBackupSchedule } from '../../../contract/operate/guest/backupJobs.ts';
import type { OperationStep } from '../../../contract/operate/operationRoutes.ts';
import { keepAll } from '../../../contract/operate/retention.ts';
import { attachedPrefix } from '../../../domain/backups/attachCommand.ts';
import { orNull } from '../../../http/orNull.ts';
import { mayBeSameStorage } from '../../collect/backups/scheduledJob.ts';
import { findExposingJob } from '../guards/backups/findExposedBackups.ts';
import { includesGuest, type JobGuest, readRetention } from '../guards/backups/jobRetention.ts';
import { guardScheduledBackups } from '../guards/backups/jobRules.ts';
import { findMissingPermission, stepPrivilegeFindings } from '../operations/accessFindings.ts';
import { isSystemStorage } from '../operations/backupJobs/jobChecks.ts';
import { parseStep } from '../operations/operationService.ts';
import { blocked, warning } from '../preflight/findings.ts';
import type { StorageFacts } from '../probe/clusterFacts.ts';
import { disksByStorage } from '../restore/restoreFindings.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import { haGroupOf, parseHaArguments, planHaRules, violates } from './haRules.ts';
import { savedIdentityOf, startsAtBoot } from './lostGuests.ts';
import {
  addFindings,
  type GuestDraft,
  type NodeLookup,
  type PlacedDraft,
  type PlanContext,
} from './planContext.ts';

/** Plans the settings that are put back after a guest's start. One that cannot be put back does not block the guest. */

/** Adds Start at boot, pools, HA and a backup job to the guests. Rejects with `HttpFailure`. */
export async function planSettings(
  context: PlanContext,
  drafts: readonly PlacedDraft[],
  nodeOf: NodeLookup,
  restoredFrom: ReadonlySet<string>,
): Promise<void> {
  const managed: PlacedDraft[] = [];
  for (const draft of drafts) {
    const { guest, backup, existing, start } = draft;
    if (start && startsAtBoot(guest, backup) && existing?.config.values.onboot !== '1')
      await addSetting(context, draft, messages.bootLabel(), [
        { operation: 'set_boot', options: { start_at_boot: true } },
      ]);
    const pool = await planPool(context, draft);
    if (await planHa(context, draft)) managed.push(draft);
    await planBackupJob(context, draft, { ...guest, ...draft.placement, pool }, restoredFrom);
  }
  if (!context.actor.has('manage_ha')) return;
  for (const members of groupBy(managed, ({ status }) => status).values())
    await planHaRules(context, members, nodeOf);
}

/** Whether a new job may write to a storage. Only the source itself may add to its old backups. */
export function acceptsNewBackups(
  { choices }: PlanContext,
  { storage, available, content }: StorageFacts,
  restoredFrom: ReadonlySet<string>,
): boolean {
  const isForReading =
    restoredFrom.has(storage) && (choices.source !== choices.target || storage.startsWith(attachedPrefix));
  return available && content.includes('backup') && !isForReading;
}

function omit(draft: GuestDraft, label: string, reason: string, field: string | null = null): false {
  addFindings(draft, warning('setting_omitted', messages.omitted({ label, reason }), field));
  return false;
}

/** Returns false if the caller or the token lacks a right. */
async function addSetting(
  { actor, probe }: PlanContext,
  draft: PlacedDraft,
  label: string,
  steps: readonly OperationStep[],
): Promise<boolean> {
  for (const { operation, options } of steps) {
    const permission = findMissingPermission(operation, actor, draft.guest.kind);
    if (permission !== undefined) return omit(draft, label, messages.permissionMissing({ permission }));
    const [missing] = await stepPrivilegeFindings(operation, draft.placement, options, probe);
    if (missing !== undefined) return omit(draft, label, missing.message);
  }
  draft.settings.push({
    label,
    steps: steps.map((step) => (step.node ? step : { ...step, vmid: draft.placement.vmid })),
  });
  return true;
}

/** Returns the pool that the guest will be in. */
async function planPool(context: PlanContext, draft: PlacedDraft): Promise<string | null> {
  const pool = draft.guest.setup?.pool;
  if (pool == null || draft.existing?.pool != null) return draft.existing?.pool ?? null;
  const { guest, placement, backup, existing } = draft;
  const member = { ...guest, ...placement, ...(!existing && { restoredIdentity: savedIdentityOf(backup) }) };
  const refusal = await orNull(guardScheduledBackups(context.probe, member, { pool }));
  if (refusal !== null) return omit(draft, messages.poolLabel({ pool }), refusal.message) || null;
  const known = (await context.probe.pools()) ?? [];
  const steps = pool
    .split('/')
    .map((_, index, parts) => parts.slice(0, index + 1).join('/'))
    .filter((name) => !known.includes(name))
    .map(
      (name): OperationStep => ({
        operation: 'ensure_pool',
        node: draft.placement.node,
        options: { pool: name },
      }),
    );
  steps.push({ operation: 'set_pool', options: { pool } });
  return (await addSetting(context, draft, messages.poolLabel({ pool }), steps)) ? pool : null;
}

/** Returns whether the guest will be in HA. */
async function planHa(context: PlanContext, draft: PlacedDraft): Promise<boolean> {
  const { setup } = draft.guest;
  if (setup?.isHaManaged !== true) return false;
  if (draft.existing?.isInHa) return true;
  if (!draft.placement.canFailOver)
    return omit(draft, messages.haLabel(), messages.cannotFailOver(), 'storage');
  const { options: saved } = parseHaArguments(setup.haOptions);
  const options: Record<string, unknown> = {};
  // Without a state, the guest keeps its power state.
  if (setup.haState === 'ignored') options.state = 'ignored';
  for (const key of ['max_restart', 'max_relocate'])
    if (saved.has(key)) options[key] = Math.min(100, Number(saved.get(key)));
  if (saved.has('failback') && ((await context.probe.majorVersion()) ?? 0) >= 9) options.failback = false;
  const { name, rule } = haGroupOf(context, draft.guest);
  const fits = rule && !violates(context, rule, draft.guest.vmid, draft.placement.node, () => undefined);
  if (fits) options.group = name;
  else if (name !== '') addFindings(draft, warning('setting_omitted', messages.groupOmitted({ name })));
  return addSetting(context, draft, messages.haLabel(), [{ operation: 'add_to_ha', options }]);
}

async function planBackupJob(
  context: PlanContext,
  draft: PlacedDraft,
  guest: JobGuest,
  restoredFrom: ReadonlySet<string>,
): Promise<void> {
  const { probe, choices, facts, listings } = context;
  const hasBackupsOn = (storage: string | null): boolean =>
    listings.get(guest.vmid)?.some((list) => mayBeSameStorage(list.storage, storage)) === true;
  const jobs =
    (await probe.backupJobs())?.filter((job) => job.enabled !== false && includesGuest(job, guest)) ?? [];
  const restored = { ...guest, restoredIdentity: savedIdentityOf(draft.backup) };
  const exposed = draft.existing ? null : await findExposingJob(probe, jobs, restored);
  if (exposed !== null) return addFindings(draft, blocked(exposed.code, exposed.message, 'new_vmid'));
  for (const job of draft.existing ? [] : jobs)
    if (hasBackupsOn(job.storage) && (await readRetention(probe.api, job, guest.node)) !== keepAll)
      addFindings(draft, warning('job_prunes', messages.jobPrunes({ job: job.id }), 'new_vmid'));
  if (jobs.length > 0 || choices.backup_storage === null || draft.backup.config.values.template === '1')
    return;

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
    separate.find((row) => isOwn(row.storage)) ??
    separate.find(
      (row) =>
        row.shared && !disks.has(row.storage) && !restoredFrom.has(row.storage) && !hasBackupsOn(row.storage),
    );
  const storage = choices.backup_storage ?? proposed?.storage;
  if (storage === undefined || !rows.some((row) => row.storage === storage))
    return void omit(
      draft,
      messages.anyJobLabel(),
      messages.noJobStorage({ node: guest.node }),
      'backup_storage',
    );
  const step = {
    operation: 'create_backup_job',
    vmid: guest.vmid,
    options: { storage, schedule: choices.backup_schedule ?? defaultBackupSchedule },
  } as const;
  parseStep(step);
  await addSetting(context, draft, messages.jobLabel({ storage }), [step]);
}
