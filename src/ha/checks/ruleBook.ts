import { avoidsNodes, weighingUnknown } from '../prediction/choiceDoubts.ts';
import { type ClusterPicture, configOf, isRefused, sectionsOf } from '../prediction/clusterPicture.ts';
import { tiedTo, type UnclearRule, unclearRules } from '../prediction/unclearRules.ts';
import { type AffinityRule, readRules, ruleIdOfGroup, rulesOfGroups } from '../rules/affinityRules.ts';
import { findConflicts, type RuleConflict } from '../rules/checkRules.ts';
import { type CompiledRules, compileFeasible } from '../rules/compileRules.ts';
import { said } from './findingText.ts';

/** Rules and groups of a cluster as HA takes them, and what cannot be known of them. */
export interface RuleBook {
  /** Rules and groups that HA applies for certain. */
  readonly inForce: readonly AffinityRule[];
  /** Rules that contradict each other for certain. */
  readonly conflicts: readonly RuleConflict[];
  /** Rules in force as a placement asks them. */
  readonly compiled: CompiledRules;
  /** Resources whose placement cannot be judged because a rule that bears on them is not understood. */
  readonly unclear: ReadonlySet<string>;
  /** What is not understood, in sentences. */
  readonly unknowns: readonly string[];
}

/** Reads rules and groups; what is not understood is left out together with everything that depends on it. */
export function readRuleBook(picture: ClusterPicture): RuleBook {
  const puzzles = [...unclearRules(picture), ...avoidingRules(picture)];
  const misread = new Set(puzzles.map(({ id }) => id));
  const sections = sectionsOf(picture);
  const rules = sections.rules.filter(({ id }) => !misread.has(id));
  const groups = sections.groups.filter(({ id }) => !misread.has(ruleIdOfGroup(id)));
  const configs = Object.fromEntries(picture.resources.map((resource) => [resource.sid, configOf(resource)]));
  const all: AffinityRule[] = [...readRules(rules), ...rulesOfGroups(groups, configs)];
  const unclear = tiedTo(
    puzzles.flatMap(({ sids }) => sids),
    all,
  );
  const conflicts = findConflicts(all, picture.nodes.length);
  const refused = new Set(picture.rules.filter(isRefused).map(({ name }) => name));
  const leftOut = new Set(conflicts.flatMap((conflict) => conflict.rules));
  const inForce = all.filter(
    (rule) =>
      !leftOut.has(rule) && !refused.has(rule.id) && ![...rule.resources].some((sid) => unclear.has(sid)),
  );
  return {
    inForce,
    // One more rule could only bring nodes to this check; it cannot undo what the other checks found.
    conflicts: conflicts.filter(
      ({ check, resources }) => check !== 'apartOnTooFewNodes' || !resources.some((sid) => unclear.has(sid)),
    ),
    compiled: compileFeasible(
      inForce,
      picture.nodes.map(({ name }) => name),
    ),
    unclear,
    unknowns: puzzles.flatMap(({ why }) => why),
  };
}

function avoidingRules({ rules }: ClusterPicture): UnclearRule[] {
  return rules
    .filter(avoidsNodes)
    .map((rule) => ({ id: rule.name, sids: rule.resources, why: [weighingUnknown(rule)] }));
}

/** What a rule is called by people: the group itself where a rule stands for one. */
export function ruleSubject(id: string, { groups }: ClusterPicture): { rules: string[]; groups: string[] } {
  const group = groups.find(({ name }) => ruleIdOfGroup(name) === id)?.name;
  return group === undefined ? { rules: [id], groups: [] } : { rules: [], groups: [group] };
}

/** "Rule gpu" or "Group db". */
export function ruleCalled(id: string, picture: ClusterPicture): string {
  const [group] = ruleSubject(id, picture).groups;
  return group === undefined ? `Rule ${said(id)}` : `Group ${said(group)}`;
}
