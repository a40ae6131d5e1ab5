import type { ClusterStore, HaRule } from './model.ts';

/** Returns the HA manager's errors for an infeasible rule, by field; null if the rule is feasible. */
export function ruleErrors(rule: HaRule, store: ClusterStore): Record<string, string[]> | null {
  if (rule.type === 'node-affinity') {
    return null;
  }
  const texts: string[] = [];
  if (rule.resources.length < 2) texts.push('rule is ineffective as there are less than two resources');
  // Only nodes in the manager's status count, so there are none before its first run.
  const available = Object.keys(store.managerStatus?.node_status ?? {}).length;
  if (rule.affinity === 'negative' && rule.resources.length > available) {
    texts.push('rule defines more resources than available nodes');
  }
  const opposite = rule.affinity === 'positive' ? 'negative' : 'positive';
  for (const other of store.rules.values()) {
    if (other.type !== 'resource-affinity' || other.affinity !== opposite || other.disable !== undefined)
      continue;
    if (other.resources.filter((sid) => rule.resources.includes(sid)).length >= 2) {
      texts.push(`rule shares two or more resources with a ${opposite} resource affinity rule`);
    }
  }
  return texts.length === 0 ? null : { resources: texts };
}
