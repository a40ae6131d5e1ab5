import { compareCodeUnits, type ServiceConfig } from '../haRecords.ts';
import { parseBoolean, parseNodePriorities, type Section, splitList } from './sections.ts';

/** Parses HA affinity rules, and converts HA groups to rules. */

/** A rule under which services prefer certain nodes or, if strict, require them. */
export interface NodeAffinityRule {
  readonly kind: 'node';
  readonly id: string;
  readonly resources: Set<string>;
  readonly nodes: ReadonlyMap<string, number>;
  readonly isStrict: boolean;
}

/** A rule that keeps services together or apart. */
export interface ResourceAffinityRule {
  readonly kind: 'resource';
  readonly id: string;
  readonly resources: Set<string>;
  readonly isPositive: boolean;
}

export type AffinityRule = NodeAffinityRule | ResourceAffinityRule;

/** Parses rule sections, skipping those that are disabled, incomplete or of an unknown type. */
export function readRules(sections: readonly Section[]): AffinityRule[] {
  return sections.flatMap(({ type, id, properties }): AffinityRule[] => {
    if (properties.disable !== undefined || properties.resources === undefined) return [];
    const resources = new Set(splitList(properties.resources));
    if (type === 'node-affinity') {
      if (properties.nodes === undefined) return [];
      const nodes = parseNodePriorities(properties.nodes);
      return [{ kind: 'node', id, resources, nodes, isStrict: parseBoolean(properties.strict) }];
    }
    const { affinity } = properties;
    if (type !== 'resource-affinity' || (affinity !== 'positive' && affinity !== 'negative')) return [];
    return [{ kind: 'resource', id, resources, isPositive: affinity === 'positive' }];
  });
}

/** Returns the ID of the rule that represents a group. */
export function groupRuleId(group: string): string {
  return `ha-group-${group}`;
}

/** Converts a Proxmox VE 8 group to the equivalent node affinity rule. */
export function groupToRule(group: Section, members: readonly string[]): NodeAffinityRule {
  return {
    kind: 'node',
    id: groupRuleId(group.id),
    resources: new Set(members),
    nodes: parseNodePriorities(group.properties.nodes),
    isStrict: parseBoolean(group.properties.restricted),
  };
}

/** Converts all groups that have members to rules. */
export function groupsToRules(
  groups: readonly Section[],
  services: Readonly<Record<string, ServiceConfig>>,
): NodeAffinityRule[] {
  return groups.flatMap((group) => {
    const members = Object.keys(services)
      .filter((sid) => services[sid]?.group === group.id)
      .sort(compareCodeUnits);
    return members.length === 0 ? [] : [groupToRule(group, members)];
  });
}

/** Groups positive rules that share a service. Each rule joins the earliest group that it overlaps. */
export function groupPositiveRules(rules: readonly ResourceAffinityRule[]): ResourceAffinityRule[][] {
  const firstSid = (rule: ResourceAffinityRule): string =>
    [...rule.resources].sort(compareCodeUnits)[0] ?? '';
  const ordered = [...rules].sort(
    (a, b) => compareCodeUnits(firstSid(a), firstSid(b)) || compareCodeUnits(a.id, b.id),
  );
  const groups: ResourceAffinityRule[][] = [];
  /** The index of the first group that contains each resource. */
  const groupOf = new Map<string, number>();
  for (const rule of ordered) {
    const groupIndex = Math.min(
      groups.length,
      ...[...rule.resources].map((sid) => groupOf.get(sid) ?? Infinity),
    );
    const group = groups[groupIndex] ?? [];
    groups[groupIndex] = group;
    group.push(rule);
    for (const sid of rule.resources) groupOf.set(sid, Math.min(groupIndex, groupOf.get(sid) ?? groupIndex));
  }
  return groups;
}

export function intersects(a: ReadonlySet<string>, b: ReadonlySet<string>): boolean {
  return [...a].some((item) => b.has(item));
}

export function isPositive(rule: AffinityRule): rule is ResourceAffinityRule {
  return rule.kind === 'resource' && rule.isPositive;
}

export function isNegative(rule: AffinityRule): rule is ResourceAffinityRule {
  return rule.kind === 'resource' && !rule.isPositive;
}
