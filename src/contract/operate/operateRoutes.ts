import * as z from 'zod';
import { runSchema } from '../intent/run.ts';
import { lenientText, openEnum } from '../lenient.ts';
import { plainLine } from '../plainLine.ts';
import { noParams, noQuery, route, segment, vmid } from '../routes.ts';
import { drainPlanSchema } from './drain.ts';
import { declarationOf, guestVerbNames } from './guest/guestVerbs.ts';
import { optionChoicesSchema } from './optionChoices.ts';
import { verbNames } from './verbs.ts';

/** At most this many steps in one request. */
export const maxSteps = 1_000;

/** What verbs on guests take, as the OpenAPI document tells it. */
const taken = guestVerbNames
  .flatMap((verb) =>
    Object.entries(declarationOf(verb).takes).map(
      ([option, { means, isOptional }]) =>
        `- \`${verb}\`, \`${option}\`${isOptional === true ? ' (optional)' : ''}: ${means}`,
    ),
  )
  .join('\n');

/** One thing that is to be done to a guest, a node or HA. */
export const operateStepSchema = z.strictObject({
  verb: z.enum(verbNames),
  /** Guest that is meant. */
  vmid: z.number().int().min(1).max(999_999_999).optional(),
  /** Node that is meant, for what is done to nodes. */
  node: z.string().min(1).max(63).optional(),
  /** Name of an HA group or rule. Of a guest, the name that it must have: nothing is done to one with another name by now. */
  name: z.string().max(255).nullable().optional(),
  /** Checked by the verb. */
  options: z.record(z.string(), z.unknown()).optional().describe(taken),
});
export type OperateStep = z.input<typeof operateStepSchema>;

export const operateRequestSchema = z.strictObject({
  /** Chosen by the client; the same again is the same run, never a second one. */
  run_uuid: z.string().min(1).max(255).pipe(plainLine),
  cluster: z.string().min(1).max(63).optional(),
  endpoint_id: z.number().int().min(1).optional(),
  /** Done in this order. */
  steps: z.array(operateStepSchema).min(1).max(maxSteps),
  /** How many steps are under way at a time. Default 1. */
  at_once: z.number().int().min(1).max(10).optional(),
  drain_node: z
    .string()
    .min(1)
    .max(63)
    .pipe(plainLine)
    .optional()
    .describe(
      'Marks the run as a drain of this node: steps on guests that have left it are skipped, and the ended run lists the guests that remain.',
    ),
});

/** At most this many steps in one check; each takes several calls to Proxmox. */
export const maxCheckedSteps = 20;

/** What the preconditions say about one step. */
export const stepCheckSchema = z.object({
  /** `skipped`: there is nothing to do. `refused`: running the step would fail with the same reason. */
  verdict: openEnum(['ready', 'skipped', 'refused']),
  reason: lenientText,
  message: lenientText,
});
export type StepCheck = z.infer<typeof stepCheckSchema>;

export const operateRoutes = {
  operate: route({
    method: 'POST',
    path: '/operate',
    keyless: false,
    summary:
      'Does something to guests: starts, stops, moves them … Answers at once with the run that does it',
    params: noParams,
    query: noQuery,
    body: operateRequestSchema,
    maxBodyBytes: 1024 * 1024,
    oneOf: ['operate_guests', 'operate_nodes', 'manage_ha'],
    statuses: [200, 202],
    reply: runSchema,
  }),
  check: route({
    method: 'POST',
    path: '/operate/check',
    keyless: false,
    summary:
      'Checks the preconditions of steps against the live cluster; nothing is changed. For a step without `options`, only what does not depend on them is checked',
    params: noParams,
    query: noQuery,
    body: z.strictObject({
      cluster: z.string().min(1).max(63),
      steps: z.array(operateStepSchema).min(1).max(maxCheckedSteps),
    }),
    oneOf: ['operate_guests', 'operate_nodes', 'manage_ha'],
    /** In the order of the steps. */
    reply: z.object({ results: z.array(stepCheckSchema) }),
  }),
  optionChoices: route({
    method: 'GET',
    path: '/operate/clusters/{cluster}/guests/{vmid}/choices/{verb}/{option}',
    keyless: false,
    summary: 'What an option of a verb can be for a guest, and what stands against each; nothing is changed',
    params: z.strictObject({ cluster: segment, vmid, verb: z.enum(guestVerbNames), option: segment }),
    /** Options that were chosen before it. */
    query: z.record(z.string(), z.string()),
    reply: optionChoicesSchema,
  }),
  drainPlan: route({
    method: 'GET',
    path: '/operate/clusters/{cluster}/nodes/{node}/drain',
    keyless: false,
    summary: 'Where the guests of a node would go; nothing is changed',
    params: z.strictObject({ cluster: segment, node: segment }),
    query: noQuery,
    reply: drainPlanSchema,
  }),
} as const;
