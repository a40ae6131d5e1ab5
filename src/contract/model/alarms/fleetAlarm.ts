import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientNumber, lenientRows, lenientText } from '../../schemas/lenient.ts';
import { alarmSeverities } from './alarmSeverity.ts';
import { remediesField } from './remedy.ts';

/** An alarm as the aggregator reports it. */

/** The acknowledgment or silence that suppresses an alarm's notifications. It never affects the severity. */
export const alarmAcknowledgementSchema = lazyObject(() => ({
  by: z.string().describe('The actor of the API key.'),
  atMs: z.number().describe('When it was made, in epoch milliseconds.'),
  comment: lenientText,
  expiresAtMs: lenientNumber.describe('`null` if it lasts as long as the alarm.'),
  silenceId: z.string().optional().catch(undefined).describe('Set if a silence covers the alarm.'),
}));
export type AlarmAcknowledgement = z.infer<typeof alarmAcknowledgementSchema>;

/** The field that names an alarm's cause. Routes and the stream have it, and notifications do not. */
export const explainedByField = () =>
  z
    .string()
    .optional()
    .catch(undefined)
    .describe(
      'The ID of the alarm about a storage or a guest that it depends on. Fix that one first. Since 0.9.0.',
    );

/** A current condition that needs attention. */
export const fleetAlarmSchema = lazyObject(() => ({
  id: z.string().describe('Stable for as long as the alarm lasts, and the same on all aggregators.'),
  kind: z.string().describe('A stable code for the condition, such as `nodeLost`.'),
  severity: z
    .enum(alarmSeverities)
    .catch('warning')
    .describe('How urgent it is. An acknowledgment does not change it.'),
  cluster: lenientText.describe(
    'The key of the cluster, or `null` for an alarm about the aggregator itself or a backup server.',
  ),
  subject: z.string().describe('The name of the affected node, guest, storage, cluster or channel.'),
  summary: z.string().describe('One line that contains no elapsed time.'),
  explanation: z.string().catch('').describe('The consequences, including what HA will do.'),
  nextStep: z.string().catch('').describe('What to do about it.'),
  remedies: remediesField(),
  guests: lenientRows(
    z.object({
      vmid: z.number(),
      name: z.string(),
      label: z.string().optional().catch(undefined).describe('For display, such as `VM 101 (web-1)`.'),
      isDown: z
        .boolean()
        .optional()
        .catch(undefined)
        .describe('Set in an alarm about guests at risk if this one is known to be down.'),
      isStatusUnknown: z
        .boolean()
        .optional()
        .catch(undefined)
        .describe('Set in an alarm about guests that are down if this one only may be.'),
    }),
  ).describe('The affected guests.'),
  explains: z
    .array(z.string())
    .optional()
    .catch(undefined)
    .describe(
      'The IDs of the alarms that it can cause. A channel that gets this alarm does not also get those.',
    ),
  advisory: z
    .object({
      subjects: z.array(z.string()).describe('What makes up the problem. A new entry makes it worse.'),
      isImplied: z
        .boolean()
        .optional()
        .catch(undefined)
        .describe('Set while another alarm implies it, as an offline node does a lost failure tolerance.'),
    })
    .optional()
    .catch(undefined)
    .describe(
      'Set for an advisory, which warns of a coming problem. It has become worse when it gains a subject.',
    ),
  sinceMs: z.number().describe('When the condition started or was first observed, in epoch milliseconds.'),
  acknowledgement: alarmAcknowledgementSchema
    .nullable()
    .catch(null)
    .default(null)
    .describe('The acknowledgment or silence that covers the alarm.'),
}));
export type FleetAlarm = z.infer<typeof fleetAlarmSchema>;

/** Whether routes, metrics, exit codes and channels omit an alarm unless advisories are asked for. */
export function isOnRequest({ advisory, severity }: Pick<FleetAlarm, 'advisory' | 'severity'>): boolean {
  return advisory !== undefined && (severity === 'info' || advisory.isImplied === true);
}
