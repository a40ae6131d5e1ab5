import * as z from 'zod';
import { plainLine } from '../plainLine.ts';
import { targetNode } from './guest/migrate.ts';
import type { HaResourceOperation } from './haOperationNames.ts';
import { textSchema } from './optionsSchema.ts';
import { optionValidationMessages } from './optionValidationMessages.ts';

/** Option schemas of the operations on HA resources and on the HA stack. */

const noOptions = z.strictObject({});

export const nodeName = textSchema(targetNode);

/** States that can be requested for an HA resource. */
export const haRequestedStates = ['started', 'stopped', 'disabled', 'ignored'] as const;
export type HaRequestedState = (typeof haRequestedStates)[number];

export const haComment = z.string().max(500).pipe(plainLine);

/** Maximum number of restart or relocate attempts. Proxmox's default is 1. */
const attempts = z.number().int().min(0).max(100);

/** A valid name for an HA group or rule. */
export const haSectionName = z
  .string()
  .max(100)
  .regex(/^[A-Za-z][A-Za-z0-9_-]+$/, optionValidationMessages.invalidSectionName());

const settings = {
  max_restart: attempts.optional(),
  max_relocate: attempts.optional(),
  /** HA group (Proxmox VE 8). An empty string removes the resource from its group. */
  group: z.union([z.literal(''), haSectionName]).optional(),
  /**
   * Whether the resource automatically returns to a higher-priority node. Before Proxmox VE 9, this is a group
   * setting.
   */
  failback: z.boolean().optional(),
  comment: haComment.optional(),
};

/** Operations on the HA resource of a guest, each with its option schema. */
export const haResourceOperations = {
  /** Adds a guest to HA. Without `state`, the guest keeps its current power state. */
  add_to_ha: z.strictObject({ ...settings, state: z.enum(haRequestedStates).optional() }),
  /** Removes a guest from HA and from its rules. The guest keeps running. */
  remove_from_ha: noOptions,
  /** Sets the requested state. */
  set_ha_state: z.strictObject({ state: z.enum(haRequestedStates) }),
  change_ha_resource: z
    .strictObject(settings)
    .refine((options) => Object.keys(options).length > 0, optionValidationMessages.noSettings()),
  /** Migrates a guest through HA. A container is restarted. */
  migrate_with_ha: z.strictObject({ target: nodeName }),
  /** Stops a guest through HA and starts it on another node. */
  relocate_with_ha: z.strictObject({ target: nodeName }),
} as const satisfies Readonly<Record<HaResourceOperation, z.ZodType>>;

/** Operations on the HA stack as a whole. */
export const haStackOperations = {
  arm_ha: noOptions,
  /**
   * Disables fencing and recovery. `freeze`: guests keep their state; `ignore`: guests can be started and stopped
   * without HA.
   */
  disarm_ha: z.strictObject({ mode: z.enum(['freeze', 'ignore']) }),
} as const satisfies Readonly<Record<string, z.ZodType>>;

export type HaStackOperation = keyof typeof haStackOperations;
export type HaStackOperationOptions<Name extends HaStackOperation> = z.output<
  (typeof haStackOperations)[Name]
>;

export type HaResourceOperationOptions<Name extends HaResourceOperation> = z.output<
  (typeof haResourceOperations)[Name]
>;
