import * as z from 'zod';
import { lenientFlag, lenientNumber, lenientRows, lenientText, openEnum } from '../lenient.ts';
import { wireName } from '../wireNames.ts';
import { sidPattern } from './placement.ts';

/** The request and response of the HA placement explanation. */

/** The eligibility of one node for an HA resource. */
export const evaluatedNodeSchema = z.object({
  node: z.string(),
  isCurrent: z.boolean().catch(false).default(false),
  /**
   * `candidate`: the rules prefer no other node. `lessPreferred`: allowed, but another node has a higher priority or
   * more colocated resources. `excluded`: the resource cannot run there now.
   */
  verdict: openEnum(['candidate', 'lessPreferred', 'excluded'], { lessPreferred: 'lower' }),
  /** Priority by its rule or group; `null` without one. */
  priority: lenientNumber,
  /** The number of HA resources on the node, or `null` if the node is unavailable. */
  resources: lenientNumber,
  /** The reason for the verdict, as a sentence. */
  reason: wireName('why', lenientText),
});
export type EvaluatedNode = z.infer<typeof evaluatedNodeSchema>;

/** A rule or group that lists the resource, or lists another resource that must run on the same node. */
export const consideredRuleSchema = z.object({
  name: z.string(),
  kind: openEnum(['rule', 'group']),
  /** `restricts`: it narrows the choice of nodes. `satisfied`: it is met either way. `ignored`: HA ignores it. */
  effect: openEnum(['restricts', 'satisfied', 'ignored'], { restricts: 'decides', satisfied: 'holds' }),
  /** The rule's constraint, or the reason why it is ignored. */
  text: z.string(),
});
export type ConsideredRule = z.infer<typeof consideredRuleSchema>;

/** `POST /fleet/placement`: why an HA resource is where it is, and whether it would move. */
export const placementExplanationSchema = z.object({
  cluster: z.string(),
  /** `vm:101`. */
  sid: z.string(),
  name: lenientText,
  node: lenientText,
  /** The main explanation. */
  summary: wireName('answer', z.string()),
  /** `moves`: in the manager's next round. `later`: after an event described in `moveConditions`. */
  movement: openEnum(['stays', 'moves', 'later']),
  /** Sentences that describe when the resource would move. */
  moveConditions: wireName('outlook', lenientRows(z.string())),
  /** The node that HA would choose for a fresh start. `null` if none is eligible or the choice is unpredictable. */
  bestNode: wireName('best', lenientText),
  scheduler: openEnum(['basic', 'static', 'dynamic']),
  /** Whether it fails back to a preferred node. `null` if not reported. */
  failback: lenientFlag,
  rules: lenientRows(consideredRuleSchema),
  nodes: lenientRows(evaluatedNodeSchema),
  /** True if HA uses the basic or static scheduler and every input was reported. */
  isExact: z.boolean().catch(false).default(false),
  /** One sentence for each missing input. */
  missingInputs: wireName('unknowns', lenientRows(z.string())),
});
export type PlacementExplanation = z.infer<typeof placementExplanationSchema>;

export const placementRequestSchema = z.strictObject({
  /** Key of the cluster. */
  cluster: z.string().min(1).max(63),
  /** `vm:101`. */
  sid: z.string().regex(sidPattern),
});
