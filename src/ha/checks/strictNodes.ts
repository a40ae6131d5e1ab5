import type { ClusterSnapshot } from '../prediction/clusterSnapshot.ts';
import type { NodeAffinityRule } from '../rules/affinityRules.ts';
import { affinityBlockers, availableNodes, nodesBySid } from './affinityBlockers.ts';
import { checkMessages } from './checkMessages.ts';
import { type Finding, subjectsOf, titleFields } from './finding.ts';
import { formatNames, sanitizeName } from './formatNames.ts';
import type { ResourceActivity } from './resourceActivity.ts';
import { type RuleAnalysis, ruleLabel, ruleSubject } from './ruleAnalysis.ts';

/** Finds running resources on nodes that their strict rule or restricted group does not allow. */
export function findStrictRuleViolations(
  snapshot: ClusterSnapshot,
  analysis: RuleAnalysis,
  { settled }: ResourceActivity,
): Finding[] {
  const nodeBySid = nodesBySid(settled);
  const usableNodes = availableNodes(snapshot);
  return analysis.activeRules.filter(isStrict).flatMap((rule) =>
    [...rule.resources].flatMap((sid): Finding[] => {
      const node = nodeBySid.get(sid);
      if (node === undefined || rule.nodes.has(node)) return [];
      const allowed = [...rule.nodes.keys()];
      const advice = adviceForDisallowedNode(
        sid,
        ruleLabel(rule.id, snapshot),
        allowed,
        usableNodes,
        analysis,
        nodeBySid,
      );
      return [
        {
          id: `outside-strict-nodes/${rule.id}/${sid}`,
          code: 'outside-strict-nodes',
          severity: 'warning',
          ...titleFields(
            checkMessages.outsideStrictNodesTitle.message({
              sid: sanitizeName(sid),
              node: sanitizeName(node),
            }),
          ),
          ...advice,
          subjects: subjectsOf({ sids: [sid], nodes: [node], ...ruleSubject(rule.id, snapshot) }),
        },
      ];
    }),
  );
}

function adviceForDisallowedNode(
  sid: string,
  rule: string,
  allowed: readonly string[],
  usableNodes: readonly string[],
  analysis: RuleAnalysis,
  nodeBySid: ReadonlyMap<string, string>,
): Pick<Finding, 'explanation' | 'nextStep'> {
  const nodes = formatNames(allowed);
  const availableAllowed = allowed.filter((name) => usableNodes.includes(name));
  if (availableAllowed.length === 0)
    return {
      explanation: checkMessages.allowedNodesUnavailable({ rule, nodes }),
      nextStep: checkMessages.allowedNodesUnavailableStep(),
    };
  const blocking = affinityBlockers(sid, availableAllowed, analysis, nodeBySid);
  return blocking === null
    ? { explanation: checkMessages.allowsOnly({ rule, nodes }), nextStep: checkMessages.checkMigrationStep() }
    : {
        explanation: checkMessages.allowedNodesBlocked({ rule, nodes, blockers: formatNames(blocking) }),
        nextStep: checkMessages.allowedNodesBlockedStep(),
      };
}

/** Finds strict rules and restricted groups that allow only one node. */
export function findSingleNodeRestrictions(
  snapshot: ClusterSnapshot,
  { activeRules }: RuleAnalysis,
): Finding[] {
  const members = new Set(snapshot.nodes.map(({ name }) => name));
  return activeRules.filter(isStrict).flatMap((rule): Finding[] => {
    const [node, ...others] = [...rule.nodes.keys()].filter((name) => members.has(name));
    if (node === undefined || others.length > 0 || rule.resources.size === 0) return [];
    const sids = [...rule.resources];
    return [
      {
        id: `single-node-strict/${rule.id}`,
        code: 'single-node-strict',
        severity: 'information',
        ...titleFields(
          checkMessages.singleNodeTitle.message({
            rule: ruleLabel(rule.id, snapshot),
            node: sanitizeName(node),
          }),
        ),
        explanation: checkMessages.singleNode({ node: sanitizeName(node), sids: formatNames(sids) }),
        nextStep: checkMessages.singleNodeStep(),
        subjects: subjectsOf({ sids, nodes: [node], ...ruleSubject(rule.id, snapshot) }),
      },
    ];
  });
}

function isStrict(rule: RuleAnalysis['activeRules'][number]): rule is NodeAffinityRule {
  return rule.kind === 'node' && rule.isStrict;
}
