import type { HaGroupOptions, HaRuleOptions } from '../../../../contract/operate/haConfigVerbs.ts';
import {
  type PveHaGroup,
  type PveHaRule,
  parsePrioritizedNodes,
  splitList,
} from '../../../../pve/haConfig.ts';
import type { PveParams } from '../../../../pve/pveClient.ts';
import { haGroups, haRules, type OperatedSection } from '../operatedHaSection.ts';
import type { VerbObstacle } from '../verb.ts';
import { keepingSecrets } from './keepSecrets.ts';
import { type SectionVerbs, sectionVerbs } from './sectionVerbs.ts';

type Nodes = HaGroupOptions['nodes'];

/** `pve1:2,pve2`: priority 0 is not written. */
function nodesText(nodes: Nodes): string {
  return nodes.map(({ name, priority = 0 }) => (priority === 0 ? name : `${name}:${priority}`)).join(',');
}

function sameNodes(text: string | null, nodes: Nodes): boolean {
  const listed = parsePrioritizedNodes(text).map(({ name, priority }) => `${name}:${priority}`);
  return (
    listed.sort().join() ===
    nodes
      .map(({ name, priority = 0 }) => `${name}:${priority}`)
      .sort()
      .join()
  );
}

/** Flags and texts as Proxmox takes them: what is on or said is set, what was so and is not any more is taken away. */
function switchParams(
  wanted: Readonly<Record<string, boolean | string | undefined>>,
  entry: Readonly<Record<string, unknown>> | null,
): PveParams {
  const isSet = (value: unknown): boolean => value !== undefined && value !== false && value !== '';
  const dropped = Object.keys(wanted).filter(
    (key) => !isSet(wanted[key]) && isSet(entry?.[key]) && entry?.[key] !== null,
  );
  return {
    ...Object.fromEntries(
      Object.entries(wanted).flatMap(([key, value]) =>
        isSet(value) ? [[key, value === true ? 1 : String(value)]] : [],
      ),
    ),
    ...(dropped.length === 0 ? {} : { delete: dropped.join(',') }),
  };
}

/** Names that the cluster or its HA does not have. */
function strangers(
  { facts }: OperatedSection<unknown>,
  nodes: Nodes,
  resources: readonly string[] = [],
): VerbObstacle | null {
  const node = nodes.find(({ name }) => !facts.nodes.some((known) => known.name === name));
  if (node !== undefined) return { code: 'node_unknown', message: `This cluster has no node ${node.name}.` };
  const sid = resources.find((one) => facts.ha.resources?.some((known) => known.sid === one) === false);
  return sid === undefined
    ? null
    : { code: 'not_ha_managed', message: `HA does not manage ${sid}. Add it to HA first.` };
}

const groups: SectionVerbs<PveHaGroup, HaGroupOptions> = sectionVerbs({
  word: 'group',
  on: haGroups,
  path: '/cluster/ha/groups',
  notOffered: 'This cluster has HA rules, and no groups any more.',
  isSame: (entry, { nodes, restricted = false, nofailback = false }) =>
    sameNodes(entry.nodes, nodes) && entry.restricted === restricted && entry.nofailback === nofailback,
  params: ({ nodes, restricted, nofailback, comment }, entry) => ({
    nodes: nodesText(nodes),
    ...switchParams({ restricted, nofailback, comment: comment?.trim() }, entry),
  }),
  misfit: (group, { nodes }) => strangers(group, nodes),
  keeps({ facts, name }) {
    const members = (facts.ha.resources ?? []).filter(({ group }) => group === name);
    const [first] = members;
    return first === undefined
      ? null
      : {
          code: 'group_used',
          message: `Group ${name} still has ${first.sid}${members.length > 1 ? ` and ${members.length - 1} more` : ''}. Take them out of it first.`,
        };
  },
});

const rules: SectionVerbs<PveHaRule, HaRuleOptions> = sectionVerbs({
  word: 'rule',
  on: haRules,
  path: '/cluster/ha/rules',
  notOffered: 'This cluster has HA groups, not rules: those come with Proxmox VE 9.',
  isSame: (entry, options) =>
    entry.type === options.type &&
    splitList(entry.resources).sort().join() === [...options.resources].sort().join() &&
    entry.disable === (options.disabled ?? false) &&
    (options.type === 'node-affinity'
      ? sameNodes(entry.nodes, options.nodes) && entry.strict === (options.strict ?? false)
      : entry.affinity === options.affinity),
  params(options, entry) {
    const { type, resources, disabled: disable } = options;
    const comment = options.comment?.trim();
    return {
      type,
      resources: resources.join(','),
      ...(options.type === 'node-affinity'
        ? {
            nodes: nodesText(options.nodes),
            ...switchParams({ strict: options.strict, disable, comment }, entry),
          }
        : { affinity: options.affinity, ...switchParams({ disable, comment }, entry) }),
    };
  },
  misfit: (rule, options) =>
    rule.entry === null || rule.entry.type === options.type
      ? strangers(rule, options.type === 'node-affinity' ? options.nodes : [], options.resources)
      : {
          code: 'other_type',
          message: `Rule ${rule.name} has another type (${rule.entry.type}), which cannot change. Delete it and create a new one.`,
        },
  keeps: () => null,
});

export const groupVerbs: typeof groups = { ...groups, change: keepingSecrets(groups.change) };
export const ruleVerbs: typeof rules = { ...rules, change: keepingSecrets(rules.change) };
