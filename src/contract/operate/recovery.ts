import * as z from 'zod';
import { vmidSchema } from '../intent/guestPayload.ts';
import { planFindingSchema } from '../intent/plan.ts';
import { lazyObject, lazyStrictObject } from '../schemas/lazyObject.ts';
import { lenientNumber, lenientRows, lenientText, openEnum } from '../schemas/lenient.ts';
import { rankedFindingsField } from './finding.ts';
import { backupVolumeSchema, bridgeMapSchema, storageNameSchema } from './restore.ts';

/** Schemas for recovering many guests from their backups. Times are epoch seconds. */

const maxGuests = 2_000;
const placeName = z.string().min(1).max(63);
const flag = (description: string) => z.boolean().optional().describe(description);
const sentences = (description: string) => lenientRows(z.string()).describe(description);

const guestChoicesSchema = lazyStrictObject(() => ({
  vmid: vmidSchema.describe('The VMID of the lost guest.'),
  key: z
    .string()
    .regex(/^[\w-]{1,40}$/)
    .optional()
    .describe('Its `key` in the plan, if several guests have had this VMID.'),
  skip: flag('Leaves the guest out.'),
  backup: backupVolumeSchema
    .optional()
    .describe('A volume ID on the target. Default: the newest usable one.'),
  new_vmid: vmidSchema.optional().describe('Default: its own VMID if that is free. A drill ignores it.'),
  node: placeName.optional().describe('The node of the target.'),
  storage: storageNameSchema.optional().describe('The storage for all of its disks.'),
  bridges: bridgeMapSchema.optional().describe('The new bridge for each bridge in the backup.'),
  start: flag(
    'Default: whether it was in use, unless it may have been deleted or may run elsewhere. `false` also leaves Start at boot off.',
  ),
  skip_bind_mounts: flag('Restores a container without the mount points that need root.'),
  use_shared_disks: flag('`true` never restores it from a backup, and `false` never moves it.'),
  use_existing: flag(
    'For a stopped copy that the target already has: `true` continues with it, and `false` restores another.',
  ),
}));
export type GuestChoices = z.output<typeof guestChoicesSchema>;

/** Identifies a guest within a plan or its choices. */
export function planRowId({ vmid, key }: Pick<GuestChoices, 'vmid' | 'key'>): string {
  return key === undefined ? String(vmid) : `${vmid}-${key}`;
}

/** What a user decides about a recovery. The plan proposes everything that is omitted. */
export const recoveryChoicesSchema = lazyStrictObject(() => ({
  source: placeName.describe('The cluster or host that has lost the guests.'),
  source_node: placeName.optional().describe('The lost node, if only one is lost.'),
  target: placeName.describe('Where they go. It is `source` for a reinstalled host or the remaining nodes.'),
  only: z
    .array(vmidSchema)
    .min(1)
    .max(maxGuests)
    .optional()
    .describe('Selects guests of the source by VMID.'),
  use_shared_disks: flag(
    'Moves the guests of `source_node` whose disks are all on shared storage, instead of restoring them. Only within `source`, and not in a drill.',
  ),
  from_storage: storageNameSchema
    .optional()
    .describe(
      'Also selects every guest that has a backup on this storage of the target, but no saved record.',
    ),
  from_backups: flag('Like `from_storage`, for all storages of the target.'),
  storage: storageNameSchema.optional().describe('The storage for the disks of all guests.'),
  bridges: bridgeMapSchema.optional().describe('The new bridge for each bridge in the backups.'),
  backup_storage: storageNameSchema
    .nullable()
    .optional()
    .describe(
      'The storage of the new backup job, which keeps all backups by default. `null` creates no job.',
    ),
  backup_schedule: z.string().min(1).max(128).optional().describe('Its schedule. Default: `02:00`.'),
  former_jobs: flag(
    'Gives the new jobs the selection and schedule of the former ones, and their retention if it can remove no existing backup.',
  ),
  overcommit_memory: flag('Starts guests although their memory adds up to more than a node has free.'),
  overcommit_storage: flag('Restores disks whose full sizes add up to more than a thin storage has free.'),
  at_once: z.number().int().min(1).max(10).optional().describe('The number of concurrent steps. Default: 3.'),
  guests: z.array(guestChoicesSchema).max(maxGuests).optional().describe('Choices for individual guests.'),
}));
export type RecoveryChoices = z.output<typeof recoveryChoicesSchema>;

const guestFields = () => ({
  vmid: z.number().describe('The VMID on the source.'),
  kind: openEnum(['qemu', 'lxc']).describe('`qemu` for a VM, `lxc` for a container.'),
  name: lenientText.describe('Its name.'),
  new_vmid: lenientNumber.describe('The VMID on the target.'),
  node: lenientText.describe('The node on the target.'),
  status_text: z.string().describe('The status in a few words.'),
});

const findingSchema = lazyObject(() => ({
  ...planFindingSchema.shape,
  commands: z.array(z.string()).optional().catch(undefined).describe('The commands that the message quotes.'),
  doubt: z.string().optional().catch(undefined).describe('Why the guest may not be lost, in a few words.'),
}));
export type RecoveryFinding = z.infer<typeof findingSchema>;

export const rootStepSchema = lazyObject(() => ({
  text: z.string().describe('Where to run the commands, and why.'),
  commands: sentences('The command lines for root.'),
}));
export type RootStep = z.infer<typeof rootStepSchema>;

const missingRightsField = () =>
  z
    .object({
      ...rootStepSchema.shape,
      privileges: sentences('What the Proxmox token lacks.'),
      permissions: sentences('What the caller lacks.'),
    })
    .optional()
    .catch(undefined)
    .describe('Every right that a step lacks, and how to grant it. Omitted if none is missing.');

const plannedGuestSchema = lazyObject(() => ({
  ...guestFields(),
  key: z.string().optional().catch(undefined).describe('Set if the plan has several guests with this VMID.'),
  status: openEnum(['ready', 'standby', 'blocked', 'skipped', 'recovered']).describe(
    'A run includes only `ready` guests. `standby`: it could be recovered, but its original runs or HA will start that.',
  ),
  chosen: z
    .object(guestChoicesSchema.shape)
    .optional()
    .catch(undefined)
    .describe('The requested choices that apply to it, without the proposals.'),
  is_template: z.boolean().catch(false).describe('Whether it is a template, which cannot start.'),
  is_restored: z.boolean().catch(false).describe('Whether its copy exists, so that only later steps remain.'),
  is_moved: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Set if it keeps its disks, and needs no backup.'),
  backup: lenientText.describe('The volume ID of the backup.'),
  taken_at: lenientNumber.describe('When that backup was made.'),
  storage: lenientText.describe('`null` if each disk returns to the storage that it was on.'),
  bridges: z.record(z.string(), z.string()).catch({}).describe('The new bridge for each one in the backup.'),
  memory_bytes: lenientNumber.describe('Its configured memory.'),
  disk_bytes: lenientNumber.describe('The full size of the restored disks.'),
  start: z.boolean().catch(false).describe('Whether it will be started.'),
  settings: sentences('The settings that will be put back, as short labels.'),
  findings: lenientRows(findingSchema).describe('Worst first. `field` names the choice that resolves one.'),
  backups: lenientRows(
    z.object({
      volume: z.string().describe('The volume ID.'),
      taken_at: lenientNumber.describe('When it was made.'),
    }),
  ).describe('Up to 30 choices for `backup`, newest first.'),
}));
export type PlannedGuest = z.infer<typeof plannedGuestSchema>;

const roomFields = () => ({
  name: z.string().describe('Its name.'),
  free_bytes: lenientNumber.describe('What is free before the recovery.'),
  planned_bytes: z.number().describe('What the plan adds.'),
});

export const recoveryPlanSchema = lazyObject(() => ({
  summary: z.string().describe('The answer and the totals, as sentences.'),
  is_complete: z
    .boolean()
    .catch(false)
    .describe(
      'Whether all guests are known, and none is blocked or was recovered without one of its settings.',
    ),
  blockers: lenientRows(planFindingSchema).describe('Why no run can start now.'),
  warnings: sentences('What concerns the whole plan.'),
  ranked_findings: rankedFindingsField(),
  confirmation: z
    .object({
      prompt: z.string().describe('What the person confirms.'),
      phrase: z.string().describe('What the person must type.'),
    })
    .nullable()
    .describe('Set if the originals cannot be checked.'),
  guests: lenientRows(plannedGuestSchema).describe('In their start order.'),
  nodes: lenientRows(
    z.object({ ...roomFields(), bridges: sentences('The choices for `bridges`.') }),
  ).describe('The choices for `node`, with their memory.'),
  storages: lenientRows(
    z.object({
      ...roomFields(),
      node: lenientText.describe('`null` for a shared storage.'),
      kinds: sentences('The guests that it can hold: `qemu`, `lxc` or both.'),
    }),
  ).describe('The choices for `storage`, with their space.'),
  backup_storages: sentences('The choices for `backup_storage`.'),
  former_jobs: sentences('The jobs that `former_jobs` puts back.'),
  job_storages: sentences('The storages that the new backup jobs will write to.'),
  suggests_backups: z
    .boolean()
    .catch(false)
    .describe('Whether `from_backups` is advisable, because the host has backups but no known guests.'),
  missing_rights: missingRightsField(),
  attach: lenientRows(rootStepSchema).describe(
    'How to give the target the storages that it had, or read-only access to the backups. Then plan again.',
  ),
  choices: z
    .object({
      ...recoveryChoicesSchema.shape,
      guests: z.array(z.object(guestChoicesSchema.shape)).optional().describe('One entry for each guest.'),
    })
    .describe('The request with the proposals filled in. Send it to run exactly this plan.'),
  choices_hash: lenientText.describe('Identifies the choices as they were requested, without the proposals.'),
  matching_run: z
    .string()
    .optional()
    .catch(undefined)
    .describe('The unfinished run from before 0.8.0 whose steps have these guests, backups and targets.'),
}));
export type RecoveryPlan = z.infer<typeof recoveryPlanSchema>;

const guestProgressSchema = lazyObject(() => ({
  ...guestFields(),
  status: openEnum(['waiting', 'working', 'succeeded', 'incomplete', 'failed', 'left_out']).describe(
    '`incomplete`: it is back without one of its settings, or a drill could not check its start. `left_out`: the plan blocked it.',
  ),
  progress: z.number().describe('From 0 to 1.'),
  messages: sentences('What went wrong, or the result of its drill.'),
  up_after_seconds: lenientNumber.describe('The time from the start of the run until it was up.'),
}));
export type GuestProgress = z.infer<typeof guestProgressSchema>;

export const recoverySchema = lazyObject(() => ({
  run_uuid: z.string().describe('Its run, which can be paused, resumed and canceled like any other.'),
  source: z.string().describe('The cluster that lost the guests.'),
  source_node: lenientText.describe('The lost node.'),
  target: z.string().describe('The cluster that receives them.'),
  drill: z.boolean().describe('Whether it is a drill.'),
  choices_hashes: lenientRows(z.string()).describe(
    'A plan has the same choices if its `choices_hash` is among these. Empty for a run from before 0.8.0.',
  ),
  state: openEnum(['running', 'paused', 'succeeded', 'partial', 'failed']).describe(
    'The last three are final.',
  ),
  summary: z.string().describe('The progress or the result, as sentences.'),
  progress: z.number().describe('From 0 to 1, weighted by disk size.'),
  created_at: z.number().describe('When it started.'),
  ended_at: lenientNumber.describe('When it ended.'),
  all_up_after_seconds: lenientNumber.describe('`null` unless every guest that was to start came up.'),
  guests: lenientRows(guestProgressSchema).describe('In their start order.'),
  root_step: rootStepSchema
    .optional()
    .catch(undefined)
    .describe('Set while the run waits for `root` to move configurations. The commands are one block.'),
  deletion_request_id: lenientNumber.describe(
    'For a drill that has ended: the request that deletes its copies.',
  ),
}));
export type RecoveryProgress = z.infer<typeof recoverySchema>;

export const originalsSchema = lazyObject(() => ({
  summary: z.string().describe('What to do, as sentences.'),
  missing_rights: missingRightsField(),
  unchecked_count: lenientNumber.describe(
    'The originals that are left alone because they could not be checked.',
  ),
  originals: lenientRows(
    z.object({
      vmid: z.number().describe('The VMID of the original.'),
      kind: openEnum(['qemu', 'lxc']).describe('`qemu` for a VM, `lxc` for a container.'),
      name: lenientText.describe('Its name.'),
      text: z.string().describe('Where its copy is, and why it is left alone if it is.'),
      actions: sentences('What the run will do, as short labels. Empty if it will do nothing.'),
    }),
  ).describe('The guests that were recovered elsewhere and may still exist here.'),
}));
export type Originals = z.infer<typeof originalsSchema>;
