import * as z from 'zod';
import { lazyObject } from '../../lazyObject.ts';
import { lenientNumber, lenientRows, lenientText } from '../../lenient.ts';
import { pageActionSchema } from '../../pageElements.ts';
import { silenceSchema } from './acknowledgement.ts';
import { fleetAlarmSchema } from './fleetAlarm.ts';

/** Alarms in the fleet stream, with the fields that the extension needs to display them. */

const messageSchema = z.object({
  code: z.string(),
  params: z.record(z.string(), z.union([z.string(), z.number()])).catch({}),
  text: z.string(),
});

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
  actions: lenientRows(z.object({ label: z.string(), action: pageActionSchema })),
}));
export type AlarmDisplay = z.infer<typeof alarmDisplaySchema>;

export const streamedAlarmSchema = fleetAlarmSchema.extend({
  /** `null` if the alarm has no structured headline. The client then shows `summary`. */
  display: alarmDisplaySchema.nullable().catch(null).default(null),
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
  /** The silences of backup servers, if there are any. Those of a cluster are in its record. */
  silences: lenientRows(silenceSchema).optional(),
}));
export type AlarmUpdate = z.infer<typeof alarmUpdateSchema>;
