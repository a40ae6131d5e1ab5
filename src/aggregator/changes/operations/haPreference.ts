import { splitList } from '../../../pve/haConfig.ts';
import type { HaFacts } from '../probe/clusterFacts.ts';

/** Where HA wants a resource. */
export interface HaPreference {
  /** Group or rule that says so: "rule db-on-fast". */
  readonly by: string;
  /** Priority of each node that it names; higher is better. */
  readonly priorities: ReadonlyMap<string, number>;
  /** Whether no other node may have it. */
  readonly isStrict: boolean;
  /** Whether HA moves it back to a better node as soon as it can. */
  readonly returns: boolean;
}

/** The node preference of a resource; `null` for one that HA does not manage or that may be anywhere. */
export function haPreference({ resources, groups, rules }: HaFacts, sid: string): HaPreference | null {
  const entry = resources?.find((resource) => resource.sid === sid);
  if (entry === undefined || entry.state === 'ignored') return null;
  const group = groups?.find((one) => one.group === entry.group);
  if (group !== undefined)
    return {
      by: `group ${group.group}`,
      priorities: prioritiesOf(group.nodes),
      isStrict: group.restricted === true,
      returns: group.nofailback !== true,
    };
  const rule = rules?.find(
    (one) => one.type === 'node-affinity' && one.disable !== true && splitList(one.resources).includes(sid),
  );
  return rule === undefined
    ? null
    : {
        by: `rule ${rule.rule}`,
        priorities: prioritiesOf(rule.nodes),
        isStrict: rule.strict === true,
        returns: entry.failback !== false,
      };
}

/** Why HA would not leave a resource on a node; `null` when it would. */
export function haObjection(preference: HaPreference | null, from: string, to: string): string | null {
  if (preference === null) return null;
  const { by, priorities, isStrict, returns } = preference;
  const [here, there] = [priorities.get(from), priorities.get(to)];
  if (isStrict && there === undefined) return `is not allowed by ${by}: HA would bring the guest back`;
  return returns && here !== undefined && (there === undefined || there < here)
    ? `comes after ${from} in ${by}: HA would bring the guest back`
    : null;
}

/** `pve1:2,pve2`: a node without a number has priority 0. */
function prioritiesOf(nodes: string | null): Map<string, number> {
  return new Map(
    splitList(nodes).map((part) => {
      const [node = part, priority = '0'] = part.split(':');
      return [node, Number(priority) || 0];
    }),
  );
}
