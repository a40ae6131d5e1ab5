import { joinSentences } from '../../base/text.ts';
import type { HaGroup, HaRule, PrioritizedNode } from '../../contract/model/placement.ts';
import type { ConsideredRule } from '../../contract/model/placementExplanation.ts';
import { checkMessages } from '../checks/checkMessages.ts';
import { missingDataMessages } from '../checks/missingDataMessages.ts';
import { groupRuleId } from '../rules/affinityRules.ts';
import { type ClusterSnapshot, isRejected } from './clusterSnapshot.ts';
import { explanationMessages } from './explanationMessages.ts';
import { labelSids } from './guestIds.ts';
import type { SimulatedRound } from './simulatedRound.ts';

/** Explains the effect of each rule and group on the placement of an HA resource. */

/** A rule or group that affects a resource, with its entry in the explanation. */
export interface ConsideredSource {
  readonly entry: ConsideredRule;
  readonly rule: HaRule | null;
  readonly group: HaGroup | null;
  /** The members that make the rule or group apply: the resource itself, or resources kept together with it. */
  readonly matchedSids: readonly string[];
}

/** Returns the rules and groups that list a resource or one that is kept together with it, and the effect of each. */
export function consideredRules(
  snapshot: ClusterSnapshot,
  round: SimulatedRound,
  sid: string,
): ConsideredSource[] {
  const { ignoredRules } = round.reported;
  const colocated = new Set([sid, ...(round.rules.together.get(sid) ?? [])]);
  const groupNames = new Set(snapshot.groups.map(({ name }) => name));
  const members = (group: string): string[] =>
    [...colocated].filter((member) => round.configs[member]?.group === group);
  return [
    ...snapshot.rules
      // A rule that represents a group is reported as the group.
      .filter(({ fromGroup }) => fromGroup === null || !groupNames.has(fromGroup))
      .flatMap((rule): ConsideredSource[] => {
        const matchedSids = rule.resources.filter((member) => colocated.has(member));
        if (matchedSids.length === 0) return [];
        return [
          {
            rule,
            group: null,
            matchedSids,
            entry: { name: rule.name, kind: 'rule', ...effectOf(snapshot, rule, round, sid, matchedSids) },
          },
        ];
      }),
    ...snapshot.groups.flatMap((group): ConsideredSource[] => {
      const matchedSids = members(group.name);
      if (matchedSids.length === 0) return [];
      const isInfeasible = ignoredRules.has(groupRuleId(group.name));
      const { restricted } = group;
      const params = { rule: checkMessages.groupLabel({ name: group.name }), nodes: nodesText(group.nodes) };
      return [
        {
          rule: null,
          group,
          matchedSids,
          entry: {
            name: group.name,
            kind: 'group',
            ...(isInfeasible
              ? { effect: 'ignored', text: explanationMessages.ruleInfeasible() }
              : restricted === null
                ? { effect: 'unknown', text: explanationMessages.ruleStrictnessMissing(params) }
                : {
                    effect: restrictsNodes(group.nodes, restricted, round) ? 'restricts' : 'satisfied',
                    text: joinSentences(
                      (restricted ? explanationMessages.ruleAllowsOnly : explanationMessages.rulePrefers)(
                        params,
                      ),
                      inheritanceNote(snapshot, sid, matchedSids),
                    ),
                  }),
          },
        },
      ];
    }),
  ];
}

function effectOf(
  snapshot: ClusterSnapshot,
  rule: HaRule,
  round: SimulatedRound,
  sid: string,
  matchedSids: readonly string[],
): Pick<ConsideredRule, 'effect' | 'text'> {
  const ignored = explainIgnored(rule, round.reported.ignoredRules.has(rule.name));
  if (ignored !== null) return { effect: 'ignored', text: ignored };
  const uncertainty = explainUnpredictable(rule);
  if (uncertainty !== null) return { effect: 'unknown', text: uncertainty };
  return {
    effect: affectsPlacement(rule, round) ? 'restricts' : 'satisfied',
    text: ruleText(snapshot, rule, sid, matchedSids),
  };
}

function explainIgnored(rule: HaRule, isInfeasible: boolean): string | null {
  if (rule.disabled) return explanationMessages.ruleDisabled();
  const reported = isRejected(rule) ? Object.values(rule.errors).flat() : [];
  if (reported.length > 0) return explanationMessages.ruleRejected({ errors: reported.join(' ') });
  return isInfeasible ? explanationMessages.ruleInfeasible() : null;
}

function explainUnpredictable({ name, kind, affinity, disabled, strict, nodes }: HaRule): string | null {
  if (kind === 'unknown' || affinity === 'unknown')
    return missingDataMessages.ruleTypeUnsupported({ rule: name });
  if (disabled === null) return missingDataMessages.ruleDisabledMissing({ rule: name });
  return kind === 'nodeAffinity' && strict === null
    ? explanationMessages.ruleStrictnessMissing({
        rule: checkMessages.ruleLabel({ name }),
        nodes: nodesText(nodes),
      })
    : null;
}

function affectsPlacement(rule: HaRule, round: SimulatedRound): boolean {
  if (rule.kind === 'resourceAffinity')
    return rule.resources.filter((sid) => round.usage.used(sid).current !== null).length > 1;
  return rule.affinity === 'negative'
    ? rule.nodes.some(({ name }) => round.usableNodes.includes(name))
    : restrictsNodes(rule.nodes, rule.strict === true, round);
}

/** Returns whether this node list excludes or ranks any of the available nodes. */
function restrictsNodes(
  nodes: readonly PrioritizedNode[],
  isStrict: boolean,
  { usableNodes }: SimulatedRound,
): boolean {
  const listedAvailable = nodes.filter(({ name }) => usableNodes.includes(name));
  if (listedAvailable.length < usableNodes.length) return isStrict || listedAvailable.length > 0;
  return new Set(listedAvailable.map(({ priority }) => priority)).size > 1;
}

function ruleText(
  snapshot: ClusterSnapshot,
  rule: HaRule,
  sid: string,
  matchedSids: readonly string[],
): string {
  const { kind, affinity, strict, nodes, resources } = rule;
  const label = checkMessages.ruleLabel({ name: rule.name });
  if (kind === 'nodeAffinity') {
    const { ruleForbids, ruleAvoids, ruleAllowsOnly, rulePrefers } = explanationMessages;
    const [strictText, nonStrictText] =
      affinity === 'negative' ? [ruleForbids, ruleAvoids] : [ruleAllowsOnly, rulePrefers];
    const format = strict === true ? strictText : nonStrictText;
    return joinSentences(
      format({ rule: label, nodes: nodesText(nodes) }),
      inheritanceNote(snapshot, sid, matchedSids),
    );
  }
  const subject = matchedSids.includes(sid) ? sid : (matchedSids[0] ?? sid);
  const others = labelSids(
    snapshot,
    resources.filter((other) => other !== subject),
  );
  const format =
    affinity === 'negative' ? explanationMessages.ruleKeepsApart : explanationMessages.ruleKeepsTogether;
  return format({ rule: label, guest: labelSids(snapshot, [subject]), others });
}

/** Explains why a rule applies to a resource that it does not list. Returns `null` if it does list the resource. */
function inheritanceNote(
  snapshot: ClusterSnapshot,
  sid: string,
  matchedSids: readonly string[],
): string | null {
  return matchedSids.includes(sid)
    ? null
    : explanationMessages.ruleInherited({
        guest: labelSids(snapshot, [sid]),
        others: labelSids(snapshot, matchedSids),
      });
}

/** Lists nodes by descending priority. Priorities are shown only if they differ. */
function nodesText(nodes: readonly PrioritizedNode[]): string {
  if (nodes.length === 0) return explanationMessages.noNodes();
  const prioritiesDiffer = new Set(nodes.map(({ priority }) => priority)).size > 1;
  return [...nodes]
    .sort((a, b) => (b.priority ?? 0) - (a.priority ?? 0))
    .map(({ name: node, priority }) => {
      if (!prioritiesDiffer) return node;
      return priority === null
        ? explanationMessages.nodeWithInvalidPriority({ node })
        : explanationMessages.nodeWithPriority({ node, priority });
    })
    .join(', ');
}
