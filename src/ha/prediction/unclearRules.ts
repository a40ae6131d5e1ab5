import type { HaGroup, HaRule } from '../../contract/model/placement.ts';
import { said } from '../checks/findingText.ts';
import { type AffinityRule, ruleIdOfGroup } from '../rules/affinityRules.ts';
import type { ClusterPicture } from './clusterPicture.ts';

/** A rule or group of which nobody here can say what HA makes of it. */
export interface UnclearRule {
  /** Its id as a rule; a group has that of the rule it stands for. */
  readonly id: string;
  /** HA resources that it names. */
  readonly sids: readonly string[];
  /** What is not understood, a sentence each. */
  readonly why: readonly string[];
}

/** Why nobody can say where a resource goes that hangs on one of them. */
export const unclearText = 'What a rule or group asks for that decides about it was not understood.';

/** Rules and groups that were reported but not understood. */
export function unclearRules({
  rules,
  groups,
  resources,
}: Pick<ClusterPicture, 'rules' | 'groups' | 'resources'>): UnclearRule[] {
  const known = new Set(groups.map(({ name }) => name));
  const ofRules = rules
    // What stands for a group is read from the group.
    .filter(({ disabled, fromGroup }) => !disabled && (fromGroup === null || !known.has(fromGroup)))
    .map((rule): UnclearRule => ({ id: rule.name, sids: rule.resources, why: whyRule(rule) }));
  const ofGroups = groups.map(
    (group): UnclearRule => ({
      id: ruleIdOfGroup(group.name),
      sids: resources.filter((resource) => resource.group === group.name).map(({ sid }) => sid),
      why: whyGroup(group),
    }),
  );
  return [...ofRules, ...ofGroups].filter(({ why }) => why.length > 0);
}

/** Everything that rules tie to one of these resources, because a rule that is left out takes others with it. */
export function tiedTo(sids: Iterable<string>, rules: readonly AffinityRule[]): ReadonlySet<string> {
  const tied = new Set(sids);
  for (let before = 0; before !== tied.size; ) {
    before = tied.size;
    for (const { resources } of rules)
      if ([...resources].some((sid) => tied.has(sid))) for (const sid of resources) tied.add(sid);
  }
  return tied;
}

function whyGroup(group: HaGroup): string[] {
  const why = whyPriorities('Group', group);
  if (group.nodes.length === 0) why.push(`Which nodes group ${said(group.name)} names was not reported.`);
  if (group.restricted === null)
    why.push(`Whether group ${said(group.name)} allows only its nodes was not reported.`);
  return why;
}

function whyRule(rule: HaRule): string[] {
  const { name, kind, affinity, strict, disabled } = rule;
  const why = whyPriorities('Rule', rule);
  // Proxmox has no rule without resources, and no node rule without nodes.
  if (kind !== 'unknown' && rule.resources.length === 0)
    why.push(`Which resources rule ${said(name)} names was not reported.`);
  if (kind === 'nodeAffinity' && rule.nodes.length === 0)
    why.push(`Which nodes rule ${said(name)} names was not reported.`);
  if (disabled === null) why.push(`Whether rule ${said(name)} is switched off was not reported.`);
  if (kind === 'unknown' || affinity === 'unknown')
    why.push(`What rule ${said(name)} asks for is not known here.`);
  else if (kind === 'nodeAffinity' && strict === null)
    why.push(`Whether rule ${said(name)} is strict was not reported.`);
  return why;
}

function whyPriorities(what: 'Rule' | 'Group', { name, nodes }: HaRule | HaGroup): string[] {
  return nodes
    .filter(({ priority }) => !isReadable(priority))
    .map((node) => `${what} ${said(name)} gives ${said(node.name)} a priority that is not a number.`);
}

/** Proxmox takes whole numbers from 0; where none is given, the model fills in 0. */
function isReadable(priority: number | null): boolean {
  return priority !== null && Number.isInteger(priority) && priority >= 0;
}
