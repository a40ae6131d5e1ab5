import * as z from 'zod';
import { noParams, noQuery, route, segment, vmid } from '../http/routeDefinition.ts';
import { runSchema } from '../intent/run.ts';
import { outageRiskSchema } from '../model/nodeOutage.ts';
import { lazyObject, lazyStrictObject } from '../schemas/lazyObject.ts';
import { lenientText, openEnum } from '../schemas/lenient.ts';
import { plainLine } from '../schemas/plainLine.ts';
import { previewSchema } from './consequences.ts';
import { drainPlanSchema, maintenanceCheckSchema } from './drain.ts';
import { rankedFindingsField } from './finding.ts';
import { guestOperationNames } from './guest/guestOperations.ts';
import { operationNames, operations } from './operations.ts';
import { optionChoicesSchema } from './optionChoices.ts';
import { replicationLogSchema } from './replicationLog.ts';
import { restoreRoutes } from './restore.ts';
import { riskKinds } from './risks.ts';
import { testRestoreRoutes } from './testRestore.ts';

/** Route definitions for running and checking operations. */

/** Maximum number of steps in one request. */
export const maxSteps = 1_000;

/** Describes the options of the operations for the OpenAPI document. */
const optionDocs = operationNames
  .flatMap((operation) =>
    Object.entries(operations[operation].options).map(
      ([option, { description, isOptional }]) =>
        `- \`${operation}\`, \`${option}\`${isOptional === true ? ' (optional)' : ''}: ${description}`,
    ),
  )
  .concat(
    `- Every operation, \`accept_risks\` (optional): the risks that the caller accepts, of ${riskKinds.join(', ')}.`,
    '- An HA rule also has a `type`: `node-affinity` or `resource-affinity`. Each of its `nodes` has a `name` and a `priority` (optional).',
    '- `configure`: `nics`, each with `key`, `bridge` (optional) and `tag` (optional; `none` removes it). Other options of a device are kept.',
    '- `test_restore`: `backup`, `storage` (optional) and `agent_timeout_seconds` (optional, default 180). `vmid` and `node` are those of the copy. `bridges` (optional) maps saved bridges to new ones. `foreign` (optional) marks the backup of a guest of another cluster.',
  )
  .join('\n');

const stepIndex = z
  .number()
  .int()
  .min(0)
  .max(maxSteps - 1);

const wireStepSchema = lazyStrictObject(() => ({
  /** The name of the operation. */
  verb: z.enum(operationNames),
  /** Target guest, or the free VMID that `restore` creates. */
  vmid: z.number().int().min(1).max(999_999_999).optional(),
  /** Target node of a node operation or of `restore`. In a drain, the node of a guest to shut down elsewhere. */
  node: z.string().min(1).max(63).optional(),
  /**
   * Name of an HA group or rule. For a guest, the expected name; the step is rejected if the guest has another name.
   */
  name: z.string().max(255).nullable().optional(),
  /** Validated against the operation's option schema. */
  options: z.record(z.string(), z.unknown()).optional().describe(optionDocs),
  guest_from: stepIndex
    .optional()
    .describe(
      'Replaces `vmid`: the index, from 0, of the earlier `clone` or `restore` step that creates the guest.',
    ),
  depends_on: z
    .array(stepIndex)
    .max(maxSteps)
    .optional()
    .describe(
      'The indexes, from 0, of earlier steps that must succeed or have nothing to do. Otherwise, this step fails with `dependency_failed`.',
    ),
}));

/**
 * One operation on a guest, a node or HA. `verb` becomes `operation` only after validation, so that errors use the
 * field names of the request.
 */
const operationStepSchema = wireStepSchema.transform(({ verb, ...target }) => ({
  operation: verb,
  ...target,
}));
export type OperationStep = z.output<typeof operationStepSchema>;

/** Returns a step as it is sent in a request. */
export function toWireStep({ operation, ...target }: OperationStep): z.input<typeof wireStepSchema> {
  return { verb: operation, ...target };
}

export const operationRequestSchema = lazyStrictObject(() => ({
  /** Idempotency key chosen by the client. Repeating it returns the same run. */
  run_uuid: z.string().min(1).max(255).pipe(plainLine),
  cluster: z.string().min(1).max(63).optional(),
  endpoint_id: z.number().int().min(1).optional(),
  /** Executed in order. */
  steps: z.array(operationStepSchema).min(1).max(maxSteps),
  /** Maximum number of concurrent steps. Defaults to 1. */
  at_once: z.number().int().min(1).max(10).optional(),
  drain_node: z
    .string()
    .min(1)
    .max(63)
    .pipe(plainLine)
    .optional()
    .describe(
      'Marks the run as a drain of this node. Steps on guests that have left the node are skipped, and the finished run lists the remaining guests.',
    ),
}));

/** Maximum number of steps in one check. Each step takes several Proxmox API calls. */
export const maxCheckedSteps = 20;

/** The result of checking the preconditions of one step. */
export const stepCheckSchema = lazyObject(() => ({
  /** `skipped`: there is nothing to do. `refused`: running the step would fail with the same reason. */
  verdict: openEnum(['ready', 'skipped', 'refused']),
  reason: lenientText,
  message: lenientText,
  /** For a reboot or shutdown of a node: the result of the outage check, whether it is accepted or not. */
  risks: z.array(outageRiskSchema).optional(),
  /** Side effects that the user should know before confirming the step, as sentences. */
  notes: z.array(z.string()).optional().catch(undefined),
  ranked_findings: rankedFindingsField(),
  retry_options: z
    .record(z.string(), z.string())
    .optional()
    .catch(undefined)
    .describe('For a refused step: further options with which its guards have passed, such as `without`.'),
}));
export type StepCheck = z.infer<typeof stepCheckSchema>;

/** Maximum number of guests in one command for `root`. */
const maxRootSteps = 100;

const rootCommandSchema = lazyObject(() => ({
  // A control character could run the line when it is pasted.
  command: z
    .string()
    .refine((line) => !/[\p{C}\p{Zl}\p{Zp}]/u.test(line))
    .nullable()
    .describe('The command line for the steps that are `ready`; `null` if none is.'),
  node: lenientText.describe('The node on which to run it.'),
  notes: z.array(z.string()).describe('Its effects and risks. Show them with the command.'),
  unchecked: z.array(z.string()).describe('The checks that could not be made. Show them with the command.'),
  ranked_findings: rankedFindingsField(),
  results: z.array(stepCheckSchema).describe('The check of each step, in their order.'),
}));
export type RootCommand = z.infer<typeof rootCommandSchema>;

/** Routes that run and check operations, list option choices, and plan drains. */
export const operationRoutes = {
  ...restoreRoutes,
  ...testRestoreRoutes,
  operate: route({
    method: 'POST',
    path: '/operate',
    isPublic: false,
    scope: 'filtered',
    summary:
      'Runs operations on guests, nodes or HA, such as start, stop and migrate. Returns the run immediately',
    params: noParams,
    query: noQuery,
    body: operationRequestSchema,
    maxBodyBytes: 1024 * 1024,
    oneOf: ['operate_guests', 'operate_nodes', 'manage_ha', 'manage_jobs'],
    statuses: [200, 202],
    reply: runSchema,
  }),
  runBackupJob: route({
    method: 'POST',
    path: '/operate/backup-job',
    isPublic: false,
    scope: 'cluster',
    summary: 'Backs up the guests of a backup job now, without pruning. Returns the run immediately',
    params: noParams,
    query: noQuery,
    body: z.strictObject({
      cluster: z.string().min(1).max(63),
      job: z.string().min(1).max(64).pipe(plainLine),
      run_uuid: z.string().min(1).max(255).pipe(plainLine),
    }),
    permission: 'operate_guests',
    statuses: [200, 202],
    reply: runSchema,
  }),
  check: route({
    method: 'POST',
    path: '/operate/check',
    isPublic: false,
    isCostly: true,
    scope: 'cluster',
    summary:
      'Checks the preconditions of steps against the live cluster without changing anything. For a step without `options`, checks that depend on options are skipped',
    params: noParams,
    query: noQuery,
    body: z.strictObject({
      cluster: z.string().min(1).max(63),
      steps: z.array(operationStepSchema).min(1).max(maxCheckedSteps),
      preview: z.boolean().optional().describe('Also returns the result of `POST /operate/preview`.'),
    }),
    oneOf: ['operate_guests', 'operate_nodes', 'manage_ha', 'manage_jobs'],
    /** In the order of the steps. */
    reply: z.object({
      results: z.array(stepCheckSchema),
      preview: previewSchema
        .optional()
        .describe('The consequences of the steps, if the request asked for them.'),
    }),
  }),
  rootCommand: route({
    method: 'POST',
    path: '/operate/root-command',
    isPublic: false,
    isCostly: true,
    scope: 'cluster',
    summary:
      'Checks an operation, and returns the command with which root can make the same change. Changes nothing',
    params: noParams,
    query: noQuery,
    body: z.strictObject({
      cluster: z.string().min(1).max(63),
      steps: z
        .array(operationStepSchema)
        .min(1)
        .max(maxRootSteps)
        .describe('One step, or the same job edit for several guests.'),
    }),
    reply: rootCommandSchema,
  }),
  preview: route({
    method: 'POST',
    path: '/operate/preview',
    isPublic: false,
    isCostly: true,
    scope: 'cluster',
    summary:
      'Predicts what steps do to failure tolerance, backup jobs, replication, HA rules and addresses, without changing anything',
    params: noParams,
    query: noQuery,
    body: z.strictObject({
      cluster: z.string().min(1).max(63),
      steps: z.array(operationStepSchema).min(1).max(maxSteps),
      failed_nodes: z
        .array(z.string().min(1).max(63))
        .min(1)
        .max(100)
        .optional()
        .describe('Compares the failure of these nodes together, instead of each node alone.'),
    }),
    maxBodyBytes: 1024 * 1024,
    reply: previewSchema,
  }),
  optionChoices: route({
    method: 'GET',
    path: '/operate/clusters/{cluster}/guests/{vmid}/choices/{verb}/{option}',
    isPublic: false,
    scope: 'cluster',
    summary: 'Lists the possible values of an operation option for a guest, and what blocks each value',
    params: z.strictObject({ cluster: segment, vmid, verb: z.enum(guestOperationNames), option: segment }),
    /** The options chosen so far, and `as_root=true` for the choices of a command for `root`. */
    query: z.record(z.string(), z.string()),
    reply: optionChoicesSchema,
  }),
  replicationLog: route({
    method: 'GET',
    path: '/operate/clusters/{cluster}/guests/{vmid}/replication/{target}/log',
    isPublic: false,
    scope: 'cluster',
    summary: "Returns the log of the last run of a guest's replication job to a node, with secrets removed",
    params: z.strictObject({ cluster: segment, vmid, target: segment }),
    query: noQuery,
    reply: replicationLogSchema,
  }),
  drainPlan: route({
    method: 'GET',
    path: '/operate/clusters/{cluster}/nodes/{node}/drain',
    isPublic: false,
    isCostly: true,
    scope: 'cluster',
    summary: 'Plans the drain of a node without changing anything',
    params: z.strictObject({ cluster: segment, node: segment }),
    query: noQuery,
    reply: drainPlanSchema,
  }),
  maintenanceCheck: route({
    method: 'GET',
    path: '/operate/clusters/{cluster}/nodes/{node}/maintenance',
    isPublic: false,
    isCostly: true,
    scope: 'cluster',
    summary: 'Checks the migrations that HA makes when a node enters or leaves maintenance mode',
    params: z.strictObject({ cluster: segment, node: segment }),
    query: z.strictObject({
      action: z.enum(['enable', 'disable']).optional().describe('Default: `enable`.'),
    }),
    reply: maintenanceCheckSchema,
  }),
  returnPlan: route({
    method: 'GET',
    path: '/operate/clusters/{cluster}/nodes/{node}/return',
    isPublic: false,
    isCostly: true,
    scope: 'cluster',
    summary: 'Lists the steps that bring guests back to a drained node, without changing anything',
    params: z.strictObject({ cluster: segment, node: segment }),
    query: noQuery,
    reply: z.object({
      steps: z
        .array(
          z.object({
            verb: z
              .enum(operationNames)
              .describe(
                '`migrate`, `start` for a guest that the drain shut down, or `leave_maintenance` if the drain enabled that mode.',
              ),
            vmid: z.number().optional().describe('The guest.'),
            node: z.string().optional().describe('The node that leaves maintenance mode.'),
            depends_on: z.array(z.number()).optional().describe('The steps that must succeed first.'),
            name: z.string().nullable().optional().describe('Its name when it left.'),
            options: z.record(z.string(), z.unknown()).optional().describe('The options of the operation.'),
          }),
        )
        .describe('The steps, in the form that `POST /operate` takes.'),
    }),
  }),
} as const;
