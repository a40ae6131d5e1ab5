import * as z from 'zod';
import { noParams, route, segment } from '../http/routeDefinition.ts';
import { evidenceField } from '../model/alarms/alarmEvidence.ts';
import { alarmSeverities } from '../model/alarms/alarmSeverity.ts';
import { explainedByField, fleetAlarmSchema } from '../model/alarms/fleetAlarm.ts';
import { lenientNumber, lenientRows, lenientText, openEnum } from '../schemas/lenient.ts';
import { attentionSchema } from './attentionRoutes.ts';

/** Route definitions for the current alarms and the alarm history. */

const epochMs = z.coerce.number().int().min(0);

const alarmFilters = {
  cluster: segment.optional().describe('Only the alarms of the cluster with this key.'),
  severity: z.enum(alarmSeverities).optional().describe('Only the alarms with exactly this severity.'),
  minSeverity: z.enum(alarmSeverities).optional().describe('Only the alarms with at least this severity.'),
  advisories: z
    .enum(['true', 'false'])
    .optional()
    .describe(
      'Whether to include the informational advisories, such as a pending reboot, and those that another alarm implies. Default: `false`.',
    ),
};

const occurrenceSchema = fleetAlarmSchema.omit({ acknowledgement: true }).extend({
  endedMs: lenientNumber.describe('When it ended, in epoch milliseconds.'),
  evidence: evidenceField(),
});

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
    reply: z.object({
      alarms: lenientRows(
        fleetAlarmSchema.extend({ evidence: evidenceField(), explainedBy: explainedByField() }),
      ).describe('The alarms, most severe first.'),
      notChecked: attentionSchema.shape.notChecked
        .optional()
        .describe('With `advisories`: what their checks could not read.'),
      isLoading: z
        .boolean()
        .optional()
        .catch(undefined)
        .describe('With `advisories`: whether their evidence is still being read. Repeat the request.'),
    }),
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
      id: z
        .string()
        .min(1)
        .max(1_000)
        .optional()
        .describe('Only the occurrences of this alarm, at any severity.'),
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
      persistence: openEnum(['store', 'memory']).describe(
        '`memory`: there is no store, so the history is lost on restart.',
      ),
      retentionDays: lenientNumber.describe('How long ended alarms are kept.'),
      alarms: lenientRows(occurrenceSchema).describe(
        'Each alarm as it was at its worst. `endedMs` is `null` until its end has been confirmed.',
      ),
      next: lenientText.describe('Pass as `before` for older alarms; `null` at the end.'),
    }),
  }),
  alarmEvidence: route({
    method: 'GET',
    path: '/fleet/alarms/evidence',
    isPublic: false,
    isCostly: true,
    scope: 'filtered',
    summary:
      'Returns one occurrence of an alarm with its evidence, and waits up to 10s for evidence that is being read',
    params: noParams,
    query: z.strictObject({
      id: z.string().min(1).max(1_000).describe('The ID of the alarm, at any severity.'),
      at: epochMs
        .optional()
        .describe('Selects the last occurrence that had started by this time. Default: the latest.'),
    }),
    reply: z.object({
      alarm: occurrenceSchema.nullable().describe('`null` if no current or recorded alarm matches.'),
    }),
  }),
} as const;
