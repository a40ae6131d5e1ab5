import * as z from 'zod';
import { lenientNumber, lenientRows, lenientText } from '../lenient.ts';
import { alarmSeverities } from './alarmSeverity.ts';
import { silenceScheduleSchema } from './silenceSchedule.ts';

/**
 * Schemas of alarm acknowledgments, silences and "intentionally off" marks, which the server shares with all clients.
 */

/** An acknowledgment of one alarm. It stops notifications until the alarm ends or gets worse. */
export const sharedAcknowledgementSchema = z.object({
  /** The alarm's ID, which contains this server's record IDs. */
  alarm: z.string(),
  /** The actor of the API key. */
  by: z.string(),
  /** Epoch milliseconds. */
  atMs: z.number(),
  /** VMIDs of the guests that were affected at that time. */
  guests: z.array(z.number()),
  /** The alarm's severity at that time. `null` if the server did not know the alarm. */
  severity: z.enum(alarmSeverities).nullable().catch(null).default(null),
  comment: lenientText,
  /** `null` if it lasts as long as the alarm. */
  expiresAtMs: lenientNumber,
});
export type SharedAcknowledgement = z.infer<typeof sharedAcknowledgementSchema>;

/** A silence stops the notifications of all current and future alarms that match every criterion that is not `null`. */
export const silenceSchema = z.object({
  id: z.string(),
  node: lenientText,
  vmid: lenientNumber,
  storage: lenientText,
  /** An alarm kind. */
  kind: lenientText,
  /** The actor of the API key. */
  by: z.string(),
  atMs: z.number(),
  comment: lenientText,
  startsAtMs: z.number(),
  /** `null` if it lasts until it is removed. */
  expiresAtMs: lenientNumber,
  /**
   * Set if the silence repeats, until `untilMs` or until it is removed. `startsAtMs` and `expiresAtMs` are then those of
   * the current or next window, so a client needs no knowledge of schedules.
   */
  repeat: silenceScheduleSchema.extend({ untilMs: lenientNumber }).optional().catch(undefined),
});
export type Silence = z.infer<typeof silenceSchema>;

/** The name of a node or a storage. */
export const objectNameSchema = z.string().regex(/^[A-Za-z0-9][A-Za-z0-9._-]{0,99}$/);

export const intentionallyOffTypes = ['node', 'storage'] as const;

/** Marks a node or a storage as intentionally off, so that being off is not a failure. */
export const intentionallyOffMarkSchema = z.object({
  type: z.enum(intentionallyOffTypes),
  name: z.string(),
  /** The actor of the API key. `null` for a mark in the configuration file. */
  by: lenientText,
  atMs: lenientNumber,
  comment: lenientText,
  /** `null` if it lasts until it is removed. */
  expiresAtMs: lenientNumber,
});
export type IntentionallyOffMark = z.infer<typeof intentionallyOffMarkSchema>;

/** The acknowledgments, silences and marks of one cluster. */
export const suppressionsSchema = z.object({
  acknowledgements: lenientRows(sharedAcknowledgementSchema),
  silences: lenientRows(silenceSchema),
  intentionallyOff: lenientRows(intentionallyOffMarkSchema),
});
export type Suppressions = z.infer<typeof suppressionsSchema>;
