import type { HaGroup, HaRule, PrioritizedNode } from '../../contract/model/placement.ts';
import type { HaGroupOptions } from '../../contract/operate/haOperations.ts';
import type { HaRuleOptions } from '../../contract/operate/haSchemas.ts';
import { haImpactMessages } from './haImpactMessages.ts';

/** Editable drafts of HA rules and groups, and their conversion to and from records and request options. */

/** The kinds of rules that the user can choose from. */
export const ruleKinds = {
  apart: { label: haImpactMessages.keepApart(), detail: haImpactMessages.keepApartDetail() },
  together: { label: haImpactMessages.keepTogether(), detail: haImpactMessages.keepTogetherDetail() },
  prefer: { label: haImpactMessages.preferNodes(), detail: haImpactMessages.preferNodesDetail() },
  only: { label: haImpactMessages.onlyNodes(), detail: haImpactMessages.onlyNodesDetail() },
} as const;
export type RuleKind = keyof typeof ruleKinds;

/** A rule that the user is editing. */
export interface RuleDraft {
  readonly kind: RuleKind;
  readonly resources: readonly string[];
  readonly nodes: HaGroupOptions['nodes'];
  readonly isDisabled: boolean;
  readonly comment: string;
}

/** Converts a rule to a draft. Returns `null` if the extension cannot edit this kind of rule. */
export function ruleToDraft(rule: HaRule): RuleDraft | null {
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
    nodes: toDraftNodes(nodes),
    isDisabled: disabled,
    comment: comment ?? '',
  };
}

/** Converts a rule draft to the options of a request. */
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

/** A group that the user is editing. */
export interface GroupDraft {
  readonly nodes: HaGroupOptions['nodes'];
  readonly isRestricted: boolean;
  readonly hasFailback: boolean;
  readonly comment: string;
}

/** Converts a group to a draft. Returns `null` if some of its settings were not reported. */
export function groupToDraft({ nodes, restricted, nofailback, comment }: HaGroup): GroupDraft | null {
  return restricted === null || nofailback === null
    ? null
    : {
        nodes: toDraftNodes(nodes),
        isRestricted: restricted,
        hasFailback: !nofailback,
        comment: comment ?? '',
      };
}

/** Converts a group draft to the options of a request. */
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

/** Formats nodes and their priorities in Proxmox's syntax: `pve1:2, pve2`. */
export function nodesText(nodes: HaGroupOptions['nodes']): string {
  return nodes.map(({ name, priority = 0 }) => (priority === 0 ? name : `${name}:${priority}`)).join(', ');
}

function toDraftNodes(nodes: readonly PrioritizedNode[]): HaGroupOptions['nodes'] {
  return nodes.map(({ name, priority }) => ({ name, ...(priority ? { priority } : {}) }));
}
