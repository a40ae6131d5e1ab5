import * as z from 'zod';
import { outageRiskSchema } from '../model/nodeOutage.ts';
import { acceptRisksField } from '../operate/finding.ts';
import { operationNames } from '../operate/operations.ts';
import { lazyObject, lazyStrictObject } from '../schemas/lazyObject.ts';
import { lenientNumber, lenientRows, lenientText, openEnum } from '../schemas/lenient.ts';
import { plainLine } from '../schemas/plainLine.ts';
import { intentDiffSchema, intentOps, maxDiffs } from './diff.ts';
import { outcomeSchema } from './outcome.ts';

/** Schemas of the apply request, of runs, and of their events. */

/** Body of `POST /intent/apply`. The query selects the cluster with `endpoint_id` or `cluster`. */
export const applyRequestSchema = lazyStrictObject(() => ({
  /** Idempotency key chosen by the client. Repeating it returns the same run. */
  run_uuid: z.string().min(1).max(255).pipe(plainLine),
  branch_id: z.number().int().nullable().optional(),
  actor: z.string().max(255).nullable().optional(),
  diffs: z.array(intentDiffSchema).max(maxDiffs),
  /**
   * Binds the apply to a plan. Returns 409 if the plan expired, was made from other diffs, or the live state has
   * changed.
   */
  plan_hash: z.string().max(128).optional(),
  accept_risks: acceptRisksField(),
}));
export type ApplyRequest = z.input<typeof applyRequestSchema>;

export const applyQuerySchema = lazyStrictObject(() => ({
  endpoint_id: z.coerce.number().int().min(1).optional(),
  cluster: z.string().min(1).max(63).optional(),
  /** `false` returns 202 immediately, and the client follows the run's events. Defaults to true, as in proxbox-api. */
  wait: z.enum(['true', 'false']).optional(),
}));

/**
 * Statuses of a run item: proxbox-api's results, the in-progress states, and `delete-pending-approval` for a filed
 * deletion request. `outcome_unknown`: the request was sent to Proxmox, but its effect could not be determined.
 */
export const itemStatuses = [
  'queued',
  'running',
  'succeeded',
  'failed',
  'skipped',
  'not_implemented',
  'cancelled',
  'delete-pending-approval',
  'outcome_unknown',
] as const;
export const itemStatusSchema = openEnum(itemStatuses);
export type ItemStatus = z.infer<typeof itemStatusSchema>;

export const runItemSchema = lazyObject(() => ({
  index: z.number().describe('The position of the step in the request.'),
  netbox_id: lenientNumber.describe('The NetBox ID that the diff named, if any.'),
  vmid: lenientNumber.describe('0 when the diff has no VMID, as in proxbox-api.'),
  op: openEnum([...intentOps, ...operationNames]).describe('The requested operation.'),
  kind: openEnum(['qemu', 'lxc']).describe('`qemu` for a VM, `lxc` for a container.'),
  name: lenientText,
  node: lenientText,
  target_node: lenientText
    .optional()
    .describe('Not in proxbox-api: the node that a migration moves the guest to.'),
  new_vmid: lenientNumber
    .optional()
    .describe('Not in proxbox-api: the VMID of the guest that a clone operation creates.'),
  depends_on: z
    .array(z.number())
    .optional()
    .catch(undefined)
    .describe('Not in proxbox-api: the indexes of the steps that must succeed before this one runs.'),
  status: itemStatusSchema.describe(
    '`outcome_unknown`: the call was sent, but its effect could not be determined.',
  ),
  reason: lenientText.describe('A stable code that explains the status.'),
  message: lenientText.describe('Explains the status.'),
  outcome: outcomeSchema.describe('Not in proxbox-api: the verified outcome.'),
  risks: z
    .array(outageRiskSchema)
    .optional()
    .catch(undefined)
    .describe('Not in proxbox-api: the risks that were found before a reboot or shutdown of a node.'),
  proxmox_upid: lenientText.describe('The ID of its Proxmox task.'),
  deletion_request_id: lenientNumber.describe('The approval request that it filed.'),
  progress: lenientNumber.describe('From 0 to 1 while the task reports progress, otherwise `null`.'),
  started_at: lenientNumber.describe('When it started, in epoch seconds.'),
  ended_at: lenientNumber.describe('When it ended, in epoch seconds.'),
}));
export type RunItem = z.infer<typeof runItemSchema>;

export const runStates = ['queued', 'running', 'done'] as const;
export const overallResults = ['no_op', 'succeeded', 'failed', 'partial'] as const;

/** Guests that were still active on a drained node when the run ended; `null` when unknown. */
export const remainingGuestsSchema = z
  .array(
    z.object({
      vmid: z.number(),
      kind: openEnum(['qemu', 'lxc']).describe('`qemu` for a VM, `lxc` for a container.'),
      name: lenientText,
    }),
  )
  .nullable()
  .catch(null)
  .default(null);
export type RemainingGuests = z.infer<typeof remainingGuestsSchema>;

export const runSchema = lazyObject(() => ({
  run_uuid: z.string().describe('The ID that the client chose.'),
  state: openEnum(runStates).describe('`done` does not imply success. See `overall`.'),
  overall: openEnum(overallResults)
    .nullable()
    .catch('unknown')
    .default(null)
    .describe('`null` while the run is in progress.'),
  cluster: lenientText,
  actor: lenientText.describe('The user who started it.'),
  plan_hash: lenientText.describe('The plan that it applies, if any.'),
  is_paused: z
    .boolean()
    .catch(false)
    .default(false)
    .describe('Not in proxbox-api: a paused run starts no further steps.'),
  pause_reason: lenientText
    .optional()
    .describe(
      'Not in proxbox-api: why the aggregator paused the run; `null` when it is not paused or a user paused it.',
    ),
  drain_node: lenientText.optional().describe('Not in proxbox-api: the node that the run drains.'),
  remaining_guests: remainingGuestsSchema
    .optional()
    .describe(
      'Not in proxbox-api: set at the end of a drain. `overall` is `succeeded` only when this list is empty.',
    ),
  created_at: lenientNumber.describe('When it was created, in epoch seconds.'),
  ended_at: lenientNumber.describe('When it ended, in epoch seconds.'),
  results: lenientRows(runItemSchema).describe('One entry for each step.'),
}));
export type IntentRun = z.infer<typeof runSchema>;

export const runListSchema = z.object({
  runs: lenientRows(runSchema),
  /** Pass as `before` for the next page; `null` at the end. */
  next_before: lenientNumber,
});

/** Data of the `plan_summary` event: the run before it starts. */
export const planSummaryEventSchema = z.object({ run: runSchema });
/** Data of the `apply_progress` event: the current state of one item. */
export const applyProgressEventSchema = z.object({ run_uuid: z.string(), item: runItemSchema });
/** Data of the `done` event, the last in the stream: the finished run. */
export const doneEventSchema = z.object({ run: runSchema });
