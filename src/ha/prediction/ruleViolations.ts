import type { ResourceOutcome } from '../../contract/model/whatIf.ts';
import { groupRuleId } from '../rules/affinityRules.ts';
import { type ClusterSnapshot, preferredNodes } from './clusterSnapshot.ts';
import { labelSids } from './guestIds.ts';
import { predictionMessages } from './predictionMessages.ts';
import type { SimulatedRound } from './simulatedRound.ts';

/** Describes the rules that block a placement or that a placement violates. */

/** Explains why a resource has no eligible node, naming the responsible rule or group. */
export function explainNoEligibleNode(
  snapshot: ClusterSnapshot,
  sid: string,
  { usableNodes, reported }: SimulatedRound,
): string {
  if (usableNodes.length === 0) return predictionMessages.noAvailableNode();
  const hasAvailableNode = (nodes: readonly { readonly name: string }[]): boolean =>
    nodes.some(({ name }) => usableNodes.includes(name));
  const names = (nodes: readonly { readonly name: string }[]): string =>
    nodes.map(({ name }) => name).join(', ');
  const activeRules = snapshot.rules.filter(
    ({ name, disabled }) => disabled === false && !reported.ignoredRules.has(name),
  );
  const rule = activeRules.find(
    (candidate) =>
      candidate.kind === 'nodeAffinity' &&
      candidate.strict === true &&
      candidate.resources.includes(sid) &&
      !hasAvailableNode(preferredNodes(candidate, snapshot.nodes)),
  );
  if (rule !== undefined)
    return rule.affinity === 'negative'
      ? predictionMessages.ruleForbids({ rule: rule.name, nodes: names(rule.nodes) })
      : predictionMessages.ruleAllowsOnly({ rule: rule.name, nodes: names(rule.nodes) });
  const groupName = snapshot.resources.find((resource) => resource.sid === sid)?.group ?? null;
  const group = snapshot.groups.find(({ name }) => name === groupName);
  if (
    group?.restricted === true &&
    !reported.ignoredRules.has(groupRuleId(group.name)) &&
    !hasAvailableNode(group.nodes)
  )
    return predictionMessages.groupAllowsOnly({ group: group.name, nodes: names(group.nodes) });
  const apart = activeRules.find(
    ({ kind, affinity, resources }) =>
      kind === 'resourceAffinity' && affinity === 'negative' && resources.includes(sid),
  );
  return apart === undefined
    ? predictionMessages.noEligibleNode()
    : predictionMessages.separatedOnAllNodes({ rule: apart.name });
}

/**
 * Describes the rules that the predicted placement violates. A resource without an outcome stays on its node, and one
 * without a target violates no rule.
 *
 * @param ignoredRules IDs of the rules that HA ignores.
 */
export function violatedRules(
  snapshot: ClusterSnapshot,
  outcomes: readonly ResourceOutcome[],
  ignoredRules: ReadonlySet<string>,
): string[] {
  if (snapshot.rules.length === 0) return [];
  const members = new Set(snapshot.rules.flatMap(({ resources }) => resources));
  const nodeBySid = new Map<string, string | null>();
  for (const { sid, node } of snapshot.resources) if (members.has(sid)) nodeBySid.set(sid, node);
  for (const { sid, from, to, outcome } of outcomes)
    nodeBySid.set(sid, outcome === 'stuck' || outcome === 'unknown' ? null : (to ?? from));
  return snapshot.rules.flatMap((rule) => {
    if (rule.disabled !== false || ignoredRules.has(rule.name)) return [];
    const nodes = rule.resources.flatMap((sid) => nodeBySid.get(sid) ?? []);
    if (rule.kind === 'resourceAffinity') {
      const distinctNodeCount = new Set(nodes).size;
      if (rule.affinity === 'positive' && distinctNodeCount > 1)
        return [
          predictionMessages.togetherRuleViolated({
            rule: rule.name,
            sids: labelSids(snapshot, rule.resources),
          }),
        ];
      if (rule.affinity === 'negative' && distinctNodeCount < nodes.length)
        return [
          predictionMessages.apartRuleViolated({
            rule: rule.name,
            sids: labelSids(snapshot, rule.resources),
          }),
        ];
    }
    const allowed = new Set(preferredNodes(rule, snapshot.nodes).map(({ name }) => name));
    if (rule.kind === 'nodeAffinity' && rule.strict === true && nodes.some((node) => !allowed.has(node)))
      return [predictionMessages.strictRuleViolated({ rule: rule.name })];
    return [];
  });
}
