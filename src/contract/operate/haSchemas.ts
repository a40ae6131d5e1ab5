import * as z from 'zod';
import { sidPattern } from '../model/placement.ts';
import { plainLine } from '../schemas/plainLine.ts';
import { guestOperationMessages } from './guest/guestOperationMessages.ts';
import { isNodeName } from './nodeName.ts';
import { optionValidationMessages } from './optionValidationMessages.ts';

/** Schemas of the HA settings that operations and documents share. */

export const haComment = z.string().max(500).pipe(plainLine);

/** Maximum number of restart or relocate attempts. Proxmox's default is 1. */
export const haAttempts = z.number().int().min(0).max(100);

/** A valid name for an HA group or rule. */
export const haSectionName = z
  .string()
  .max(100)
  .regex(/^[A-Za-z][A-Za-z0-9_-]+$/, optionValidationMessages.invalidSectionName());

const nodeName = z.string().refine(isNodeName, guestOperationMessages.invalidNodeName());

export const haNodes = z
  .array(z.strictObject({ name: nodeName, priority: z.number().int().min(0).max(1_000).optional() }))
  .min(1)
  .max(100)
  .refine(
    (list) => new Set(list.map(({ name }) => name)).size === list.length,
    optionValidationMessages.duplicateNode(),
  );

export const haResources = z
  .array(z.string().regex(sidPattern, optionValidationMessages.invalidResourceId()))
  .max(1_000)
  .refine((list) => new Set(list).size === list.length, optionValidationMessages.duplicateResource());

/** Digest of the configuration that the user saw. The operation is rejected if the file has changed since. */
export const haDigest = z.string().max(64).nullable();

/** A complete HA rule (Proxmox VE 9). Omitted fields are disabled or empty. */
export const haRuleOptionsSchema = z.discriminatedUnion('type', [
  z.strictObject({
    digest: haDigest.optional(),
    type: z.literal('node-affinity'),
    nodes: haNodes,
    resources: haResources.min(1),
    /** Whether no other node may be used. */
    strict: z.boolean().optional(),
    disabled: z.boolean().optional(),
    comment: haComment.optional(),
  }),
  z.strictObject({
    digest: haDigest.optional(),
    type: z.literal('resource-affinity'),
    /** `positive` keeps the resources on one node; `negative` keeps them on separate nodes. */
    affinity: z.enum(['positive', 'negative']),
    resources: haResources.min(2, optionValidationMessages.tooFewResources()),
    disabled: z.boolean().optional(),
    comment: haComment.optional(),
  }),
]);
export type HaRuleOptions = z.output<typeof haRuleOptionsSchema>;
