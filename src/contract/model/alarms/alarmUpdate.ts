import * as z from 'zod';
import { safeLinePattern } from '../../../base/shellLine.ts';
import { pageActionSchema } from '../../pages/pageElements.ts';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientNumber, lenientRows, lenientText } from '../../schemas/lenient.ts';
import { silenceSchema } from './acknowledgement.ts';
import { evidenceField } from './alarmEvidence.ts';
import { explainedByField, fleetAlarmSchema } from './fleetAlarm.ts';

/** Alarms in the fleet stream, with the fields that the extension needs to display them. */

const messageSchema = z.object({
  code: z.string(),
  params: z.record(z.string(), z.union([z.string(), z.number()])).catch({}),
  text: z.string(),
});

/** What a client needs to silence an advisory, and to narrow its fixes to one guest or node. */
const advisoryDetailsSchema = lazyObject(() => ({
  /** Identifies it within its cluster. Dismissals store it. */
  id: z.string(),
  /** A short addition to its headline. */
  detail: lenientText,
  nodes: lenientRows(z.string()),
  storage: lenientText,
  /** A search that finds its guests. */
  query: lenientText,
  /** The command for `root` that fixes it, on its guest's node. */
  command: z.string().regex(safeLinePattern).optional().catch(undefined),
  /** The guests whose backups omit only directories of their node, which no setting can include. */
  hostPathVmids: z.array(z.number()).optional().catch(undefined),
  /** Orders the advisories of one kind, lowest first. */
  rank: z.number().catch(0),
}));
export type AdvisoryDetails = z.infer<typeof advisoryDetailsSchema>;

/** The parts of an alarm's headline, and its buttons. IDs are record IDs. */
const alarmDisplaySchema = lazyObject(() => ({
  tone: z.enum(['fail', 'unknown', 'warn']).catch('warn'),
  /** Codicon ID. */
  icon: z
    .string()
    .regex(/^[a-z~-]+$/)
    .catch('warning'),
  recordId: z.string(),
  /** `null` if the alarm is about the cluster itself. */
  subject: lenientText,
  condition: messageSchema,
  /** The text of the condition before and after the point where the elapsed time is inserted. */
  timedCondition: z.object({ before: z.string(), after: z.string() }).nullable().catch(null),
  impact: messageSchema.nullable().catch(null),
  /** False if `sinceMs` is only when the aggregator first saw the alarm. The headline then shows no duration. */
  hasStartTime: z.boolean().catch(true),
  /** Whether the condition may have started before `sinceMs`. The headline then shows a minimum ("for at least 3m"). */
  mayHaveStartedEarlier: z.boolean().catch(false),
  headlineIncludesGuest: z.boolean().catch(false),
  textIncludesAllGuests: z.boolean().catch(false),
  isRecoveryFinished: z.boolean().catch(false),
  actions: lenientRows(
    z.object({
      label: z.string(),
      action: pageActionSchema,
      isPremature: z.boolean().optional().catch(undefined),
    }),
  ),
  advisory: advisoryDetailsSchema.optional().catch(undefined),
}));
export type AlarmDisplay = z.infer<typeof alarmDisplaySchema>;

export const streamedAlarmSchema = fleetAlarmSchema.extend({
  /** `null` if the alarm has no structured headline. The client then shows `summary`. */
  display: alarmDisplaySchema.nullable().catch(null).default(null),
  evidence: evidenceField(),
  explainedBy: explainedByField(),
});
export type StreamedAlarm = z.infer<typeof streamedAlarmSchema>;

/** Stream event `alarms`: replaces all alarms of one cluster. */
export const alarmUpdateSchema = lazyObject(() => ({
  /** The key of the cluster, or `null` for the alarms about the aggregator itself. */
  cluster: z.string().nullable(),
  /** The UTC offset that was used to format times in the alarm texts. */
  utcOffsetMinutes: lenientNumber,
  /** One invalid row invalidates the update, because a shorter list would hide an alarm. */
  alarms: z.array(streamedAlarmSchema),
  /** The cluster's advisories. They are separate, so that older clients do not gain them. Absent before 0.8.0. */
  advisories: z.array(streamedAlarmSchema).optional(),
  /** The silences of backup servers, if there are any. Those of a cluster are in its record. */
  silences: lenientRows(silenceSchema).optional(),
}));
export type AlarmUpdate = z.infer<typeof alarmUpdateSchema>;
