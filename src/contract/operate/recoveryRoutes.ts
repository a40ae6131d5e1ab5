import * as z from 'zod';
import { silencePermissions } from '../alarms/acknowledgementRoutes.ts';
import { noParams, noQuery, route, segment } from '../http/routeDefinition.ts';
import { runSchema } from '../intent/run.ts';
import { lenientRows } from '../schemas/lenient.ts';
import { plainLine } from '../schemas/plainLine.ts';
import {
  originalsSchema,
  recoveryChoicesSchema,
  recoveryPlanSchema,
  recoverySchema,
  rootStepSchema,
} from './recovery.ts';

const runUuid = z.string().min(1).max(255).pipe(plainLine).describe('Repeating it returns the same run.');

const planRequestSchema = z.strictObject({
  choices: recoveryChoicesSchema,
  drill: z.boolean().optional().describe('Restores disconnected copies, and stops them again.'),
});
export type RecoveryPlanRequest = z.output<typeof planRequestSchema>;

const startRequestSchema = planRequestSchema.extend({
  run_uuid: runUuid,
  choices_hash: z
    .string()
    .regex(/^[\da-f]{64}$/)
    .optional()
    .describe('That of the plan, so that a repeated request can be matched with this run.'),
  confirmation: z.string().max(255).optional().describe("The plan's phrase, as a person typed it."),
});
export type RecoveryRequest = z.output<typeof startRequestSchema>;

const common = { isPublic: false, scope: 'filtered', params: noParams, query: noQuery } as const;
const inCluster = { ...common, scope: 'cluster', params: z.strictObject({ cluster: segment }) } as const;
const maxBodyBytes = 1024 * 1024;

/** Routes that recover the guests of a lost host, node or cluster. */
export const recoveryRoutes = {
  plan: route({
    ...common,
    method: 'POST',
    path: '/operate/recovery-plan',
    isCostly: true,
    oneOf: ['operate_guests'],
    permissionRule: 'Requires `view` on the source and `operate_guests` on the target.',
    summary: 'Plans the recovery of lost guests from their backups, without changing anything',
    body: planRequestSchema,
    maxBodyBytes,
    reply: recoveryPlanSchema,
  }),
  start: route({
    ...common,
    method: 'POST',
    path: '/operate/recoveries',
    permission: 'operate_guests',
    summary:
      'Plans a recovery or a drill again, and starts what is left of it. Needs the permission on both clusters',
    body: startRequestSchema,
    maxBodyBytes,
    reply: recoverySchema,
  }),
  list: route({
    ...common,
    method: 'GET',
    path: '/operate/recoveries',
    summary: 'Lists the last 20 recoveries and drills, newest first',
    query: z.strictObject({ source: segment.optional() }),
    reply: z.object({ recoveries: lenientRows(recoverySchema).describe('Newest first.') }),
  }),
  progress: route({
    ...common,
    method: 'GET',
    path: '/operate/recoveries/{run_uuid}',
    summary: 'Returns the progress or the report of a recovery or a drill',
    params: z.strictObject({ run_uuid: segment }),
    reply: recoverySchema,
  }),
  dismissLost: route({
    ...inCluster,
    method: 'POST',
    path: '/fleet/clusters/{cluster}/lost-guests/dismissals',
    oneOf: silencePermissions,
    summary: 'Marks lost guests as not needed, which ends their alarm. Deletes nothing',
    body: z.strictObject({
      vmids: z.array(z.number().int()).min(1).max(2_000).optional().describe('Default: all of them.'),
    }),
    reply: z.object({ vmids: lenientRows(z.number()).describe('The guests that were marked.') }),
  }),
  storageCommands: route({
    ...inCluster,
    method: 'GET',
    path: '/operate/clusters/{cluster}/storage-commands',
    permission: 'operate_guests',
    summary: 'Returns the commands that add the last known storages to a reinstalled host',
    reply: rootStepSchema,
  }),
  originals: route({
    ...inCluster,
    method: 'GET',
    path: '/operate/clusters/{cluster}/originals',
    isCostly: true,
    summary: 'Lists the guests that must stay off because they were recovered elsewhere',
    reply: originalsSchema,
  }),
  retire: route({
    ...inCluster,
    method: 'POST',
    path: '/operate/clusters/{cluster}/originals/retire',
    permission: 'operate_guests',
    summary: 'Stops those guests, and turns off their Start at boot, HA and backups. Deletes no guest',
    body: z.strictObject({
      run_uuid: runUuid,
      vmids: z.array(z.number().int()).min(1).max(2_000).optional().describe('Default: all of them.'),
    }),
    reply: runSchema,
  }),
} as const;
