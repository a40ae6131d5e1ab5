import * as z from 'zod';
import { haConsequenceSchema, planFindingSchema } from '../intent/plan.ts';
import { lenientNumber, lenientText, openEnum } from '../lenient.ts';
import type { OperationName } from './operationNames.ts';

/** What a change does to the protection of guests, beyond its purpose. */

/** One predicted consequence. The verdict `permitted` marks a note. */
export const consequenceSchema = planFindingSchema.extend({
  topic: openEnum(['ha', 'failover', 'backup', 'replication', 'address']).describe('What is affected.'),
  vmid: lenientNumber.describe('The guest that causes or suffers it; `null` for the changes as a whole.'),
  job: z.string().optional().describe('The backup or replication job that a deletion changes.'),
  replica_target: z
    .string()
    .optional()
    .describe('The node on which a replica would let HA restart the guest.'),
});
export type Consequence = z.infer<typeof consequenceSchema>;

/** A list is rejected as a whole, because a missing warning would look like a harmless change. */
export const consequencesSchema = z.array(consequenceSchema);

/** A move that HA will make because its configuration changes. */
const haMoveSchema = z.object({
  sid: z.string(),
  to: z.string().describe('The probable target node.'),
  blocker: lenientText.describe('Why the move will fail.'),
});
export type HaMove = z.infer<typeof haMoveSchema>;

/** The result of comparing a cluster before and after a set of changes. */
export const previewSchema = z.object({
  consequences: consequencesSchema.describe('Warnings and notes. Empty for harmless changes.'),
  ha: z.array(haConsequenceSchema).describe('What HA will do. Empty unless the HA configuration changes.'),
  moves: z.array(haMoveSchema).optional().describe('The moves that `ha` describes.'),
});
export type Preview = z.infer<typeof previewSchema>;

/** The codes of the warnings about failure tolerance. */
export const failoverCodes = {
  capacity: 'failover_capacity',
  localDisk: 'failover_local_disk',
  impossible: 'failover_impossible',
  unknown: 'failover_capacity_unknown',
} as const;

const haConfigOperations: ReadonlySet<OperationName> = new Set([
  'add_to_ha',
  'remove_from_ha',
  'set_ha_state',
  'change_ha_resource',
  'create_ha_group',
  'change_ha_group',
  'delete_ha_group',
  'create_ha_rule',
  'change_ha_rule',
  'delete_ha_rule',
]);

const placingOperations: ReadonlySet<OperationName> = new Set([
  'migrate',
  'migrate_with_ha',
  'relocate_with_ha',
  'move_disk',
  'set_pool',
  'clone',
  'configure',
  'restore',
  'start',
  'replicate',
  'remove_replication',
]);

/** Returns whether a step changes an HA resource, group or rule. */
export function changesHaConfig({ operation }: { readonly operation: OperationName }): boolean {
  return haConfigOperations.has(operation);
}

/** Returns whether the preview can report anything about a step. A stop only frees memory and addresses for others. */
export function mayHaveConsequences(step: { readonly operation: OperationName }): boolean {
  return changesHaConfig(step) || placingOperations.has(step.operation);
}
