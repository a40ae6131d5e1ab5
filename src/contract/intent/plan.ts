import * as z from 'zod';
import { rankedFindingsField } from '../operate/finding.ts';
import { lazyObject, lazyStrictObject } from '../schemas/lazyObject.ts';
import { lenientFlag, lenientNumber, lenientRows, lenientText, openEnum } from '../schemas/lenient.ts';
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
export const planRequestSchema = lazyStrictObject(() => ({
  ...clusterSelector,
  branch_id: z.number().int().nullable().optional(),
  actor: z.string().max(255).nullable().optional(),
  /** Not in proxbox-api: only compare the changes with the cluster. This needs no write access, and cannot be applied. */
  read_only: z.boolean().optional(),
  diffs: z.array(intentDiffSchema).max(maxDiffs).default([]),
}));

export const verdicts = ['permitted', 'warning', 'blocked'] as const;
export const verdictSchema = openEnum(verdicts);
export type Verdict = z.infer<typeof verdictSchema>;

/** One result of checking a change against the live cluster. */
export const planFindingSchema = lazyObject(() => ({
  code: z.string().describe('Stable code, such as `vmid_taken`.'),
  verdict: verdictSchema.describe('Whether this finding blocks the change.'),
  message: z.string().describe('Explains the problem and its fix to the operator.'),
  field: lenientText.describe('The affected payload field, such as `memory_mib` or `disks.0`.'),
  suggestion: lenientText.optional().describe('Not in proxbox-api: a suggested value for the field.'),
  privilege: z
    .object({ name: z.string().describe('Its name.'), path: z.string().describe('Where it is needed.') })
    .optional()
    .catch(undefined)
    .describe('Not in proxbox-api: the Proxmox privilege that would resolve the finding.'),
}));
export type PlanFinding = z.infer<typeof planFindingSchema>;

const exemptions = ['consented', 'existing', 'needs_approval', 'not_compared', 'advice'] as const;
/** Why a warning is not a risk of applying its plan. */
export type Exemption = (typeof exemptions)[number];

const classifiedFindingSchema = planFindingSchema.extend({
  exemption: openEnum(exemptions)
    .optional()
    .describe('Not in proxbox-api: why this warning is not a risk of the change. Absent if it is one.'),
});
export type ClassifiedFinding = z.infer<typeof classifiedFindingSchema>;

/** One configuration key before and after the change; `null` means unset. It never contains secrets. */
export const planChangeSchema = z.object({
  key: z.string().describe('The configuration key.'),
  before: lenientText.describe('The current value; `null` if unset.'),
  after: lenientText.describe('The new value; `null` if unset.'),
});
export type PlanChange = z.infer<typeof planChangeSchema>;

/** The effect of a change on an HA resource, rule or group. */
export const haConsequenceSchema = lazyObject(() => ({
  subject: openEnum(['resource', 'rule', 'group']).describe('The type of the HA object.'),
  id: z.string().describe('Its ID or name.'),
  effect: openEnum(['removed', 'changed', 'unchanged']).describe('What will happen to it.'),
  message: z.string().describe('The effect, as a sentence.'),
  code: z
    .string()
    .optional()
    .catch(undefined)
    .describe(
      'Not in proxbox-api: the code and parameters of `message`. They are absent in requests stored by earlier releases.',
    ),
  params: z
    .record(z.string(), z.union([z.string(), z.number()]))
    .optional()
    .catch(undefined)
    .describe('The values in `message`.'),
}));
export type HaConsequence = z.infer<typeof haConsequenceSchema>;

/** A value of an entry that differs from the cluster. */
export const driftSchema = lazyObject(() => ({
  path: z
    .array(z.union([z.string(), z.number()]))
    .describe('Its position in the entry, such as `["disks", 0, "size_gib"]`.'),
  live: z
    .union([
      z.string(),
      z.number(),
      z.boolean(),
      z.array(z.string()),
      z.array(
        z.object({
          name: z.string().describe('The name of a node.'),
          priority: z.number().optional().describe('HA prefers the nodes with the highest value.'),
        }),
      ),
    ])
    .nullable()
    .describe('The live value as a document would give it; `null` if it is not set.'),
}));
export type Drift = z.infer<typeof driftSchema>;

export const planVerdictSchema = lazyObject(() => ({
  index: z.number().describe('Index of the diff in the request.'),
  netbox_id: lenientNumber.describe('The NetBox ID that the diff named, if any.'),
  op: openEnum(intentOps).describe('The requested operation.'),
  kind: openEnum(['qemu', 'lxc']).describe('`qemu` for a VM, `lxc` for a container.'),
  vmid: lenientNumber,
  name: lenientText,
  node: lenientText,
  verdict: verdictSchema.describe('The worst result of its checks, apart from advice.'),
  reason: lenientText.describe(
    'Code of the deciding finding, or `default_permit`, `no_change` or `delete_routed_to_deletion_request`.',
  ),
  message: lenientText.describe('Explains the verdict.'),
  findings: lenientRows(classifiedFindingSchema).describe(
    'The results of the checks against the live cluster.',
  ),
  ranked_findings: rankedFindingsField(),
  changes: lenientRows(planChangeSchema).describe('The configuration keys that will change.'),
  drift: z
    .array(driftSchema)
    .optional()
    .catch(undefined)
    .describe('In a read-only plan, the values that differ from the cluster.'),
  not_compared: z
    .array(z.string())
    .optional()
    .catch(undefined)
    .describe('For an existing guest, the fields of its entry and its own settings that were not compared.'),
  drift_only: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('In a read-only plan, present if the guest differs, but an apply would not change it.'),
  ha: lenientRows(haConsequenceSchema).describe('The effects on HA.'),
  no_change: z
    .boolean()
    .catch(false)
    .default(false)
    .describe('Whether the guest already has the desired configuration.'),
}));
export type PlanVerdict = z.infer<typeof planVerdictSchema>;

/** Why a plan as a whole cannot be applied now, such as `writes_disabled` or `not_quorate`. */
export const planBlockerSchema = z.object({
  code: z.string().describe('A stable code, such as `not_quorate`.'),
  message: z.string().describe('The problem, as a sentence.'),
});
export type PlanBlocker = z.infer<typeof planBlockerSchema>;

export const planReplySchema = lazyObject(() => ({
  permitted: z
    .boolean()
    .catch(false)
    .default(false)
    .describe('Whether there are no blocked diffs and no blockers. Defaults to false.'),
  verdicts: lenientRows(planVerdictSchema).describe('One result for each diff.'),
  read_only: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Present in a read-only plan, which is never permitted and has no hash.'),
  risks_classified: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe(
      'Present if the server warns about risky changes, and sets `exemption` on other warnings. Since 0.7.0.',
    ),
  summary: lenientText.describe('The totals, as text.'),
  plan_hash: lenientText.describe(
    'Identifies the plan. An apply that is bound to it is rejected once the live state has changed.',
  ),
  cluster: lenientText,
  created_at: lenientNumber.describe('Seconds since the epoch.'),
  expires_at: lenientNumber.describe('When `plan_hash` stops being accepted, in epoch seconds.'),
  actor: lenientText.describe('The actor of the requesting key.'),
  blockers: lenientRows(planBlockerSchema).describe('Why the plan as a whole cannot be applied now.'),
  quorum: z
    .object({
      required: z
        .boolean()
        .optional()
        .describe('`false` if the token is limited to some guests, and cannot read the quorum.'),
      quorate: lenientFlag.describe('Whether the cluster had quorum.'),
    })
    .catch({ quorate: null })
    .default({ quorate: null })
    .describe('Quorum at the time of planning; `null` when the cluster did not report it.'),
}));
export type PlanReply = z.infer<typeof planReplySchema>;
