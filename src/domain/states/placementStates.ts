import { formatNameList } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { HaGroup, HaRule, PrioritizedNode } from '../../contract/model/placement.ts';
import type { StateView } from '../../contract/stateView.ts';
import { isRejected } from '../../ha/prediction/clusterSnapshot.ts';
import { placementStateMessages as messages } from './placementStateMessages.ts';
import { stateMessages } from './stateMessages.ts';
import { stateView } from './states.ts';

/** Describes HA rules and groups, and maps them to display states. */

const maxViolationsShown = 3;

/** Returns the state of an HA rule, given its current violations (see {@link ruleViolations}). */
export function ruleState(rule: HaRule, violations: readonly string[] = []): StateView {
  if (rule.disabled === true)
    return stateView(messages.disabled, 'off', 'circle-slash', messages.disabledExplanation());
  if (isRejected(rule)) return ignoredRuleState(rule);
  if (rule.disabled === null)
    return stateView(
      messages.statusUnknown,
      'unknown',
      'question',
      messages.disabledUnknownExplanation(),
      stateMessages.checkInProxmox(),
    );
  if (violations.length > 0) return violatedRuleState(violations);
  if (rule.fromGroup !== null)
    return stateView(
      messages.fromGroup.message({ group: plainText(rule.fromGroup, 60) }),
      'neutral',
      'references',
      messages.fromGroupExplanation(),
    );
  if (rule.kind === 'unknown' || rule.affinity === 'unknown')
    return stateView(
      messages.unknownType,
      'unknown',
      'question',
      messages.unknownTypeExplanation(),
      stateMessages.checkInProxmox(),
    );
  if (rule.reportsConflicts === false)
    return stateView(
      messages.statusUnknown,
      'unknown',
      'question',
      messages.conflictsUnknownExplanation(),
      messages.conflictsUnknownNextStep(),
    );
  return stateView(messages.active, 'neutral', 'law', messages.ruleActiveExplanation());
}

function ignoredRuleState(rule: HaRule): StateView {
  const conflicts = Object.values(rule.errors).flat();
  const reason = plainText(conflicts.map((conflict) => plainText(conflict, 200)).join(' '), 300);
  const sentences = [
    messages.ignoredExplanation(),
    ...(reason === '' ? [] : [messages.proxmoxReason({ reason })]),
  ];
  return stateView(messages.ignored, 'warn', 'warning', sentences.join(' '), messages.ignoredNextStep());
}

function violatedRuleState(violations: readonly string[]): StateView {
  const count = violations.length - maxViolationsShown;
  const displayed = [
    ...violations.slice(0, maxViolationsShown),
    ...(count > 0 ? [messages.moreViolations({ count })] : []),
  ];
  return stateView(
    messages.violated,
    'warn',
    'warning',
    messages.violatedExplanation({ violations: displayed.join('; ') }),
    messages.violatedNextStep(),
  );
}

/** Returns the state of an HA group. */
export function groupState({ restricted }: HaGroup, isMigratedToRule: boolean): StateView {
  if (isMigratedToRule)
    return {
      ...stateView(messages.groupMigrated, 'neutral', 'references', messages.groupMigratedExplanation()),
      shortLabel: messages.active(),
    };
  if (restricted === null)
    return stateView(messages.active, 'neutral', 'layers', messages.groupRestrictionUnknownExplanation());
  return stateView(
    messages.active,
    'neutral',
    'layers',
    restricted ? messages.groupRestrictedExplanation() : messages.groupPreferredExplanation(),
  );
}

/**
 * Describes the constraint of a rule: "Keep apart", "Prefer pve1, then pve2", "Never on pve4".
 *
 * @param nodesText replaces the list of nodes.
 */
export function describeRule(rule: HaRule, nodesText?: string): string {
  if (rule.kind === 'resourceAffinity') {
    if (rule.affinity === 'unknown') return rawType(rule);
    return rule.affinity === 'negative' ? messages.keepSeparate() : messages.keepTogether();
  }
  if (rule.kind !== 'nodeAffinity' || rule.affinity === 'unknown') return rawType(rule);
  const describe = rule.affinity === 'negative' ? describeAvoidedNodes : describePreferredNodes;
  return describe(rule.strict, nodesText ?? formatNodePriorities(rule.nodes));
}

/**
 * Describes the constraint of a group: "Only on pve1", "Prefer pve1, then pve2".
 *
 * @param nodesText replaces the list of nodes.
 */
export function describeGroup({ restricted, nodes }: HaGroup, nodesText?: string): string {
  return describePreferredNodes(restricted, nodesText ?? formatNodePriorities(nodes));
}

function describePreferredNodes(isStrict: boolean | null, nodes: string): string {
  if (isStrict === null) return messages.onlyOrPreferNodes({ nodes });
  return isStrict ? messages.onlyNodes({ nodes }) : messages.preferNodes({ nodes });
}

function describeAvoidedNodes(isStrict: boolean | null, nodes: string): string {
  if (isStrict === null) return messages.neverOrAvoidNodes({ nodes });
  return isStrict ? messages.neverNodes({ nodes }) : messages.avoidNodes({ nodes });
}

function rawType(rule: HaRule): string {
  return rule.rawType === null ? messages.typeNotReported() : plainText(rule.rawType, 60);
}

/** Lists nodes by descending priority: "pve1, pve2, then pve3". Nodes with an unknown priority come last. */
export function formatNodePriorities(nodes: readonly PrioritizedNode[]): string {
  if (nodes.length === 0) return messages.noNodes();
  const namesWithPriority = (priority: number | null): string =>
    nodes
      .filter((node) => node.priority === priority)
      .map(({ name }) => plainText(name, 60))
      .sort()
      .join(', ');
  const priorities = new Set(nodes.map(({ priority }) => priority));
  const levels = [...priorities]
    .filter((priority) => priority !== null)
    .sort((a, b) => b - a)
    .map(namesWithPriority);
  const unranked = priorities.has(null) ? messages.unknownPriority({ nodes: namesWithPriority(null) }) : null;
  if (levels.length === 0) return unranked ?? '';
  const ranked = levels.reduce((higher, lower) => messages.priorityOrder({ higher, lower }));
  return unranked === null ? ranked : messages.pair({ first: ranked, second: unranked });
}

/** A resource of a rule and the node that the CRM has placed it on; `node` is `null` if not reported. */
export interface PlacedMember {
  readonly sid: string;
  readonly node: string | null;
  /** Only started resources can violate a rule. */
  readonly started: boolean;
}

/**
 * Describes each way in which the current placement violates a rule. Non-strict node rules are preferences and cannot
 * be violated. Resources whose node was not reported are skipped.
 */
export function ruleViolations(rule: HaRule, members: readonly PlacedMember[]): string[] {
  if (rule.disabled !== false || Object.keys(rule.errors).length > 0) return [];
  const placed = members.flatMap(({ sid, node, started }) =>
    started && node !== null ? [{ sid, node }] : [],
  );
  if (rule.kind === 'nodeAffinity') {
    if (rule.strict !== true || rule.affinity === 'unknown') return [];
    const listedNodes = new Set(rule.nodes.map((node) => node.name));
    return placed
      .filter(({ node }) => listedNodes.has(node) === (rule.affinity === 'negative'))
      .map(({ sid, node }) => describePlacement([sid], node));
  }
  if (rule.kind !== 'resourceAffinity') return [];
  const byNode = new Map<string, string[]>();
  for (const { sid, node } of placed) byNode.set(node, [...(byNode.get(node) ?? []), sid]);
  if (rule.affinity === 'positive') {
    return byNode.size < 2
      ? []
      : [[...byNode].map(([node, sids]) => describePlacement(sids, node)).join(', ')];
  }
  if (rule.affinity === 'negative') {
    return [...byNode]
      .filter(([, sids]) => sids.length > 1)
      .map(([node, sids]) =>
        messages.resourcesShareNode({ resources: formatSids(sids), node: plainText(node, 60) }),
      );
  }
  return [];
}

function describePlacement(sids: readonly string[], node: string): string {
  return messages.resourceOnNode({
    resources: formatSids(sids),
    count: sids.length,
    node: plainText(node, 60),
  });
}

function formatSids(sids: readonly string[]): string {
  return formatNameList(sids, sids.length <= 4 ? 4 : 3);
}
