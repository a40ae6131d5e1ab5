import { type ClusterSnapshot, configOf, isRejected, sectionsOf } from '../prediction/clusterSnapshot.ts';
import { isNegativeNodeAffinityRule, negativeNodeAffinityCaveat } from '../prediction/nodeChoiceCaveats.ts';
import {
  connectedResources,
  type UninterpretableRule,
  uninterpretableRules,
} from '../prediction/uninterpretableRules.ts';
import { type AffinityRule, groupRuleId, groupsToRules, readRules } from '../rules/affinityRules.ts';
import { findConflicts, type RuleConflict } from '../rules/checkRules.ts';
import { type CompiledRules, compileFeasible } from '../rules/compileRules.ts';
import { checkMessages } from './checkMessages.ts';
import { sanitizeName } from './formatNames.ts';

/** A cluster's HA rules and groups, classified as active, conflicting or not understood. */
export interface RuleAnalysis {
  /** Rules and groups that HA is known to apply. */
  readonly activeRules: readonly AffinityRule[];
  /** Rules that are known to conflict. */
  readonly conflicts: readonly RuleConflict[];
  /** The active rules, compiled for placement. */
  readonly compiled: CompiledRules;
  /** Resources whose placement cannot be checked, because a rule that affects them is not understood. */
  readonly unpredictableSids: ReadonlySet<string>;
  /** Sentences that describe the rules that are not understood. */
  readonly missingInputs: readonly string[];
}

/** Analyzes rules and groups. A rule that is not understood is excluded, along with every rule that depends on it. */
export function analyzeRules(snapshot: ClusterSnapshot): RuleAnalysis {
  const uninterpretable = [...uninterpretableRules(snapshot), ...negativeNodeAffinityRules(snapshot)];
  const uninterpretableIds = new Set(uninterpretable.map(({ id }) => id));
  const sections = sectionsOf(snapshot);
  const rules = sections.rules.filter(({ id }) => !uninterpretableIds.has(id));
  const groups = sections.groups.filter(({ id }) => !uninterpretableIds.has(groupRuleId(id)));
  const configs = Object.fromEntries(
    snapshot.resources.map((resource) => [resource.sid, configOf(resource)]),
  );
  const all: AffinityRule[] = [...readRules(rules), ...groupsToRules(groups, configs)];
  const unpredictableSids = connectedResources(
    uninterpretable.flatMap(({ sids }) => sids),
    all,
  );
  const conflicts = findConflicts(all, snapshot.nodes.length);
  const rejected = new Set(snapshot.rules.filter(isRejected).map(({ name }) => name));
  const ignoredRules = new Set(conflicts.flatMap((conflict) => conflict.rules));
  const activeRules = all.filter(
    (rule) =>
      !ignoredRules.has(rule) &&
      !rejected.has(rule.id) &&
      ![...rule.resources].some((sid) => unpredictableSids.has(sid)),
  );
  return {
    activeRules,
    // A rule that is not understood could add nodes and so resolve `apartOnTooFewNodes`, but no other conflict.
    conflicts: conflicts.filter(
      ({ check, resources }) =>
        check !== 'apartOnTooFewNodes' || !resources.some((sid) => unpredictableSids.has(sid)),
    ),
    compiled: compileFeasible(
      activeRules,
      snapshot.nodes.map(({ name }) => name),
    ),
    unpredictableSids,
    missingInputs: uninterpretable.flatMap(({ reasons }) => reasons),
  };
}

function negativeNodeAffinityRules({ rules }: ClusterSnapshot): UninterpretableRule[] {
  return rules
    .filter(isNegativeNodeAffinityRule)
    .map((rule) => ({ id: rule.name, sids: rule.resources, reasons: [negativeNodeAffinityCaveat(rule)] }));
}

/** Returns the rule with this ID as a finding subject, or the group if the rule represents one. */
export function ruleSubject(id: string, { groups }: ClusterSnapshot): { rules: string[]; groups: string[] } {
  const group = groups.find(({ name }) => groupRuleId(name) === id)?.name;
  return group === undefined ? { rules: [id], groups: [] } : { rules: [], groups: [group] };
}

/** Returns a label such as "Rule gpu" or "Group db". */
export function ruleLabel(id: string, snapshot: ClusterSnapshot): string {
  const [group] = ruleSubject(id, snapshot).groups;
  return group === undefined
    ? checkMessages.ruleLabel({ name: sanitizeName(id) })
    : checkMessages.groupLabel({ name: sanitizeName(group) });
}
