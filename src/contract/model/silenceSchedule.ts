import * as z from 'zod';

/** The weekly schedule of a repeating silence. */

export const weekdays = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'] as const;
export type Weekday = (typeof weekdays)[number];

export const silenceScheduleSchema = z.object({
  /** The days on which a window starts. */
  days: z.array(z.enum(weekdays)).min(1).max(weekdays.length),
  /** The local time as `HH:MM`. */
  from: z.string().regex(/^([01]\d|2[0-3]):[0-5]\d$/),
  /** The window ends on the next day unless this is later than `from`. */
  to: z.string().regex(/^(([01]\d|2[0-3]):[0-5]\d|24:00)$/),
  /** An IANA name, such as `Europe/Vienna`. */
  timeZone: z.string().min(1).max(64),
});
export type SilenceSchedule = z.infer<typeof silenceScheduleSchema>;
