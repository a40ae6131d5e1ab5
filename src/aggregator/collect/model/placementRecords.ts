import type { HaGroup, HaRule } from '../../../contract/model/placement.ts';
import { parsePrioritizedNodes, splitList } from '../../../pve/haConfig.ts';
import type { ClusterParts } from './clusterParts.ts';

/** Builds the records of HA groups and HA rules. */

/** Builds the HA group records of a cluster. */
export function buildGroups(parts: ClusterParts, key: string): HaGroup[] {
  return (parts.haGroups ?? []).map((group) => ({
    id: `group:${key}/${group.group}`,
    cluster: key,
    name: group.group,
    nodes: parsePrioritizedNodes(group.nodes),
    restricted: group.restricted,
    nofailback: group.nofailback,
    comment: group.comment,
    digest: group.digest,
  }));
}

/** Builds the HA rule records of a cluster. */
export function buildRules(parts: ClusterParts, key: string): HaRule[] {
  const groups = new Set(parts.haGroups?.map((group) => group.group));
  return (parts.haRules ?? []).map((rule) => {
    const kind =
      rule.type === 'node-affinity'
        ? 'nodeAffinity'
        : rule.type === 'resource-affinity'
          ? 'resourceAffinity'
          : 'unknown';
    const group = /^ha-group-(.+)$/.exec(rule.rule)?.[1];
    return {
      id: `rule:${key}/${rule.rule}`,
      cluster: key,
      name: rule.rule,
      kind,
      rawType: rule.type,
      affinity: ruleAffinity(rule.affinity, kind),
      nodes: parsePrioritizedNodes(rule.nodes),
      resources: splitList(rule.resources),
      strict: kind === 'nodeAffinity' ? rule.strict : null,
      disabled: rule.disable,
      comment: rule.comment,
      order: rule.order,
      errors: rule.errors,
      fromGroup: group !== undefined && groups.has(group) ? group : null,
      digest: rule.digest,
    };
  });
}

/** A node rule without an affinity is positive. Negative node rules exist since PVE 9.2.6. */
function ruleAffinity(value: string | null, kind: HaRule['kind']): HaRule['affinity'] {
  if (value === 'positive' || value === 'negative') return value;
  return value === null && kind === 'nodeAffinity' ? 'positive' : 'unknown';
}
