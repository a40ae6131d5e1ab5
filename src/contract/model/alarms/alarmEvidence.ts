import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientNumber, lenientRows, lenientText, openEnum } from '../../schemas/lenient.ts';

/** What was logged, what else failed, and what changed around the start of an alarm. Times are epoch milliseconds. */

const logExcerptSchema = lazyObject(() => ({
  period: openEnum(['event', 'previousBoot']).describe(
    '`event`: the time of the failure. `previousBoot`: the last minutes before the node booted.',
  ),
  untilMs: z.number().describe("The end of that period, on the node's clock."),
  lines: lenientRows(
    z.object({
      atMs: z.number().describe('When it was logged.'),
      text: z
        .string()
        .describe('The program and its message. Command lines and recognizable secrets are redacted.'),
      count: z.number().catch(1).describe('How many lines differed from it only in their numbers.'),
      isProof: z.boolean().optional().catch(undefined).describe('Set if it proves the cause.'),
    }),
  ).describe('A few lines about the subject, and the unusual ones beside them, oldest first.'),
  note: z
    .object({
      code: openEnum([
        'nothing',
        'flooded',
        'noPreviousBoot',
        'endsAbruptly',
        'endsWithKernelReport',
        'endsWithShutdown',
      ]).describe('The kind of note.'),
      text: z.string().describe('The note as a sentence.'),
    })
    .nullable()
    .catch(null)
    .describe('What the lines do not show, such as that the log just ends.'),
}));
export type LogExcerpt = z.infer<typeof logExcerptSchema>;

const relatedFailureSchema = lazyObject(() => ({
  title: z.string().describe('The task or the storage.'),
  upid: lenientText.describe("The task's ID; `null` for a storage's own error."),
  atMs: z.number().describe('When the task ended, or the storage was queried.'),
  error: z.string().describe("Proxmox's own message."),
  lines: lenientRows(z.string()).describe("The decisive part of the task's log."),
}));
export type RelatedFailure = z.infer<typeof relatedFailureSchema>;

const recentChangeSchema = lazyObject(() => ({
  type: openEnum(['setting', 'node', 'kernel', 'package']).describe('What has changed.'),
  name: z.string().describe('The key of the setting, or the name of the package.'),
  before: z.string().nullable().optional().describe('`null` if it was unset, and absent if it is unknown.'),
  after: lenientText.describe('`null` if it was removed.'),
  atMs: z.number().describe('When it was changed, or first observed.'),
  afterMs: lenientNumber.describe('If the time is not exact: when the former value was last observed.'),
  user: lenientText.describe('Who made the change; `null` if that was not recorded.'),
}));
export type RecentChange = z.infer<typeof recentChangeSchema>;

const settingSchema = lazyObject(() => ({
  key: z.string().describe('The key in Proxmox.'),
  value: z.string().describe('Its redacted value.'),
}));

const subjectEvidenceSchema = lazyObject(() => ({
  label: z.string().describe('The guest, node or storage, such as `VM 101 (web-1)`.'),
  vmid: lenientNumber.describe('`null` for a node or a storage.'),
  node: z.string().describe('The node whose journal was read.'),
  atMs: z.number().describe("When the failure happened or was detected, on the node's clock."),
  cause: z
    .object({
      code: openEnum(['outOfMemory', 'watchdog']).describe('The kind of cause.'),
      text: z.string().describe('The cause as a sentence.'),
      hasLostQuorum: z
        .boolean()
        .optional()
        .catch(undefined)
        .describe('Set if the watchdog expired while the node had no quorum.'),
    })
    .nullable()
    .catch(null)
    .describe('Set only if one of the quoted lines proves it.'),
  logs: lenientRows(logExcerptSchema).describe("What the node's journal has."),
  failures: lenientRows(relatedFailureSchema).describe('What else has failed.'),
  namedSettings: lenientRows(settingSchema).describe("The guest's settings that its failed start names."),
  bindMounts: z
    .array(settingSchema)
    .optional()
    .catch(undefined)
    .describe("A container's bind mounts, if its start has failed in the hook that mounts them."),
  changes: lenientRows(recentChangeSchema).describe('What changed before the failure, newest first.'),
  omittedChanges: z.number().catch(0).describe('The number of further changes.'),
  isStartUnchanged: z
    .boolean()
    .catch(false)
    .describe("Whether the guest's last start has failed, and none of its settings has changed since."),
  hasJustFailed: z
    .boolean()
    .catch(false)
    .describe(
      'Whether that start was about ten minutes ago or less. Its cause may since have been fixed on the node.',
    ),
}));
export type SubjectEvidence = z.infer<typeof subjectEvidenceSchema>;

export const alarmEvidenceSchema = lazyObject(() => ({
  readAtMs: z.number().describe('When the evidence was read.'),
  subjects: lenientRows(subjectEvidenceSchema).describe('The examined subjects, the latest failure first.'),
  omittedSubjects: z
    .number()
    .catch(0)
    .describe('The number of further guests or nodes that were not examined.'),
  gaps: lenientRows(
    z.object({
      code: openEnum(['privilege', 'nodeOffline', 'failed']).describe('Why it could not be read.'),
      text: z.string().describe('The gap as a sentence.'),
    }),
  ).describe('What could not be read, and what to do about it.'),
}));
export type AlarmEvidence = z.infer<typeof alarmEvidenceSchema>;
export type EvidenceGap = AlarmEvidence['gaps'][number];

/** The field that has the evidence of an alarm. */
export const evidenceField = () =>
  alarmEvidenceSchema
    .optional()
    .catch(undefined)
    .describe(
      'What was logged, what else failed, and what changed. Omitted until it is read, and for kinds without any.',
    );
