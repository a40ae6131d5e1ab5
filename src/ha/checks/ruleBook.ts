import { avoidsNodes, weighingUnknown } from '../prediction/choiceDoubts.ts';
import { type ClusterSnapshot, configOf, isRejected, sectionsOf } from '../prediction/clusterPicture.ts';
import { tiedTo, type UnclearRule, unclearRules } from '../prediction/unclearRules.ts';
import { type AffinityRule, readRules, ruleIdOfGroup, rulesOfGroups } from '../rules/affinityRules.ts';
import { findConflicts, type RuleConflict } from '../rules/checkRules.ts';
import { type CompiledRules, compileFeasible } from '../rules/compileRules.ts';
import { checkMessages } from './checkMessages.ts';
import { sanitizeName } from './findingText.ts';

/** A cluster's HA rules and groups, classified as active, conflicting or not understood. */
export interface RuleAnalysis {
  /** Rules and groups that HA is known to apply. */
  readonly inForce: readonly AffinityRule[];
  /** Rules that are known to conflict. */
  readonly conflicts: readonly RuleConflict[];
  /** The active rules, compiled for placement. */
  readonly compiled: CompiledRules;
  /** Resources whose placement cannot be checked, because a rule that affects them is not understood. */
  readonly unclear: ReadonlySet<string>;
  /** Sentences that describe the rules that are not understood. */
  readonly unknowns: readonly string[];
}

/** Analyzes rules and groups. A rule that is not understood is excluded, along with every rule that depends on it. */
export function analyzeRules(snapshot: ClusterSnapshot): RuleAnalysis {
  const puzzles = [...unclearRules(snapshot), ...avoidingRules(snapshot)];
  const misread = new Set(puzzles.map(({ id }) => id));
  const sections = sectionsOf(snapshot);
  const rules = sections.rules.filter(({ id }) => !misread.has(id));
  const groups = sections.groups.filter(({ id }) => !misread.has(ruleIdOfGroup(id)));
  const configs = Object.fromEntries(snapshot.resources.map((resource) => [resource.sid, configOf(resource)]));
  const all: AffinityRule[] = [...readRules(rules), ...rulesOfGroups(groups, configs)];
  const unclear = tiedTo(
    puzzles.flatMap(({ sids }) => sids),
    all,
  );
  const conflicts = findConflicts(all, snapshot.nodes.length);
  const rejected = new Set(snapshot.rules.filter(isRejected).map(({ name }) => name));
  const leftOut = new Set(conflicts.flatMap((conflict) => conflict.rules));
  const inForce = all.filter(
    (rule) =>
      !leftOut.has(rule) && !rejected.has(rule.id) && ![...rule.resources].some((sid) => unclear.has(sid)),
  );
  return {
    inForce,
    // An additional rule could add nodes and so pass this check. It cannot resolve the other conflicts.
    conflicts: conflicts.filter(
      ({ check, resources }) => check !== 'apartOnTooFewNodes' || !resources.some((sid) => unclear.has(sid)),
    ),
    compiled: compileFeasible(
      inForce,
      snapshot.nodes.map(({ name }) => name),
    ),
    unclear,
    unknowns: puzzles.flatMap(({ why }) => why),
  };
}

function avoidingRules({ rules }: ClusterSnapshot): UnclearRule[] {
  return rules
    .filter(avoidsNodes)
    .map((rule) => ({ id: rule.name, sids: rule.resources, why: [weighingUnknown(rule)] }));
}

/** Returns the rule with this ID as a finding subject, or the group if the rule represents one. */
export function ruleSubject(id: string, { groups }: ClusterSnapshot): { rules: string[]; groups: string[] } {
  const group = groups.find(({ name }) => ruleIdOfGroup(name) === id)?.name;
  return group === undefined ? { rules: [id], groups: [] } : { rules: [], groups: [group] };
}

/** Returns a label such as "Rule gpu" or "Group db". */
export function ruleCalled(id: string, snapshot: ClusterSnapshot): string {
  const [group] = ruleSubject(id, snapshot).groups;
  return group === undefined
    ? checkMessages.ruleLabel({ name: sanitizeName(id) })
    : checkMessages.groupLabel({ name: sanitizeName(group) });
}
