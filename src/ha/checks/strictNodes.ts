import type { ClusterSnapshot } from '../prediction/clusterPicture.ts';
import type { NodeAffinityRule } from '../rules/affinityRules.ts';
import type { ResourceActivity } from './atRest.ts';
import { checkMessages } from './checkMessages.ts';
import { about, type Finding, titled } from './finding.ts';
import { sanitizeName, formatNames } from './findingText.ts';
import { inTheWay, placesOf, usableNodes } from './inTheWay.ts';
import { type RuleAnalysis, ruleCalled, ruleSubject } from './ruleBook.ts';

/** Finds running resources on nodes that their strict rule or restricted group does not allow. */
export function outsideStrictNodes(
  snapshot: ClusterSnapshot,
  analysis: RuleAnalysis,
  { resting }: ResourceActivity,
): Finding[] {
  const places = placesOf(resting);
  const usable = usableNodes(snapshot);
  return analysis.inForce.filter(isStrict).flatMap((rule) =>
    [...rule.resources].flatMap((sid): Finding[] => {
      const node = places.get(sid);
      if (node === undefined || rule.nodes.has(node)) return [];
      const allowed = [...rule.nodes.keys()];
      const advice = whyStillOutside(sid, ruleCalled(rule.id, snapshot), allowed, usable, analysis, places);
      return [
        {
          id: `outside-strict-nodes/${rule.id}/${sid}`,
          code: 'outside-strict-nodes',
          severity: 'warning',
          ...titled(checkMessages.outsideStrictNodesTitle.message({ sid: sanitizeName(sid), node: sanitizeName(node) })),
          ...advice,
          subjects: about({ sids: [sid], nodes: [node], ...ruleSubject(rule.id, snapshot) }),
        },
      ];
    }),
  );
}

function whyStillOutside(
  sid: string,
  rule: string,
  allowed: readonly string[],
  usable: readonly string[],
  analysis: RuleAnalysis,
  places: ReadonlyMap<string, string>,
): Pick<Finding, 'explanation' | 'nextStep'> {
  const nodes = formatNames(allowed);
  const open = allowed.filter((name) => usable.includes(name));
  if (open.length === 0)
    return {
      explanation: checkMessages.allowedNodesUnavailable({ rule, nodes }),
      nextStep: checkMessages.allowedNodesUnavailableStep(),
    };
  const blocking = inTheWay(sid, open, analysis, places);
  return blocking === null
    ? { explanation: checkMessages.allowsOnly({ rule, nodes }), nextStep: checkMessages.checkMigrationStep() }
    : {
        explanation: checkMessages.allowedNodesBlocked({ rule, nodes, blockers: formatNames(blocking) }),
        nextStep: checkMessages.allowedNodesBlockedStep(),
      };
}

/** Finds strict rules and restricted groups that allow only one node. */
export function singleNodeStrict(snapshot: ClusterSnapshot, { inForce }: RuleAnalysis): Finding[] {
  const members = new Set(snapshot.nodes.map(({ name }) => name));
  return inForce.filter(isStrict).flatMap((rule): Finding[] => {
    const [node, ...others] = [...rule.nodes.keys()].filter((name) => members.has(name));
    if (node === undefined || others.length > 0 || rule.resources.size === 0) return [];
    const sids = [...rule.resources];
    return [
      {
        id: `single-node-strict/${rule.id}`,
        code: 'single-node-strict',
        severity: 'information',
        ...titled(
          checkMessages.singleNodeTitle.message({ rule: ruleCalled(rule.id, snapshot), node: sanitizeName(node) }),
        ),
        explanation: checkMessages.singleNode({ node: sanitizeName(node), sids: formatNames(sids) }),
        nextStep: checkMessages.singleNodeStep(),
        subjects: about({ sids, nodes: [node], ...ruleSubject(rule.id, snapshot) }),
      },
    ];
  });
}

function isStrict(rule: RuleAnalysis['inForce'][number]): rule is NodeAffinityRule {
  return rule.kind === 'node' && rule.isStrict;
}
