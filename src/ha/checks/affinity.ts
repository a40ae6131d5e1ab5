import { joinSentences } from '../../base/text.ts';
import { nodeChoice } from '../placement.ts';
import type { ClusterSnapshot } from '../prediction/clusterSnapshot.ts';
import { affinityBlockers, availableNodes, nodesBySid } from './affinityBlockers.ts';
import { checkMessages } from './checkMessages.ts';
import { type Finding, findingId, subjectsOf, titleFields } from './finding.ts';
import { formatNames, sanitizeName } from './formatNames.ts';
import type { ResourceActivity } from './resourceActivity.ts';
import { type RuleAnalysis, ruleLabel } from './ruleAnalysis.ts';

/** Checks that running HA resources satisfy their resource affinity rules. */

const maxListedNodes = 4;

/** Finds resources that violate a resource affinity rule: together when they must be apart, or the reverse. */
export function findAffinityViolations(
  snapshot: ClusterSnapshot,
  analysis: RuleAnalysis,
  { settled, moving }: ResourceActivity,
): Finding[] {
  const nodeBySid = nodesBySid(settled);
  return analysis.activeRules.flatMap((rule): Finding[] => {
    // While one of the resources is moving, the others wait for it.
    if (rule.kind !== 'resource' || [...rule.resources].some((sid) => moving.has(sid))) return [];
    const byNode = new Map<string, string[]>();
    for (const sid of rule.resources) {
      const node = nodeBySid.get(sid);
      if (node === undefined) continue;
      const sidsOnNode = byNode.get(node);
      if (sidsOnNode === undefined) byNode.set(node, [sid]);
      else sidsOnNode.push(sid);
    }
    const label = ruleLabel(rule.id, snapshot);
    if (!rule.isPositive)
      return [...byNode]
        .filter(([, sids]) => sids.length > 1)
        .map(([node, sids]) => {
          const reason = explainBlockedFix(sids, snapshot, analysis, nodeBySid);
          return {
            id: findingId('negative-affinity-violated', rule.id, node),
            code: 'negative-affinity-violated',
            severity: 'warning',
            ...titleFields(
              checkMessages.separationViolatedTitle.message({
                sids: formatNames(sids),
                node: sanitizeName(node),
              }),
            ),
            explanation: joinSentences(
              checkMessages.separationViolated({ rule: label, node: sanitizeName(node) }),
              reason,
            ),
            nextStep:
              reason === null
                ? checkMessages.separationViolatedStep()
                : checkMessages.relaxConflictingRulesStep(),
            subjects: subjectsOf({ sids, nodes: [node], rules: [rule.id] }),
          };
        });
    if (byNode.size < 2) return [];
    const sids = [...byNode.values()].flat();
    const reason = explainBlockedFix(sids, snapshot, analysis, nodeBySid);
    const placementTexts = [...byNode].map(([node, sids]) =>
      checkMessages.resourcesOnNode({ sids: formatNames(sids), node: sanitizeName(node) }),
    );
    const placements = placementTexts.slice(0, maxListedNodes).join(', ');
    const summary =
      placementTexts.length > maxListedNodes
        ? checkMessages.colocationViolatedTruncated({
            placements,
            count: placementTexts.length - maxListedNodes,
          })
        : checkMessages.colocationViolated({ placements });
    return [
      {
        id: findingId('positive-affinity-violated', rule.id),
        code: 'positive-affinity-violated',
        severity: 'warning',
        ...titleFields(checkMessages.colocationViolatedTitle.message({ rule: label, count: byNode.size })),
        explanation: joinSentences(summary, reason),
        nextStep:
          reason === null
            ? checkMessages.colocationViolatedStep()
            : checkMessages.relaxConflictingRulesStep(),
        subjects: subjectsOf({ sids, nodes: [...byNode.keys()], rules: [rule.id] }),
      },
    ];
  });
}

/**
 * Explains why HA does not fix a violation: every preferred node runs a resource that these must be kept apart from.
 * Returns `null` if nothing blocks the move, in which case HA will move them.
 */
function explainBlockedFix(
  sids: readonly string[],
  snapshot: ClusterSnapshot,
  analysis: RuleAnalysis,
  nodeBySid: ReadonlyMap<string, string>,
): string | null {
  const usableNodes = availableNodes(snapshot);
  const reasons = sids.map((sid) => {
    const { preferred } = nodeChoice(sid, analysis.compiled, usableNodes);
    const blocking = affinityBlockers(sid, preferred, analysis, nodeBySid);
    return blocking === null
      ? null
      : checkMessages.affinityBlocked({
          sid: sanitizeName(sid),
          nodes: formatNames(preferred, 'or'),
          blockers: formatNames([...new Set(blocking)]),
        });
  });
  return reasons.includes(null) ? null : (reasons[0] ?? null);
}
