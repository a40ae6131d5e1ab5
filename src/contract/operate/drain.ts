import * as z from 'zod';
import { lenientNumber, lenientRows, lenientText, openEnum } from '../lenient.ts';

/** What a drain does with one guest that runs on the node. */
export const drainStepSchema = z.object({
  vmid: z.number(),
  name: lenientText,
  kind: openEnum(['qemu', 'lxc']),
  /**
   * `maintenance`: HA moves it itself once the node is in maintenance, and would bring it back before. `undecided`: where it may go
   * could not be read, so nothing is done to it before a person says what. `migrating`: another migration is already moving it.
   */
  verb: openEnum(['migrate', 'shutdown', 'maintenance', 'undecided', 'migrating']),
  /** Node that it is moved to. */
  target: lenientText,
  /** Why it is not simply moved, or what could not be checked on its target. */
  reason: lenientText,
});
export type DrainStep = z.infer<typeof drainStepSchema>;

/** What is to be done so that nothing runs on a node, in this order. */
export const drainPlanSchema = z.object({
  /** Pass as `drain_node` to `POST /operate`. `null` from an aggregator that does not take that field. */
  node: lenientText,
  steps: lenientRows(drainStepSchema),
  /** Guests on the node that are off and stay there. */
  stopped: lenientNumber,
});
export type DrainPlan = z.infer<typeof drainPlanSchema>;
