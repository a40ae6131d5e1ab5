import * as z from 'zod';
import { lazyStrictObject } from '../lazyObject.ts';
import { sidPattern } from '../model/placement.ts';
import { haComment, nodeName } from './haOperations.ts';
import { optionValidationMessages } from './optionValidationMessages.ts';

/** Option schemas of the operations that create, change and delete HA groups and rules. */

const nodes = z
  .array(z.strictObject({ name: nodeName, priority: z.number().int().min(0).max(1_000).optional() }))
  .min(1)
  .max(100)
  .refine(
    (list) => new Set(list.map(({ name }) => name)).size === list.length,
    optionValidationMessages.duplicateNode(),
  );

const resources = z
  .array(z.string().regex(sidPattern, optionValidationMessages.invalidResourceId()))
  .max(1_000)
  .refine((list) => new Set(list).size === list.length, optionValidationMessages.duplicateResource());

/** Digest of the configuration that the user saw. The operation is rejected if the file has changed since. */
const expectedDigest = { digest: z.string().max(64).nullable().optional() };

/** A complete HA group (Proxmox VE 8). Omitted fields are disabled or empty. */
const group = lazyStrictObject(() => ({
  ...expectedDigest,
  /** A higher priority is preferred. */
  nodes,
  /** Whether no other node may be used. */
  restricted: z.boolean().optional(),
  nofailback: z.boolean().optional(),
  comment: haComment.optional(),
}));

/** A complete HA rule (Proxmox VE 9). Omitted fields are disabled or empty. */
const rule = z.discriminatedUnion('type', [
  z.strictObject({
    ...expectedDigest,
    type: z.literal('node-affinity'),
    nodes,
    resources: resources.min(1),
    /** Whether no other node may be used. */
    strict: z.boolean().optional(),
    disabled: z.boolean().optional(),
    comment: haComment.optional(),
  }),
  z.strictObject({
    ...expectedDigest,
    type: z.literal('resource-affinity'),
    /** `positive` keeps the resources on one node; `negative` keeps them on separate nodes. */
    affinity: z.enum(['positive', 'negative']),
    resources: resources.min(2, optionValidationMessages.tooFewResources()),
    disabled: z.boolean().optional(),
    comment: haComment.optional(),
  }),
]);
export type HaGroupOptions = z.output<typeof group>;
export type HaRuleOptions = z.output<typeof rule>;

/** Operations on HA groups. The step's `name` identifies the group. */
export const haGroupOperations = {
  create_ha_group: group,
  change_ha_group: group,
  delete_ha_group: z.strictObject(expectedDigest),
} as const satisfies Readonly<Record<string, z.ZodType>>;

/** Operations on HA rules. The step's `name` identifies the rule. */
export const haRuleOperations = {
  create_ha_rule: rule,
  change_ha_rule: rule,
  delete_ha_rule: z.strictObject(expectedDigest),
} as const satisfies Readonly<Record<string, z.ZodType>>;

export type HaGroupOperation = keyof typeof haGroupOperations;
export type HaGroupOperationOptions<Name extends HaGroupOperation> = z.output<
  (typeof haGroupOperations)[Name]
>;
export type HaRuleOperation = keyof typeof haRuleOperations;
export type HaRuleOperationOptions<Name extends HaRuleOperation> = z.output<(typeof haRuleOperations)[Name]>;
