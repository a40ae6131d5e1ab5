import * as z from 'zod';
import { lenientRows } from './lenient.ts';
import { alarmSeverities, fleetAlarmSchema } from './model/fleetAlarm.ts';
import { noParams, route, segment } from './routes.ts';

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
    keyless: false,
    scope: 'filtered',
    summary: 'Lists the current alarms, most severe first',
    params: noParams,
    query: z.strictObject(alarmFilters),
    reply: z.object({ alarms: lenientRows(fleetAlarmSchema) }),
  }),
} as const;
