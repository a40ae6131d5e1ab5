import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientNumber, lenientRows, lenientText } from '../../schemas/lenient.ts';
import { alarmSeverities } from './alarmSeverity.ts';
import { silenceScheduleSchema } from './silenceSchedule.ts';

/**
 * Schemas of alarm acknowledgments, silences and "intentionally off" marks, which the server shares with all clients.
 */

/** An acknowledgment of one alarm. It stops notifications until the alarm ends or gets worse. */
export const sharedAcknowledgementSchema = lazyObject(() => ({
  alarm: z.string().describe("The alarm's ID, which contains this server's record IDs."),
  by: z.string().describe('The actor of the API key.'),
  atMs: z.number().describe('Epoch milliseconds.'),
  guests: z.array(z.number()).describe('VMIDs of the guests that were affected at that time.'),
  severity: z
    .enum(alarmSeverities)
    .nullable()
    .catch(null)
    .default(null)
    .describe("The alarm's severity at that time. `null` if the server did not know the alarm."),
  comment: lenientText,
  expiresAtMs: lenientNumber.describe('`null` if it lasts as long as the alarm.'),
}));
export type SharedAcknowledgement = z.infer<typeof sharedAcknowledgementSchema>;

/** A silence stops the notifications of all current and future alarms that match every criterion that is not `null`. */
export const silenceSchema = lazyObject(() => ({
  id: z.string().describe('The ID of the silence.'),
  node: lenientText,
  vmid: lenientNumber,
  storage: lenientText.describe('The silenced storage, if any.'),
  backupServer: z
    .string()
    .optional()
    .catch(undefined)
    .describe('The silenced backup server. Such a silence belongs to no cluster.'),
  kind: lenientText.describe('An alarm kind.'),
  by: z.string().describe('The actor of the API key.'),
  atMs: z.number().describe('When it was created, in epoch milliseconds.'),
  comment: lenientText,
  startsAtMs: z.number().describe('When it starts, in epoch milliseconds.'),
  expiresAtMs: lenientNumber.describe('`null` if it lasts until it is removed.'),
  repeat: silenceScheduleSchema
    .extend({ untilMs: lenientNumber.describe('When it stops repeating, in epoch milliseconds.') })
    .optional()
    .catch(undefined)
    .describe(
      'Set if the silence repeats, until `untilMs` or until it is removed. `startsAtMs` and `expiresAtMs` ' +
        'are then those of the current or next window, so a client needs no knowledge of schedules.',
    ),
}));
export type Silence = z.infer<typeof silenceSchema>;

/** The name of a node or a storage. */
export const objectNameSchema = z.string().regex(/^[A-Za-z0-9][A-Za-z0-9._-]{0,99}$/);

export const intentionallyOffTypes = ['node', 'storage', 'mount', 'warning', 'advisory'] as const;

/**
 * Marks a node or a storage as intentionally off, so that being off is not a failure. The type `mount` marks a guest's
 * file system that may be full, `warning` a harmless warning of backups, and `advisory` a lasting advisory as intended.
 */
export const intentionallyOffMarkSchema = lazyObject(() => ({
  type: z.enum(intentionallyOffTypes).describe('The type of the marked object.'),
  name: z
    .string()
    .describe(
      'Its name. That of a `mount` is the VMID, a colon and the mount point. That of a `warning` is its text. That of an `advisory` is its kind, with a colon and the VMID if it concerns guests.',
    ),
  by: lenientText.describe('The actor of the API key. `null` for a mark in the configuration file.'),
  atMs: lenientNumber.describe('When it was marked, in epoch milliseconds.'),
  comment: lenientText,
  expiresAtMs: lenientNumber.describe('`null` if it lasts until it is removed.'),
}));
export type IntentionallyOffMark = z.infer<typeof intentionallyOffMarkSchema>;

/** Silences one advisory until it gains a subject that is not listed here. */
const dismissalSchema = lazyObject(() => ({
  id: z.string().describe('The ID of the item in `/fleet/attention`.'),
  subjects: z.array(z.string()).describe('What made up the problem at that time.'),
  by: z.string().describe('The actor of the API key.'),
  untilMs: z.number().describe('When it expires, in epoch milliseconds.'),
}));
export type Dismissal = z.infer<typeof dismissalSchema>;

/** The acknowledgments, silences and marks of one cluster. */
export const suppressionsSchema = lazyObject(() => ({
  acknowledgements: lenientRows(sharedAcknowledgementSchema).describe('The acknowledged alarms.'),
  silences: lenientRows(silenceSchema).describe('The active and scheduled silences.'),
  intentionallyOff: lenientRows(intentionallyOffMarkSchema).describe(
    'The nodes and storages that are marked as intentionally off, the ignored mount points and backup warnings, and the intended advisories.',
  ),
  dismissals: lenientRows(dismissalSchema)
    .optional()
    .describe('The dismissed advisories. Absent if there are none.'),
}));
export type Suppressions = z.infer<typeof suppressionsSchema>;
