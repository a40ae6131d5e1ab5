import * as z from 'zod';
import { lazyObject, lazyStrictObject } from '../schemas/lazyObject.ts';
import { lenientFlag, lenientNumber, lenientRows, lenientText, openEnum } from '../schemas/lenient.ts';
import { wireName } from '../wireNames.ts';
import { exactnessFields } from './exactnessFields.ts';
import { sidPattern } from './placement.ts';

/** The request and response of the HA placement explanation. */

/** The eligibility of one node for an HA resource. */
export const evaluatedNodeSchema = lazyObject(() => ({
  node: z.string(),
  isCurrent: z.boolean().catch(false).default(false).describe('Whether the resource is on this node.'),
  verdict: openEnum(['candidate', 'lessPreferred', 'excluded'], { lessPreferred: 'lower' }).describe(
    '`candidate`: the rules prefer no other node. `lower`: allowed, but another node has a higher ' +
      'priority or more colocated resources. `excluded`: the resource cannot run there now.',
  ),
  priority: lenientNumber.describe('Priority by its rule or group; `null` without one.'),
  resources: lenientNumber.describe(
    'The number of HA resources on the node, or `null` if the node is unavailable.',
  ),
  reason: wireName('why', lenientText).describe('The reason for the verdict, as a sentence.'),
}));
export type EvaluatedNode = z.infer<typeof evaluatedNodeSchema>;

/** A rule or group that lists the resource, or lists another resource that must run on the same node. */
export const consideredRuleSchema = lazyObject(() => ({
  name: z.string(),
  kind: openEnum(['rule', 'group']).describe('Whether it is an HA rule or an HA group.'),
  effect: openEnum(['restricts', 'satisfied', 'ignored'], {
    restricts: 'decides',
    satisfied: 'holds',
  }).describe(
    '`decides`: it narrows the choice of nodes. `holds`: it is met either way. `ignored`: HA ignores it.',
  ),
  text: z.string().describe("The rule's constraint, or the reason why it is ignored."),
}));
export type ConsideredRule = z.infer<typeof consideredRuleSchema>;

/** `POST /fleet/placement`: why an HA resource is where it is, and whether it would move. */
export const placementExplanationSchema = lazyObject(() => ({
  cluster: z.string(),
  sid: z.string().describe('`vm:101`.'),
  name: lenientText,
  node: lenientText,
  summary: wireName('answer', z.string()).describe('The main explanation.'),
  movement: openEnum(['stays', 'moves', 'later']).describe(
    "`moves`: in the manager's next round. `later`: after an event described in `outlook`.",
  ),
  moveConditions: wireName('outlook', lenientRows(z.string())).describe(
    'Sentences that describe when the resource would move.',
  ),
  bestNode: wireName('best', lenientText).describe(
    'The node that HA would choose for a fresh start. `null` if none is eligible or the choice is unpredictable.',
  ),
  scheduler: openEnum(['basic', 'static', 'dynamic']).describe('The scheduler mode of HA.'),
  failback: lenientFlag.describe('Whether it fails back to a preferred node. `null` if not reported.'),
  rules: lenientRows(consideredRuleSchema).describe('The rules and groups that were considered.'),
  nodes: lenientRows(evaluatedNodeSchema).describe('The eligibility of each node.'),
  ...exactnessFields(),
}));
export type PlacementExplanation = z.infer<typeof placementExplanationSchema>;

export const placementRequestSchema = lazyStrictObject(() => ({
  /** Key of the cluster. */
  cluster: z.string().min(1).max(63),
  /** `vm:101`. */
  sid: z.string().regex(sidPattern),
}));
