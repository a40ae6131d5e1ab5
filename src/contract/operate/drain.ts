import * as z from 'zod';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientNumber, lenientRows, lenientText, openEnum } from '../schemas/lenient.ts';
import { wireName } from '../wireNames.ts';
import { consequencesSchema } from './consequences.ts';
import { rankedFindingsField } from './finding.ts';

/** Schemas of the plan that moves or stops all guests of a node. */

/** One step of a drain plan: the action for one running guest on the node. */
export const drainStepSchema = lazyObject(() => ({
  vmid: z.number(),
  name: lenientText,
  kind: openEnum(['qemu', 'lxc']),
  /**
   * `maintenance`: HA will move the guest once the node is in maintenance mode, and would move it back if it were
   * migrated earlier. `undecided`: its possible targets could not be read, or a migration has a risk, so the user
   * must decide. `migrating`: another migration is already moving it.
   */
  action: wireName('verb', openEnum(['migrate', 'shutdown', 'maintenance', 'undecided', 'migrating'])),
  /** Target node. */
  target: lenientText,
  /** For an undecided guest, the best node if the user accepts the risk in `reason`. */
  possible_target: z.string().optional().catch(undefined),
  /** Why the guest cannot simply be migrated, or what could not be checked on the target. */
  reason: lenientText,
  storage_users: z
    .array(
      z.object({ vmid: z.number(), name: lenientText, kind: openEnum(['qemu', 'lxc']), node: lenientText }),
    )
    .optional()
    .catch(undefined)
    .describe(
      'For a guest that serves a storage: the running guests that need it, in the order in which to shut them down.',
    ),
}));
export type DrainStep = z.infer<typeof drainStepSchema>;

/** The ordered steps that leave no running guest on a node. */
export const drainPlanSchema = lazyObject(() => ({
  /** Pass as `drain_node` to `POST /operate`. `null` from an aggregator that does not support that field. */
  node: lenientText,
  steps: lenientRows(drainStepSchema),
  can_enter_maintenance: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('For a plan with a `maintenance` step: whether the caller can run `enter_maintenance`.'),
  /** Number of stopped guests, which stay on the node. */
  stopped: lenientNumber,
  /** Why the node should not be powered off or rebooted afterward, as sentences. These still apply after the guests have been migrated. */
  warnings: lenientRows(z.string()),
  ranked_findings: rankedFindingsField(),
  consequences: consequencesSchema
    .optional()
    .describe(
      'What the migrations do to failure tolerance, backup jobs and replication. Absent before 0.6.0.',
    ),
}));
export type DrainPlan = z.infer<typeof drainPlanSchema>;

/** Whether HA can safely move the guests of a node for maintenance mode. */
export const maintenanceCheckSchema = lazyObject(() => ({
  refusal: z.object({ code: z.string(), message: z.string() }).nullable(),
  ranked_findings: rankedFindingsField(),
  warnings: z.array(z.string()).describe('What the API token could not check.'),
}));
export type MaintenanceCheck = z.infer<typeof maintenanceCheckSchema>;
