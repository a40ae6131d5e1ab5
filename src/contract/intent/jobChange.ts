import * as z from 'zod';
import { rankedFindingsField } from '../operate/finding.ts';
import { backupJobMessages } from '../operate/guest/backupJobMessages.ts';
import { createBackupJob } from '../operate/guest/backupJobs.ts';
import { jobOperations } from '../operate/jobOperations.ts';
import { optionsSchema } from '../operate/optionsSchema.ts';
import { lazyObject, lazyStrictObject } from '../schemas/lazyObject.ts';
import { lenientNumber, lenientText, openEnum } from '../schemas/lenient.ts';
import { plainLine } from '../schemas/plainLine.ts';
import { vmidSchema } from './guestPayload.ts';
import { clusterSelector } from './plan.ts';

/** Schemas of a change that makes a backup job remove backups, and of its preview. */

const { job: _id, retention: _retention, ...newJobOptions } = createBackupJob.options;
const { job, retention } = optionsSchema(jobOperations.set_retention.options).shape;

/** A retention as a user enters it. */
export const retentionSchema = retention;

export const jobChangeSchema = lazyStrictObject(() => ({
  job: job.optional().describe('The ID of the job. Optional with `create`.'),
  retention: retention
    .optional()
    .describe('If omitted, a job that is enabled or gains guests keeps its own. Otherwise, one is proposed.'),
  enable: z.boolean().optional().describe('Also enables the job.'),
  vmids: z.array(vmidSchema).min(1).max(5_000).optional().describe('The guests to add to its list.'),
  create: optionsSchema(newJobOptions).optional().describe('Creates the job, like `create_backup_job`.'),
}));
export type JobChange = z.infer<typeof jobChangeSchema>;

function validateChange({ job: id, vmids, create }: JobChange): string | null {
  if (create === undefined) return id === undefined ? backupJobMessages.invalidJob() : null;
  if (!create.all && (vmids ?? create.pool) === undefined) return backupJobMessages.noSelection();
  return (
    createBackupJob.validate?.(create) ?? (id === undefined ? null : createBackupJob.options.job.validate(id))
  );
}

/** Body of the preview and of the request. */
export const jobRequestSchema = lazyStrictObject(() => ({
  ...clusterSelector,
  change: jobChangeSchema.superRefine((change, context) => {
    const message = validateChange(change);
    if (message !== null) context.addIssue({ code: 'custom', message });
  }),
  reason: z.string().trim().max(255).pipe(plainLine).optional(),
}));
export type JobRequestInput = z.infer<typeof jobRequestSchema>;

const guestFields = () => ({
  vmid: z.number(),
  kind: openEnum(['qemu', 'lxc']),
  name: lenientText,
  is_other_guest: z.boolean().optional().describe('Set if it is not the guest that has this VMID now.'),
  node: lenientText.describe('The node that has the backups; `null` on a shared storage.'),
  kept: z
    .number()
    .describe("How many of today's backups remain after the next run, including protected ones."),
  removed: z.number().describe('How many the next run removes.'),
  oldest_kept_at: lenientNumber.describe('The time of the oldest remaining one, in epoch seconds.'),
});

const summaryFields = () => ({
  job: z.string(),
  storage: lenientText,
  retention: lenientText.describe('The retention after the change; `null` if it cannot be read.'),
  notes: z.array(z.string()).describe('What will change, as sentences.'),
  other_jobs: z
    .array(z.string())
    .optional()
    .describe('The other jobs whose backups the retention also removes.'),
  fingerprint: z
    .string()
    .describe("Changes with the job's settings, and with those of other jobs for its backups."),
});

/** What an approval request shows of a preview. */
export const retentionSummarySchema = lazyObject(() => ({
  ...summaryFields(),
  guests: z.array(z.object(guestFields())),
}));
export type RetentionSummary = z.infer<typeof retentionSummarySchema>;

const prunedBackupSchema = lazyObject(() => ({
  volume: z.string(),
  created_at: z.number().describe('In epoch seconds.'),
  mark: z
    .string()
    .describe("Proxmox's mark without a new backup: `keep`, `remove`, `protected` or `renamed`."),
  removed_by_run: lenientNumber.describe(
    'Which of the next 30 runs removes it, from 1; `null` if none does.',
  ),
  removed_at: lenientNumber.describe('When that run is due, in epoch seconds.'),
}));
export type PrunedBackup = z.infer<typeof prunedBackupSchema>;

export const retentionPreviewSchema = lazyObject(() => ({
  ...summaryFields(),
  guests: z
    .array(z.object({ ...guestFields(), backups: z.array(prunedBackupSchema) }))
    .describe('The guests that have backups.'),
  kept_ages: z
    .array(z.number())
    .optional()
    .catch(undefined)
    .describe(
      'The approximate ages, in seconds, of up to 500 backups that a guest has in the long run. Empty without a limit. Since 0.9.0.',
    ),
  node: z.string().describe('An online node, for the step `set_retention`.'),
  estimated_bytes: lenientNumber.describe(
    'The space that the backups will need; `null` if that is unknown or unlimited.',
  ),
  space_notes: z.array(z.string()).describe('Those of the notes that explain the estimate.'),
  ranked_findings: rankedFindingsField(),
  needs_approval: z.boolean(),
  blocker: z
    .object({ code: z.string(), message: z.string() })
    .nullable()
    .describe('Why the change is refused.'),
}));
export type RetentionPreview = z.infer<typeof retentionPreviewSchema>;
