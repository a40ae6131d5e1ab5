import * as z from 'zod';
import { lenientFlag, lenientNumber, lenientRows, lenientText, openEnum } from '../lenient.ts';
import { intentDiffSchema, intentOps, maxDiffs } from './diff.ts';

/** Request and reply schemas of `POST /intent/plan`. */

/** Fields that select a cluster, by endpoint ID (as in proxbox-api) or by key. */
export const clusterSelector = {
  /** ID of any endpoint of the cluster. Endpoints are numbered in configuration order. */
  endpoint_id: z.number().int().min(1).optional(),
  /** Not in proxbox-api: key of the cluster. */
  cluster: z.string().min(1).max(63).optional(),
};

/**
 * Body of `POST /intent/plan`. `actor` and `branch_id` are accepted for existing clients and are informational. Only
 * the API key identifies the requester.
 */
export const planRequestSchema = z.strictObject({
  ...clusterSelector,
  branch_id: z.number().int().nullable().optional(),
  actor: z.string().max(255).nullable().optional(),
  diffs: z.array(intentDiffSchema).max(maxDiffs).default([]),
});
export type PlanRequest = z.input<typeof planRequestSchema>;

export const verdicts = ['permitted', 'warning', 'blocked'] as const;
export const verdictSchema = openEnum(verdicts);
export type Verdict = z.infer<typeof verdictSchema>;

/** One result of checking a change against the live cluster. */
export const planFindingSchema = z.object({
  /** Stable code, such as `vmid_taken`. */
  code: z.string(),
  verdict: verdictSchema,
  /** Explains the problem and its fix to the operator. */
  message: z.string(),
  /** The affected payload field, such as `memory_mib` or `disks.0`. */
  field: lenientText,
  /** Not in proxbox-api: a suggested value for the field. */
  suggestion: lenientText.optional(),
});
export type PlanFinding = z.infer<typeof planFindingSchema>;

/** One configuration key before and after the change; `null` means unset. It never contains secrets. */
export const planChangeSchema = z.object({
  key: z.string(),
  before: lenientText,
  after: lenientText,
});
export type PlanChange = z.infer<typeof planChangeSchema>;

/** The effect of a change on an HA resource, rule or group. */
export const haConsequenceSchema = z.object({
  subject: openEnum(['resource', 'rule', 'group']),
  id: z.string(),
  effect: openEnum(['removed', 'changed', 'unchanged']),
  message: z.string(),
  /**
   * Not in proxbox-api: the code and parameters of `message`. They are absent in requests stored by earlier releases.
   */
  code: z.string().optional().catch(undefined),
  params: z
    .record(z.string(), z.union([z.string(), z.number()]))
    .optional()
    .catch(undefined),
});
export type HaConsequence = z.infer<typeof haConsequenceSchema>;

export const planVerdictSchema = z.object({
  /** Index of the diff in the request. */
  index: z.number(),
  netbox_id: lenientNumber,
  op: openEnum(intentOps),
  kind: openEnum(['qemu', 'lxc']),
  vmid: lenientNumber,
  name: lenientText,
  node: lenientText,
  verdict: verdictSchema,
  /** Code of the deciding finding, or `default_permit`, `no_change` or `delete_routed_to_deletion_request`. */
  reason: lenientText,
  message: lenientText,
  findings: lenientRows(planFindingSchema),
  changes: lenientRows(planChangeSchema),
  ha: lenientRows(haConsequenceSchema),
  /** Whether the guest already has the desired configuration. */
  no_change: z.boolean().catch(false).default(false),
});
export type PlanVerdict = z.infer<typeof planVerdictSchema>;

/** Why a plan as a whole cannot be applied now, such as `writes_disabled` or `not_quorate`. */
export const planBlockerSchema = z.object({ code: z.string(), message: z.string() });
export type PlanBlocker = z.infer<typeof planBlockerSchema>;

export const planReplySchema = z.object({
  /** Whether there are no blocked diffs and no blockers. Defaults to false. */
  permitted: z.boolean().catch(false).default(false),
  verdicts: lenientRows(planVerdictSchema),
  summary: lenientText,
  /** Identifies the plan. An apply that is bound to it is rejected once the live state has changed. */
  plan_hash: lenientText,
  cluster: lenientText,
  /** Seconds since the epoch. */
  created_at: lenientNumber,
  expires_at: lenientNumber,
  /** The actor of the requesting key. */
  actor: lenientText,
  blockers: lenientRows(planBlockerSchema),
  /** Quorum at the time of planning; `null` when the cluster did not report it. */
  quorum: z.object({ quorate: lenientFlag }).catch({ quorate: null }).default({ quorate: null }),
});
export type PlanReply = z.infer<typeof planReplySchema>;
