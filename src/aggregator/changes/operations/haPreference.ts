import { splitList } from '../../../pve/haConfig.ts';
import type { HaFacts } from '../probe/clusterFacts.ts';
import { haStepMessages } from './haStepMessages.ts';
import { migrationCheckMessages } from './migrationCheckMessages.ts';

/** The node preferences that an HA group or node affinity rule sets for a resource. */
export interface HaPreference {
  /** The label of that group or rule. */
  readonly source: string;
  /** Priority of each listed node. Higher is preferred. */
  readonly priorities: ReadonlyMap<string, number>;
  /** Whether the resource is restricted to the listed nodes. */
  readonly isStrict: boolean;
  /** Whether HA moves the resource back to a higher-priority node. */
  readonly hasFailback: boolean;
}

/** Returns the node preferences of a resource; `null` if HA does not manage it or it has none. */
export function haPreference({ resources, groups, rules }: HaFacts, sid: string): HaPreference | null {
  const entry = resources?.find((resource) => resource.sid === sid);
  if (entry === undefined || entry.state === 'ignored') return null;
  const group = groups?.find((candidate) => candidate.group === entry.group);
  if (group !== undefined)
    return {
      source: haStepMessages.sectionLabel({ section: 'group', name: group.group }),
      priorities: prioritiesOf(group.nodes),
      isStrict: group.restricted === true,
      hasFailback: group.nofailback !== true,
    };
  const rule = rules?.find(
    (candidate) =>
      candidate.type === 'node-affinity' &&
      candidate.disable !== true &&
      splitList(candidate.resources).includes(sid),
  );
  return rule === undefined
    ? null
    : {
        source: haStepMessages.sectionLabel({ section: 'rule', name: rule.rule }),
        priorities: prioritiesOf(rule.nodes),
        isStrict: rule.strict === true,
        hasFailback: entry.failback !== false,
      };
}

/** Returns why HA would move a resource back from a target node, or `null` if it would stay. */
export function haFailbackBlocker(preference: HaPreference | null, from: string, to: string): string | null {
  if (preference === null) return null;
  const { source, priorities, isStrict, hasFailback } = preference;
  const [sourcePriority, targetPriority] = [priorities.get(from), priorities.get(to)];
  if (isStrict && targetPriority === undefined) return migrationCheckMessages.targetNotAllowed({ source });
  return hasFailback &&
    sourcePriority !== undefined &&
    (targetPriority === undefined || targetPriority < sourcePriority)
    ? migrationCheckMessages.targetHasLowerPriority({ node: from, source })
    : null;
}

/** Parses a list such as `pve1:2,pve2`. The default priority is 0. */
function prioritiesOf(nodes: string | null): Map<string, number> {
  return new Map(
    splitList(nodes).map((part) => {
      const [node = part, priority = '0'] = part.split(':');
      return [node, Number(priority) || 0];
    }),
  );
}
