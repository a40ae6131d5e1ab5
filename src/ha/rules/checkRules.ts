import {
  type AffinityRule,
  groupPositiveRules,
  isNegative,
  isPositive,
  type NodeAffinityRule,
} from './affinityRules.ts';

/** The rule feasibility checks of Proxmox VE 9. */
export const ruleChecks = [
  /** A service is in more than one node affinity rule. */
  'severalNodeRules',
  /** A resource affinity rule has fewer than two services. */
  'tooFewResources',
  /** More services must be kept apart than there are nodes. */
  'moreApartThanNodes',
  /** A service in a resource affinity rule is also in a node affinity rule that uses several priorities. */
  'prioritiesWithResourceRule',
  /** One rule keeps services together and another keeps them apart. */
  'togetherAndApart',
  /** Services that are kept together are in different node affinity rules. */
  'togetherInSeveralNodeRules',
  /** Services that are kept apart have fewer allowed nodes than they need. */
  'apartOnTooFewNodes',
] as const;
export type RuleCheck = (typeof ruleChecks)[number];

/** Rules that fail a check, with the services involved. */
export interface RuleConflict {
  readonly check: RuleCheck;
  readonly rules: readonly AffinityRule[];
  readonly resources: readonly string[];
}

/** Returns the rules that HA ignores because they are infeasible or conflict. */
export function findInfeasibleRules(rules: readonly AffinityRule[], nodeCount: number): Set<AffinityRule> {
  return new Set(findConflicts(rules, nodeCount).flatMap((conflict) => conflict.rules));
}

/**
 * Runs the feasibility checks of Proxmox VE 9. Every check sees the full set of rules.
 *
 * @param nodeCount the number of nodes that the HA manager knows.
 */
export function findConflicts(rules: readonly AffinityRule[], nodeCount: number): RuleConflict[] {
  const rulesByResource = byResource(rules.filter((rule) => rule.kind === 'node'));
  const nodeRulesOf = (resources: Iterable<string>): NodeAffinityRule[] => [
    ...new Set([...resources].flatMap((sid) => rulesByResource.get(sid) ?? [])),
  ];
  const hasNodeRule = (sid: string): boolean => rulesByResource.has(sid);
  const conflicts = findOverlappingNodeRules(rulesByResource);

  for (const rule of rules) {
    if (rule.kind !== 'resource') continue;
    const resources = [...rule.resources];
    if (resources.length < 2) conflicts.push({ check: 'tooFewResources', rules: [rule], resources });
    if (!rule.isPositive && resources.length > nodeCount)
      conflicts.push({ check: 'moreApartThanNodes', rules: [rule], resources });
    const nodeRules = nodeRulesOf(resources);
    if (nodeRules.some(({ nodes }) => new Set(nodes.values()).size > 1))
      conflicts.push({
        check: 'prioritiesWithResourceRule',
        rules: [rule, ...nodeRules],
        resources: resources.filter(hasNodeRule),
      });
  }

  const negatives = rules.filter(isNegative);
  const negativesByResource = byResource(negatives);
  for (const group of groupPositiveRules(rules.filter(isPositive))) {
    const union = new Set(group.flatMap(({ resources }) => [...resources]));
    for (const negative of new Set([...union].flatMap((sid) => negativesByResource.get(sid) ?? []))) {
      const sharedSids = [...negative.resources].filter((sid) => union.has(sid));
      if (sharedSids.length >= 2)
        conflicts.push({ check: 'togetherAndApart', rules: [...group, negative], resources: sharedSids });
    }
    const nodeRules = nodeRulesOf(union);
    if (nodeRules.length > 1)
      conflicts.push({
        check: 'togetherInSeveralNodeRules',
        rules: [...group, ...nodeRules],
        resources: [...union].filter(hasNodeRule),
      });
  }

  for (const negative of negatives) {
    const nodeRules = nodeRulesOf(negative.resources);
    const nodes = new Set(nodeRules.flatMap((rule) => [...rule.nodes.keys()]));
    const resources = [...negative.resources].filter(hasNodeRule);
    if (nodes.size < resources.length)
      conflicts.push({ check: 'apartOnTooFewNodes', rules: [negative, ...nodeRules], resources });
  }
  return conflicts;
}

function byResource<Rule extends AffinityRule>(rules: readonly Rule[]): Map<string, Rule[]> {
  const rulesByResource = new Map<string, Rule[]>();
  for (const rule of rules)
    for (const sid of rule.resources) {
      const existing = rulesByResource.get(sid);
      if (existing === undefined) rulesByResource.set(sid, [rule]);
      else existing.push(rule);
    }
  return rulesByResource;
}

/** Returns one conflict per set of overlapping rules, regardless of how many services they share. */
function findOverlappingNodeRules(
  rulesByResource: ReadonlyMap<string, readonly NodeAffinityRule[]>,
): RuleConflict[] {
  const ruleIndexes = new Map<NodeAffinityRule, number>();
  const bySet = new Map<string, { rules: readonly NodeAffinityRule[]; resources: string[] }>();
  for (const [sid, rules] of rulesByResource) {
    if (rules.length < 2) continue;
    for (const rule of rules) if (!ruleIndexes.has(rule)) ruleIndexes.set(rule, ruleIndexes.size);
    const key = rules.map((rule) => ruleIndexes.get(rule)).join();
    const existing = bySet.get(key);
    if (existing === undefined) bySet.set(key, { rules, resources: [sid] });
    else existing.resources.push(sid);
  }
  return [...bySet.values()].map((conflict) => ({ check: 'severalNodeRules', ...conflict }));
}
