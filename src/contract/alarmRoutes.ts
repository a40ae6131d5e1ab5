import * as z from 'zod';
import { lenientNumber, lenientRows, lenientText, openEnum } from './lenient.ts';
import { alarmSeverities } from './model/alarmSeverity.ts';
import { fleetAlarmSchema } from './model/fleetAlarm.ts';
import { noParams, route, segment } from './routes.ts';

/** Route definitions for the current alarms and the alarm history. */

const epochMs = z.coerce.number().int().min(0);

const alarmFilters = {
  cluster: segment.optional().describe('Only the alarms of the cluster with this key.'),
  severity: z.enum(alarmSeverities).optional().describe('Only the alarms with exactly this severity.'),
  minSeverity: z.enum(alarmSeverities).optional().describe('Only the alarms with at least this severity.'),
};

/** Routes for reading the alarms that the aggregator evaluates. */
export const alarmRoutes = {
  alarms: route({
    method: 'GET',
    path: '/fleet/alarms',
    isPublic: false,
    scope: 'filtered',
    summary: 'Lists the current alarms, most severe first',
    params: noParams,
    query: z.strictObject(alarmFilters),
    reply: z.object({ alarms: lenientRows(fleetAlarmSchema) }),
  }),
  alarmHistory: route({
    method: 'GET',
    path: '/fleet/alarms/history',
    isPublic: false,
    scope: 'filtered',
    summary: 'Lists past and current alarms with their start and end, most recently raised first',
    params: noParams,
    query: z.strictObject({
      ...alarmFilters,
      since: epochMs.optional().describe('Only the alarms that had not ended by this time.'),
      until: epochMs.optional().describe('Only the alarms that had started by this time.'),
      limit: z.coerce.number().int().min(1).max(1_000).optional(),
      before: z
        .string()
        .regex(/^\d{1,15}$/)
        .optional()
        .describe('The `next` value of the previous page.'),
    }),
    reply: z.object({
      /** `memory`: there is no store, so the history is lost on restart. */
      persistence: openEnum(['store', 'memory']),
      retentionDays: lenientNumber,
      /** Each alarm as it was at its worst. `endedMs` is `null` until its end has been confirmed. */
      alarms: lenientRows(
        fleetAlarmSchema.omit({ acknowledgement: true }).extend({ endedMs: lenientNumber }),
      ),
      /** Pass as `before` for older alarms; `null` at the end. */
      next: lenientText,
    }),
  }),
} as const;
