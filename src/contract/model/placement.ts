import * as z from 'zod';
import { lenientFlag, lenientNumber, lenientText, openEnum } from '../lenient.ts';
import { wireName } from '../wireNames.ts';

/** The records of HA groups, rules and resources. */

/** The ID of an HA resource, `vm:101` or `ct:201`. */
export const sidPattern = /^(vm|ct):[1-9]\d{0,8}$/;

/** A node listed in a group or rule. A higher priority wins. */
export const prioritizedNodeSchema = z.object({ name: z.string(), priority: lenientNumber });
export type PrioritizedNode = z.infer<typeof prioritizedNodeSchema>;

/** An HA group (PVE 8 and older, or PVE 9 before its groups moved to rules). */
export const haGroupSchema = z.object({
  /** `group:<cluster>/<name>`. */
  id: z.string(),
  cluster: z.string(),
  name: z.string(),
  nodes: z.array(prioritizedNodeSchema),
  /** Whether resources are restricted to these nodes. `null` if not reported. */
  restricted: lenientFlag,
  /** Whether resources stay in place when a preferred node comes back. `null` if not reported. */
  nofailback: lenientFlag,
  comment: lenientText,
  digest: lenientText,
});
export type HaGroup = z.infer<typeof haGroupSchema>;

/** An HA rule (PVE 9). */
export const haRuleSchema = z.object({
  /** `rule:<cluster>/<name>`. */
  id: z.string(),
  cluster: z.string(),
  name: z.string(),
  kind: openEnum(['nodeAffinity', 'resourceAffinity']),
  /** The raw Proxmox rule type. */
  rawType: lenientText,
  /** `negative` on a node rule means "avoid these nodes"; on a resource rule "keep apart". */
  affinity: openEnum(['positive', 'negative']),
  nodes: z.array(prioritizedNodeSchema),
  /** Resource ids such as `vm:101`. */
  resources: z.array(z.string()),
  /** For a node affinity rule, whether resources are restricted to its nodes. `null` if not reported. */
  strict: lenientFlag,
  /** Whether the rule is disabled. `null` if not reported, in which case its effect is unknown. */
  disabled: lenientFlag,
  comment: lenientText,
  order: lenientNumber,
  /** Proxmox's errors by field, for a rule that HA ignores because it is infeasible. */
  errors: z.record(z.string(), z.array(z.string())).catch({}).default({}),
  /** False if the server does not report rule errors. An empty `errors` then does not prove that the rule is applied. */
  reportsConflicts: wireName('conflictsTold', z.boolean().optional().catch(undefined)),
  /** Name of the group this rule came from (`ha-group-<group>`), while that group still exists. */
  fromGroup: lenientText,
  digest: lenientText,
});
export type HaRule = z.infer<typeof haRuleSchema>;

/** A guest managed by HA, combined from its status row and its configuration. States use Proxmox's names. */
export const haResourceSchema = z.object({
  /** `ha:<cluster>/<sid>`. */
  id: z.string(),
  cluster: z.string(),
  /** `vm:101` or `ct:201`. */
  sid: z.string(),
  kind: openEnum(['vm', 'ct']),
  vmid: lenientNumber,
  /** Guest name, joined from the guest list. */
  name: lenientText,
  /** The raw requested state. Defaults to `started`. */
  requestState: lenientText,
  /** The raw CRM state. `null` if the CRM has not picked up the resource yet. */
  crmState: lenientText,
  /** The raw verbose state. `null` if no status row reported it. */
  state: lenientText,
  /** The unparsed status text. */
  rawStatus: lenientText,
  /** The node that the CRM reports, which is the source node during a move. `null` if it reports none (`---`). */
  node: lenientText,
  group: lenientText,
  maxRestart: lenientNumber,
  maxRelocate: lenientNumber,
  /** Whether it fails back to a preferred node. For a group member, the group decides. `null` if not reported. */
  failback: lenientFlag,
  comment: lenientText,
  /** The migration target from the manager status. `null` if there is none or the status was not loaded. */
  target: lenientText,
  /** The node that it returns to after maintenance, from the manager status. `null` in the same cases as `target`. */
  maintenanceNode: lenientText,
  /** Whether it is listed in the HA resource configuration. False while it is being removed. */
  configured: lenientFlag,
  /** When the aggregator first saw the current `state`, in epoch milliseconds. */
  stateSinceMs: lenientNumber,
});
export type HaResource = z.infer<typeof haResourceSchema>;
