import * as z from 'zod';
import { noParams, noQuery, route, segment } from '../http/routeDefinition.ts';
import { acceptRisksField } from '../operate/finding.ts';
import { lazyStrictObject } from '../schemas/lazyObject.ts';
import { lenientRows } from '../schemas/lenient.ts';
import { plainLine } from '../schemas/plainLine.ts';
import { rollingModes, rollingPreviewSchema, rollingStepKinds } from './rollingPreview.ts';
import { rollingUpdateSchema } from './rollingUpdate.ts';

/** Route definitions for rolling updates. */

const name = z.string().min(1).max(63);

export const rollingPreviewRequestSchema = lazyStrictObject(() => ({
  cluster: name,
  mode: z.enum(rollingModes),
  nodes: z
    .array(name)
    .min(1)
    .max(200)
    .optional()
    .describe(
      'The nodes in the order of the run. Default: the nodes that are not up to date, by name, with the HA master last.',
    ),
  always_reboot: z
    .boolean()
    .optional()
    .describe('Also reboots the nodes that need no reboot after their update. Implied by the mode `reboot`.'),
  accept_risks: z
    .boolean()
    .optional()
    .describe(
      'Migrates the guests whose best target has a risk, such as little memory, instead of shutting them down.',
    ),
  stop_users: z
    .boolean()
    .optional()
    .describe(
      'Before it shuts down a guest that serves a storage, shuts down the guests that use that storage, and starts them again afterward. Since 0.9.0.',
    ),
}));
export type RollingPreviewRequest = z.infer<typeof rollingPreviewRequestSchema>;

export const rollingStartRequestSchema = lazyStrictObject(() => ({
  /** Idempotency key chosen by the client. Repeating it returns the same run. */
  run_uuid: z.string().min(1).max(128).pipe(plainLine),
  cluster: name,
  preview_id: z.string().min(1).max(128),
  allow_shutdown: z
    .array(z.number().int().min(1).max(999_999_999))
    .max(10_000)
    .optional()
    .describe("The guests that the run may shut down. Must include the preview's `shutdown_vmids`."),
  accept_risks: acceptRisksField(),
}));
export type RollingStartRequest = z.infer<typeof rollingStartRequestSchema>;

/** Identifies the step to confirm or skip, so that a late or repeated request cannot affect the next step. */
export const rollingStepRequestSchema = z.strictObject({ node: name, step: z.enum(rollingStepKinds) });
export type RollingStepRequest = z.infer<typeof rollingStepRequestSchema>;

/** How long an executor, which is a client process that performs the manual steps, holds a run without a renewal. */
export const executorLeaseMs = 30_000;

const executorSchema = lazyStrictObject(() => ({
  executor_id: z
    .string()
    .min(1)
    .max(128)
    .pipe(plainLine)
    .describe('A random ID that the client process chooses.'),
}));

const rollingClaimRequestSchema = executorSchema.extend({
  manual_step: rollingStepRequestSchema
    .optional()
    .describe('Also claims this step. No other process can claim it until the run is paused and resumed.'),
});
export type RollingClaimRequest = z.infer<typeof rollingClaimRequestSchema>;

const runParams = z.strictObject({ run_uuid: segment });

const control = (action: string, summary: string) =>
  ({
    method: 'POST',
    path: `/rolling-updates/{run_uuid}/${action}`,
    isPublic: false,
    scope: 'filtered',
    summary,
    params: runParams,
    query: noQuery,
    oneOf: ['operate_nodes', 'admin'],
    reply: rollingUpdateSchema,
  }) as const;

/** Routes that preview, start, follow and control rolling updates. */
export const rollingRoutes = {
  preview: route({
    method: 'POST',
    path: '/rolling-updates/preview',
    isPublic: false,
    scope: 'cluster',
    summary: 'Predicts each step of a rolling update or reboot, without changing anything',
    params: noParams,
    query: noQuery,
    body: rollingPreviewRequestSchema,
    reply: rollingPreviewSchema,
  }),
  start: route({
    method: 'POST',
    path: '/rolling-updates',
    isPublic: false,
    scope: 'cluster',
    summary: 'Starts the rolling update of a preview and returns immediately',
    params: noParams,
    query: noQuery,
    body: rollingStartRequestSchema,
    maxBodyBytes: 256 * 1024,
    oneOf: ['operate_nodes'],
    permissionRule: 'Requires operate_nodes and operate_guests.',
    statuses: [200, 202],
    reply: rollingUpdateSchema,
  }),
  list: route({
    method: 'GET',
    path: '/rolling-updates',
    isPublic: false,
    scope: 'filtered',
    summary: 'Lists rolling updates, newest first',
    params: noParams,
    query: z.strictObject({
      cluster: name.optional(),
      active: z.enum(['true']).optional().describe('Lists only those that have not ended.'),
      limit: z.coerce.number().int().min(1).max(100).optional(),
    }),
    reply: z.object({ rolling_updates: lenientRows(rollingUpdateSchema) }),
  }),
  get: route({
    method: 'GET',
    path: '/rolling-updates/{run_uuid}',
    isPublic: false,
    scope: 'filtered',
    summary: 'Returns a rolling update with the state of each node, step and guest',
    params: runParams,
    query: noQuery,
    reply: rollingUpdateSchema,
  }),
  pause: route(control('pause', 'Pauses a rolling update. Operations in progress finish')),
  resume: route(
    control('resume', 'Resumes a rolling update, retries what failed, and accepts the alarms that paused it'),
  ),
  cancel: route(
    control('cancel', 'Cancels a rolling update, which then lists the changes that were not reverted'),
  ),
  confirm: route({
    ...control('confirm', 'Reports that the command of a manual step has finished. The run then verifies it'),
    body: rollingStepRequestSchema,
  }),
  skip: route({
    ...control('skip', 'Skips the current step, if `can_skip` allows it, and continues'),
    body: rollingStepRequestSchema,
  }),
  claim: route({
    ...control(
      'claim',
      `Reserves the manual steps for one client process. Repeat it within ${executorLeaseMs / 1_000} seconds to keep them`,
    ),
    body: rollingClaimRequestSchema,
  }),
  release: route({
    ...control('release', 'Lets another client process claim the manual steps immediately'),
    body: executorSchema,
  }),
} as const;
