import type { HaGroup, HaRule, PrioritizedNode } from '../../contract/model/placement.ts';
import type { HaGroupOptions, HaRuleOptions } from '../../contract/operate/haConfigVerbs.ts';

/** Four things that a rule can ask for, as people choose them. */
export const ruleKinds = {
  apart: { label: 'Keep apart', detail: 'Each of them on another node, so that they do not fail together.' },
  together: { label: 'Keep together', detail: 'All of them on one node; they move together.' },
  prefer: { label: 'Prefer nodes', detail: 'On these nodes while one of them is up, otherwise anywhere.' },
  only: { label: 'Only on nodes', detail: 'Nowhere else, even when all of these nodes are down.' },
} as const;
export type RuleKind = keyof typeof ruleKinds;

/** A rule that somebody puts together. */
export interface RuleDraft {
  readonly kind: RuleKind;
  readonly resources: readonly string[];
  readonly nodes: HaGroupOptions['nodes'];
  readonly isDisabled: boolean;
  readonly comment: string;
}

/** A rule as something to change; `null` for one of a kind that this console does not write. */
export function draftOfRule(rule: HaRule): RuleDraft | null {
  const { kind, affinity, resources, nodes, strict, disabled, comment } = rule;
  if (kind === 'unknown' || affinity === 'unknown' || disabled === null) return null;
  if (kind === 'nodeAffinity' && (affinity === 'negative' || strict === null)) return null;
  return {
    kind:
      kind === 'resourceAffinity'
        ? affinity === 'negative'
          ? 'apart'
          : 'together'
        : strict
          ? 'only'
          : 'prefer',
    resources,
    nodes: nodesOf(nodes),
    isDisabled: disabled,
    comment: comment ?? '',
  };
}

/** A draft as it is sent. */
export function ruleOptions(draft: RuleDraft, digest: string | null): HaRuleOptions {
  const { kind, resources, nodes, isDisabled, comment } = draft;
  const common = {
    digest,
    resources: [...resources],
    ...(isDisabled ? { disabled: true } : {}),
    ...(comment === '' ? {} : { comment }),
  };
  return kind === 'apart' || kind === 'together'
    ? { ...common, type: 'resource-affinity', affinity: kind === 'apart' ? 'negative' : 'positive' }
    : { ...common, type: 'node-affinity', nodes: [...nodes], ...(kind === 'only' ? { strict: true } : {}) };
}

/** A draft as HA would report it, to foresee what comes of it. */
export function ruleOfDraft(draft: RuleDraft, cluster: string, name: string): HaRule {
  const { kind, resources, nodes, isDisabled, comment } = draft;
  const isAboutNodes = kind === 'prefer' || kind === 'only';
  return {
    id: `rule:${cluster}/${name}`,
    cluster,
    name,
    kind: isAboutNodes ? 'nodeAffinity' : 'resourceAffinity',
    rawType: isAboutNodes ? 'node-affinity' : 'resource-affinity',
    affinity: kind === 'apart' ? 'negative' : 'positive',
    nodes: isAboutNodes ? recordNodes(nodes) : [],
    resources: [...resources],
    strict: isAboutNodes ? kind === 'only' : null,
    disabled: isDisabled,
    comment: comment === '' ? null : comment,
    order: null,
    errors: {},
    fromGroup: null,
    digest: null,
  };
}

/** A group that somebody puts together. */
export interface GroupDraft {
  readonly nodes: HaGroupOptions['nodes'];
  readonly isRestricted: boolean;
  readonly hasFailback: boolean;
  readonly comment: string;
}

/** A group as something to change; `null` when it was not reported in full. */
export function draftOfGroup({ nodes, restricted, nofailback, comment }: HaGroup): GroupDraft | null {
  return restricted === null || nofailback === null
    ? null
    : { nodes: nodesOf(nodes), isRestricted: restricted, hasFailback: !nofailback, comment: comment ?? '' };
}

export function groupOptions(draft: GroupDraft, digest: string | null): HaGroupOptions {
  const { nodes, isRestricted, hasFailback, comment } = draft;
  return {
    digest,
    nodes: [...nodes],
    ...(isRestricted ? { restricted: true } : {}),
    ...(hasFailback ? {} : { nofailback: true }),
    ...(comment === '' ? {} : { comment }),
  };
}

export function groupOfDraft(draft: GroupDraft, cluster: string, name: string): HaGroup {
  const { nodes, isRestricted, hasFailback, comment } = draft;
  return {
    id: `group:${cluster}/${name}`,
    cluster,
    name,
    nodes: recordNodes(nodes),
    restricted: isRestricted,
    nofailback: !hasFailback,
    comment: comment === '' ? null : comment,
    digest: null,
  };
}

/** `pve1:2, pve2`, as Proxmox writes nodes with their priorities. */
export function nodesText(nodes: HaGroupOptions['nodes']): string {
  return nodes.map(({ name, priority = 0 }) => (priority === 0 ? name : `${name}:${priority}`)).join(', ');
}

/** Reads nodes with their priorities; a text says what is wrong. */
export function parseNodes(text: string, known: readonly string[]): HaGroupOptions['nodes'] | string {
  const nodes: HaGroupOptions['nodes'] = [];
  for (const part of text.split(/[,;\s]+/).filter((one) => one !== '')) {
    const [name = '', priority, ...rest] = part.split(':');
    if (!known.includes(name)) return `There is no node ${name}. Known: ${known.join(', ')}.`;
    if (rest.length > 0 || (priority !== undefined && !/^\d{1,3}$/.test(priority)))
      return `${part}: write a priority as ${name}:2, from 0 to 999.`;
    if (nodes.some((one) => one.name === name)) return `${name} is listed twice.`;
    nodes.push({
      name,
      ...(priority === undefined || Number(priority) === 0 ? {} : { priority: Number(priority) }),
    });
  }
  return nodes.length === 0 ? 'Name at least one node.' : nodes;
}

function nodesOf(nodes: readonly PrioritizedNode[]): HaGroupOptions['nodes'] {
  return nodes.map(({ name, priority }) => ({ name, ...(priority ? { priority } : {}) }));
}

function recordNodes(nodes: HaGroupOptions['nodes']): PrioritizedNode[] {
  return nodes.map(({ name, priority = 0 }) => ({ name, priority }));
}
