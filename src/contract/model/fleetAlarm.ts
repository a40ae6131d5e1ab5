import * as z from 'zod';
import { lenientNumber, lenientRows, lenientText } from '../lenient.ts';
import { alarmSeverities } from './alarmSeverity.ts';

/** An alarm as the aggregator reports it. */

/** The acknowledgment or silence that suppresses an alarm's notifications. It never affects the severity. */
export const alarmAcknowledgementSchema = z.object({
  /** The actor of the API key. */
  by: z.string(),
  atMs: z.number(),
  comment: lenientText,
  /** `null` if it lasts as long as the alarm. */
  expiresAtMs: lenientNumber,
  /** Set if a silence covers the alarm. */
  silenceId: z.string().optional().catch(undefined),
});
export type AlarmAcknowledgement = z.infer<typeof alarmAcknowledgementSchema>;

/** A current condition that needs attention. */
export const fleetAlarmSchema = z.object({
  /** Stable for as long as the alarm lasts, and the same on all aggregators. */
  id: z.string(),
  kind: z.string(),
  severity: z.enum(alarmSeverities).catch('warning'),
  /** The key of the cluster, or `null` for an alarm about the aggregator itself. */
  cluster: lenientText,
  /** The name of the affected node, guest, storage, cluster or channel. */
  subject: z.string(),
  /** One line that contains no elapsed time. */
  summary: z.string(),
  /** The consequences, including what HA will do. */
  explanation: z.string().catch(''),
  nextStep: z.string().catch(''),
  guests: lenientRows(
    z.object({
      vmid: z.number(),
      name: z.string(),
      /** Set in an alarm about guests that are down if this one only may be. */
      isStatusUnknown: z.boolean().optional().catch(undefined),
    }),
  ),
  /** When the condition started or was first observed, in epoch milliseconds. */
  sinceMs: z.number(),
  /** The acknowledgment or silence that covers the alarm. */
  acknowledgement: alarmAcknowledgementSchema.nullable().catch(null).default(null),
});
export type FleetAlarm = z.infer<typeof fleetAlarmSchema>;
