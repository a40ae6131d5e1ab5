import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';

/** The weekly schedule of a repeating silence. */

export const weekdays = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'] as const;
export type Weekday = (typeof weekdays)[number];

export const silenceScheduleSchema = lazyObject(() => ({
  days: z.array(z.enum(weekdays)).min(1).max(weekdays.length).describe('The days on which a window starts.'),
  from: z
    .string()
    .regex(/^([01]\d|2[0-3]):[0-5]\d$/)
    .describe('The local time as `HH:MM`.'),
  to: z
    .string()
    .regex(/^(([01]\d|2[0-3]):[0-5]\d|24:00)$/)
    .describe('The window ends on the next day unless this is later than `from`.'),
  timeZone: z.string().min(1).max(64).describe('An IANA name, such as `Europe/Vienna`.'),
}));
export type SilenceSchedule = z.infer<typeof silenceScheduleSchema>;
