import * as z from 'zod';
import { lenientNumber, lenientRows, lenientText, openEnum } from '../lenient.ts';
import { outageRiskSchema } from '../model/nodeOutage.ts';
import { operationNames } from '../operate/operationNames.ts';
import { plainLine } from '../plainLine.ts';
import { intentDiffSchema, intentOps, maxDiffs } from './diff.ts';
import { outcomeSchema } from './outcome.ts';

/** Schemas of the apply request, of runs, and of their events. */

/** Body of `POST /intent/apply`. The query selects the cluster with `endpoint_id` or `cluster`. */
export const applyRequestSchema = z.strictObject({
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
});
export type ApplyRequest = z.input<typeof applyRequestSchema>;

export const applyQuerySchema = z.strictObject({
  endpoint_id: z.coerce.number().int().min(1).optional(),
  cluster: z.string().min(1).max(63).optional(),
  /** `false` returns 202 immediately, and the client follows the run's events. Defaults to true, as in proxbox-api. */
  wait: z.enum(['true', 'false']).optional(),
});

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

export const runItemSchema = z.object({
  index: z.number(),
  netbox_id: lenientNumber,
  /** 0 when the diff has no VMID, as in proxbox-api. */
  vmid: lenientNumber,
  op: openEnum([...intentOps, ...operationNames]),
  kind: openEnum(['qemu', 'lxc']),
  name: lenientText,
  node: lenientText,
  /** Not in proxbox-api: the node that a migration moves the guest to. */
  target_node: lenientText.optional(),
  status: itemStatusSchema,
  reason: lenientText,
  message: lenientText,
  /** Not in proxbox-api: the verified outcome. */
  outcome: outcomeSchema,
  /** Not in proxbox-api: the risks that were found before a reboot or shutdown of a node. */
  risks: z.array(outageRiskSchema).optional().catch(undefined),
  proxmox_upid: lenientText,
  deletion_request_id: lenientNumber,
  /** From 0 to 1 while the task reports progress, otherwise `null`. */
  progress: lenientNumber,
  started_at: lenientNumber,
  ended_at: lenientNumber,
});
export type RunItem = z.infer<typeof runItemSchema>;

export const runStates = ['queued', 'running', 'done'] as const;
export const overallResults = ['no_op', 'succeeded', 'failed', 'partial'] as const;

/** Guests that were still active on a drained node when the run ended; `null` when unknown. */
export const remainingGuestsSchema = z
  .array(z.object({ vmid: z.number(), kind: openEnum(['qemu', 'lxc']), name: lenientText }))
  .nullable()
  .catch(null)
  .default(null);
export type RemainingGuests = z.infer<typeof remainingGuestsSchema>;

export const runSchema = z.object({
  run_uuid: z.string(),
  state: openEnum(runStates),
  /** `null` while the run is in progress. */
  overall: openEnum(overallResults).nullable().catch('unknown').default(null),
  cluster: lenientText,
  actor: lenientText,
  plan_hash: lenientText,
  /** Not in proxbox-api: a paused run starts no further steps. */
  is_paused: z.boolean().catch(false).default(false),
  /** Not in proxbox-api: why the aggregator paused the run; `null` when it is not paused or a user paused it. */
  pause_reason: lenientText.optional(),
  /** Not in proxbox-api: the node that the run drains. */
  drain_node: lenientText.optional(),
  /** Not in proxbox-api: set at the end of a drain. `overall` is `succeeded` only when this list is empty. */
  remaining_guests: remainingGuestsSchema.optional(),
  created_at: lenientNumber,
  ended_at: lenientNumber,
  results: lenientRows(runItemSchema),
});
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
