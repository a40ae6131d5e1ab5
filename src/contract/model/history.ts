import * as z from 'zod';
import { auditResults } from '../intent/audit.ts';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientRows, lenientText, openEnum } from '../schemas/lenient.ts';
import {
  fleetEventKinds,
  fleetEventSchema,
  fleetEventsQuerySchema,
  fleetEventsSchema,
} from './fleetEvent.ts';

/** The history: timeline events, changed guest settings and the audit journal in one list. */

/**
 * The kinds of timeline event, and:
 * - `config`: settings of a guest were changed in Proxmox
 * - `action`: an entry of the audit journal. Its `detail` is the action, and its `cluster` is empty if it has none.
 */
export const historyKinds = [...fleetEventKinds, 'config', 'action'] as const;
export type HistoryKind = (typeof historyKinds)[number];

/** Starts the `subject` of a `config` entry about pending changes that have taken effect. */
export const activationPrefix = 'activated:';

/** A changed setting, without secrets. */
export const settingChangeSchema = lazyObject(() => ({
  key: z.string().describe('The configuration key.'),
  before: z
    .string()
    .nullable()
    .optional()
    .describe('The old value. It is `null` if the setting was unset, and absent if it is unknown.'),
  after: lenientText.describe('The new value; `null` if the setting was removed.'),
  isPending: z
    .boolean()
    .optional()
    .describe('Set if Proxmox saved the change for the next start of the guest.'),
  isReverted: z
    .boolean()
    .optional()
    .describe('Set if `before` was a pending value that was discarded. `after` was in effect throughout.'),
}));
export type SettingChange = z.infer<typeof settingChangeSchema>;

/** Replaces a value that the history does not keep. */
export const hiddenValue = '[redacted]';

/** Whether a setting holds arbitrary text, in which secrets cannot be recognized reliably. */
export function isFreeTextKey(key: string): boolean {
  return key === 'description' || key === 'args' || key === 'comment';
}

/** Hides the values of a change to notes or `args`. */
export function withoutFreeText(change: SettingChange): SettingChange {
  if (!isFreeTextKey(change.key)) return change;
  const { before, after } = change;
  return { ...change, ...(before && { before: hiddenValue }), after: after && hiddenValue };
}

/** One entry of the history. The optional fields are absent where they do not apply. */
export const historyEntrySchema = fleetEventSchema.extend({
  kind: openEnum(historyKinds),
  user: lenientText.describe('The Proxmox user or token; `null` if none was recorded.'),
  actor: z.string().optional().describe('The person or key that acted through the aggregator.'),
  settings: lenientRows(settingChangeSchema).optional(),
  result: openEnum([...auditResults, 'requested', 'pending'])
    .optional()
    .describe(
      'The result of a change. `requested`: Proxmox logged it, but its effect was not observed. `pending`: some of it was saved for the next start.',
    ),
  message: z.string().optional().describe('The result of an action, as a sentence.'),
  targetNode: z
    .string()
    .optional()
    .describe('The target of a finished live migration. Its source is `node`.'),
  runUuid: z.string().optional().describe('The run to which an action belongs.'),
});
export type HistoryEntry = z.infer<typeof historyEntrySchema>;

function commaSeparated<Item extends z.ZodType<unknown, string>>(item: Item, maxItems: number) {
  return z
    .string()
    .max(maxItems * 10)
    .transform((text) => text.split(',').filter((part) => part !== ''))
    .pipe(z.array(item).max(maxItems));
}

/** The maximum number of guests in one query. */
export const maxHistoryGuests = 200;

const { cluster, node, since, until, limit, before } = fleetEventsQuerySchema.shape;
const filters = {
  cluster,
  node,
  vmid: commaSeparated(
    z
      .string()
      .regex(/^[1-9]\d{0,8}$/)
      .transform(Number),
    maxHistoryGuests,
  )
    .optional()
    .describe('One VMID, or several that are separated by commas.'),
  kind: commaSeparated(z.enum(historyKinds), 20).optional().describe('Comma-separated kinds. Default: all.'),
  person: z
    .string()
    .min(1)
    .max(200)
    .optional()
    .describe('A user or key of the aggregator, or a Proxmox user or token.'),
  failed: z
    .enum(['true', 'false'])
    .optional()
    .describe(
      "Lists only tasks and actions that failed or had warnings. Also reads the nodes' own task lists.",
    ),
  since,
  until,
};

/** Query of `GET /fleet/history`. */
export const historyQuerySchema = z.strictObject({ ...filters, limit, before });
export type HistoryQuery = z.output<typeof historyQuerySchema>;

export const historyExportQuerySchema = z.strictObject({ ...filters, format: z.enum(['json', 'csv']) });

/** Body of `GET /fleet/history`, newest first. A page can be short or empty although `next` is set. */
export const historySchema = fleetEventsSchema.extend({
  events: lenientRows(historyEntrySchema),
  gaps: lenientRows(
    z.object({
      cluster: z.string(),
      reason: openEnum(['tasks', 'users', 'period']),
      message: z.string(),
      isBeforeRecords: z
        .boolean()
        .optional()
        .describe('Whether the period is the time before the first record.'),
    }),
  )
    .optional()
    .describe(
      'What the list may lack: tasks and recent changes, the users who changed settings, or a period without records.',
    ),
});
export type History = z.infer<typeof historySchema>;
export type HistoryGap = NonNullable<History['gaps']>[number];

/** Whether an entry names this person. A Proxmox user also matches the user's tokens. */
export function isByPerson({ actor, user }: HistoryEntry, person: string): boolean {
  return [actor, user, user?.split('!')[0]].some((name) => name?.toLowerCase() === person.toLowerCase());
}

/** Whether an entry is a task or action that failed, had warnings, or has an unknown outcome. */
export function hasFailed({ kind, to, endMs, result }: HistoryEntry): boolean {
  if (kind === 'task') return endMs !== null && to !== 'OK';
  return result === 'failed' || result === 'outcome_unknown';
}
