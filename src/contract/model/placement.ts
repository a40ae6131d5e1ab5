import * as z from 'zod';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientFlag, lenientNumber, lenientText, openEnum } from '../schemas/lenient.ts';
import { wireName } from '../wireNames.ts';

/** The records of HA groups, rules and resources. */

/** The ID of an HA resource, `vm:101` or `ct:201`. */
export const sidPattern = /^(vm|ct):[1-9]\d{0,8}$/;

/** A node listed in a group or rule. A higher priority wins. */
export const prioritizedNodeSchema = z.object({
  name: z.string(),
  priority: lenientNumber.describe('HA prefers the nodes with the highest value.'),
});
export type PrioritizedNode = z.infer<typeof prioritizedNodeSchema>;

/** An HA group (PVE 8 and older, or PVE 9 before its groups moved to rules). */
export const haGroupSchema = lazyObject(() => ({
  id: z.string().describe('`group:<cluster>/<name>`.'),
  cluster: z.string(),
  name: z.string(),
  nodes: z.array(prioritizedNodeSchema).describe('The member nodes.'),
  restricted: lenientFlag.describe(
    'Whether resources are restricted to these nodes. `null` if not reported.',
  ),
  nofailback: lenientFlag.describe(
    'Whether resources stay in place when a preferred node comes back. `null` if not reported.',
  ),
  comment: lenientText,
  digest: lenientText.describe('The checksum of the configuration file.'),
}));
export type HaGroup = z.infer<typeof haGroupSchema>;

/** An HA rule (PVE 9). */
export const haRuleSchema = lazyObject(() => ({
  id: z.string().describe('`rule:<cluster>/<name>`.'),
  cluster: z.string(),
  name: z.string(),
  kind: openEnum(['nodeAffinity', 'resourceAffinity']).describe('The type of the rule.'),
  rawType: lenientText.describe('The raw Proxmox rule type.'),
  affinity: openEnum(['positive', 'negative']).describe(
    '`negative` on a node rule means "avoid these nodes"; on a resource rule "keep apart".',
  ),
  nodes: z.array(prioritizedNodeSchema).describe('The nodes of a node affinity rule.'),
  resources: z.array(z.string()).describe('Resource ids such as `vm:101`.'),
  strict: lenientFlag.describe(
    'For a node affinity rule, whether resources are restricted to its nodes. `null` if not reported.',
  ),
  disabled: lenientFlag.describe(
    'Whether the rule is disabled. `null` if not reported, in which case its effect is unknown.',
  ),
  comment: lenientText,
  order: lenientNumber.describe('Its position in the configuration file.'),
  errors: z
    .record(z.string(), z.array(z.string()))
    .catch({})
    .default({})
    .describe("Proxmox's errors by field, for a rule that HA ignores because it is infeasible."),
  reportsConflicts: wireName('conflictsTold', z.boolean().optional().catch(undefined)).describe(
    'False if the server does not report rule errors. An empty `errors` then does not prove that the rule is applied.',
  ),
  fromGroup: lenientText.describe(
    'Name of the group this rule came from (`ha-group-<group>`), while that group still exists.',
  ),
  digest: lenientText.describe('The checksum of the configuration file.'),
}));
export type HaRule = z.infer<typeof haRuleSchema>;

/** A guest managed by HA, combined from its status row and its configuration. States use Proxmox's names. */
export const haResourceSchema = lazyObject(() => ({
  id: z.string().describe('`ha:<cluster>/<sid>`.'),
  cluster: z.string(),
  sid: z.string().describe('`vm:101` or `ct:201`.'),
  kind: openEnum(['vm', 'ct']).describe('Whether it is a VM or a container.'),
  vmid: lenientNumber,
  name: lenientText.describe('Guest name, joined from the guest list.'),
  requestState: lenientText.describe('The raw requested state. Defaults to `started`.'),
  crmState: lenientText.describe('The raw CRM state. `null` if the CRM has not picked up the resource yet.'),
  state: lenientText.describe('The raw verbose state. `null` if no status row reported it.'),
  rawStatus: lenientText.describe('The unparsed status text.'),
  node: lenientText.describe(
    'The node that the CRM reports, which is the source node during a move. `null` if it reports none (`---`).',
  ),
  group: lenientText.describe('Its HA group.'),
  maxRestart: lenientNumber.describe('How often HA retries a failed start on the same node.'),
  maxRelocate: lenientNumber.describe('How often HA then tries another node.'),
  failback: lenientFlag.describe(
    'Whether it fails back to a preferred node. For a group member, the group decides. `null` if not reported.',
  ),
  comment: lenientText,
  target: lenientText.describe(
    'The migration target from the manager status. `null` if there is none or the status was not loaded.',
  ),
  maintenanceNode: lenientText.describe(
    'The node that it returns to after maintenance, from the manager status. `null` in the same cases as `target`.',
  ),
  configured: lenientFlag.describe(
    'Whether it is listed in the HA resource configuration. False while it is being removed.',
  ),
  stateSinceMs: lenientNumber.describe(
    'When the aggregator first saw the current `state`, in epoch milliseconds.',
  ),
}));
export type HaResource = z.infer<typeof haResourceSchema>;
