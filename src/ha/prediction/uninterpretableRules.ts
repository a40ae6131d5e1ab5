import type { HaGroup, HaRule } from '../../contract/model/placement.ts';
import { checkMessages } from '../checks/checkMessages.ts';
import { sanitizeName } from '../checks/formatNames.ts';
import { missingDataMessages } from '../checks/missingDataMessages.ts';
import { type AffinityRule, groupRuleId } from '../rules/affinityRules.ts';
import type { ClusterSnapshot } from './clusterSnapshot.ts';

/** Finds the HA rules and groups whose effect cannot be predicted. */

/** A rule or group whose effect cannot be determined. */
export interface UninterpretableRule {
  /** The rule ID. A group uses the ID of the rule that represents it. */
  readonly id: string;
  /** The HA resources that it lists. */
  readonly sids: readonly string[];
  /** One sentence for each problem. */
  readonly reasons: readonly string[];
}

/** Returns the rules and groups that are incomplete or not understood. */
export function uninterpretableRules({
  rules,
  groups,
  resources,
}: Pick<ClusterSnapshot, 'rules' | 'groups' | 'resources'>): UninterpretableRule[] {
  const groupNames = new Set(groups.map(({ name }) => name));
  const fromRules = rules
    // A rule that represents a group is checked through the group.
    .filter(({ disabled, fromGroup }) => !disabled && (fromGroup === null || !groupNames.has(fromGroup)))
    .map(
      (rule): UninterpretableRule => ({ id: rule.name, sids: rule.resources, reasons: ruleProblems(rule) }),
    );
  const fromGroups = groups.map(
    (group): UninterpretableRule => ({
      id: groupRuleId(group.name),
      sids: resources.filter((resource) => resource.group === group.name).map(({ sid }) => sid),
      reasons: groupProblems(group),
    }),
  );
  return [...fromRules, ...fromGroups].filter(({ reasons }) => reasons.length > 0);
}

/**
 * Returns these resources and every resource that is linked to them by a chain of rules. A conflict in one rule can
 * make HA ignore the other rules of its resources.
 */
export function connectedResources(
  sids: Iterable<string>,
  rules: readonly AffinityRule[],
): ReadonlySet<string> {
  const connected = new Set(sids);
  for (let previousSize = 0; previousSize !== connected.size; ) {
    previousSize = connected.size;
    for (const { resources } of rules)
      if ([...resources].some((sid) => connected.has(sid))) for (const sid of resources) connected.add(sid);
  }
  return connected;
}

function groupProblems(group: HaGroup): string[] {
  const reasons = priorityProblems(checkMessages.groupLabel, group);
  if (group.nodes.length === 0)
    reasons.push(missingDataMessages.groupNodesMissing({ group: sanitizeName(group.name) }));
  if (group.restricted === null)
    reasons.push(missingDataMessages.groupRestrictedMissing({ group: sanitizeName(group.name) }));
  return reasons;
}

function ruleProblems(rule: HaRule): string[] {
  const { name, kind, affinity, strict, disabled } = rule;
  const reasons = priorityProblems(checkMessages.ruleLabel, rule);
  // Proxmox allows no rule without resources and no node affinity rule without nodes.
  if (kind !== 'unknown' && rule.resources.length === 0)
    reasons.push(missingDataMessages.ruleResourcesMissing({ rule: sanitizeName(name) }));
  if (kind === 'nodeAffinity' && rule.nodes.length === 0)
    reasons.push(missingDataMessages.ruleNodesMissing({ rule: sanitizeName(name) }));
  if (disabled === null) reasons.push(missingDataMessages.ruleDisabledMissing({ rule: sanitizeName(name) }));
  if (kind === 'unknown' || affinity === 'unknown')
    reasons.push(missingDataMessages.ruleTypeUnsupported({ rule: sanitizeName(name) }));
  else if (kind === 'nodeAffinity' && strict === null)
    reasons.push(missingDataMessages.ruleStrictMissing({ rule: sanitizeName(name) }));
  return reasons;
}

function priorityProblems(
  label: typeof checkMessages.ruleLabel,
  { name, nodes }: HaRule | HaGroup,
): string[] {
  return nodes
    .filter(({ priority }) => !isValidPriority(priority))
    .map((node) =>
      missingDataMessages.invalidPriority({
        rule: label({ name: sanitizeName(name) }),
        node: sanitizeName(node.name),
      }),
    );
}

/** Proxmox accepts non-negative integers. The model uses 0 if no priority is given. */
function isValidPriority(priority: number | null): boolean {
  return priority !== null && Number.isInteger(priority) && priority >= 0;
}
