import * as z from 'zod';
import { haConsequenceSchema, planFindingSchema } from '../intent/plan.ts';
import { lenientNumber, lenientText, openEnum } from '../schemas/lenient.ts';
import { rankedFindingsField } from './finding.ts';
import { type OperationName, operations } from './operations.ts';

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
  ranked_findings: rankedFindingsField(),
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

/** Returns whether a step changes an HA resource, group or rule. */
export function changesHaConfig({ operation }: { readonly operation: OperationName }): boolean {
  return operations[operation].preview === 'haConfig';
}

/** Returns whether the preview can report anything about a step. A stop only frees memory and addresses for others. */
export function mayHaveConsequences(step: { readonly operation: OperationName }): boolean {
  return operations[step.operation].preview !== undefined;
}
