import { parseBoolean, parseNodePriorities, type Section, splitList } from '../../../ha/rules/sections.ts';
import type { HaGroup, HaRule } from '../model.ts';

/** Converts simulated HA groups and rules to and from the configuration sections of the HA engine. */

/** Converts a Proxmox VE 8 HA group to a configuration section for the HA engine. */
export function sectionOfGroup({ group, nodes, restricted, nofailback, comment }: HaGroup): Section {
  return {
    type: 'group',
    id: group,
    properties: {
      nodes: nodesText(nodes),
      ...(restricted === 1 ? { restricted: '1' } : {}),
      ...(nofailback === 1 ? { nofailback: '1' } : {}),
      ...(comment === undefined ? {} : { comment }),
    },
  };
}

/** Converts a Proxmox VE 9 HA rule to a configuration section. */
export function sectionOfRule(rule: HaRule): Section {
  const common = {
    resources: rule.resources.join(','),
    ...(rule.disable === 1 ? { disable: '1' } : {}),
    ...(rule.comment === undefined ? {} : { comment: rule.comment }),
  };
  const specific: Section['properties'] =
    rule.type === 'resource-affinity'
      ? { affinity: rule.affinity }
      : { nodes: nodesText(rule.nodes), ...(rule.strict === 1 ? { strict: '1' } : {}) };
  return { type: rule.type, id: rule.rule, properties: { ...common, ...specific } };
}

/** Converts a section that the engine wrote to a rule; `null` if it is not a rule. */
export function ruleOfSection({ type, id, properties }: Section): HaRule | null {
  const { affinity } = properties;
  const common = {
    rule: id,
    resources: splitList(properties.resources),
    ...(parseBoolean(properties.disable) ? { disable: 1 as const } : {}),
    ...(properties.comment === undefined ? {} : { comment: properties.comment }),
  };
  if (type === 'node-affinity')
    return {
      type,
      ...common,
      nodes: parseNodePriorities(properties.nodes),
      ...(parseBoolean(properties.strict) ? { strict: 1 as const } : {}),
    };
  if (type !== 'resource-affinity' || (affinity !== 'positive' && affinity !== 'negative')) return null;
  return { type, ...common, affinity };
}

function nodesText(nodes: ReadonlyMap<string, number>): string {
  return [...nodes].map(([node, priority]) => (priority === 0 ? node : `${node}:${priority}`)).join(',');
}
