import { compareNatural } from '../../base/text.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import type { EvaluatedNode } from '../../contract/model/placementExplanation.ts';
import { checkMessages } from '../checks/checkMessages.ts';
import {
  type AffinityNodes,
  affinityNodes,
  candidateNodes,
  type NodeChoice,
  nodeChoice,
} from '../placement.ts';
import type { ClusterSnapshot } from './clusterSnapshot.ts';
import type { ConsideredSource } from './consideredRules.ts';
import { explanationMessages } from './explanationMessages.ts';
import { labelSids } from './guestIds.ts';
import { isInMaintenance } from './maintenanceState.ts';
import type { SimulatedRound } from './simulatedRound.ts';

/** Evaluates the eligibility of each node for an HA resource. */

/** The available nodes for one service, filtered by its rules. */
export interface NodeCandidates {
  readonly choice: NodeChoice;
  readonly affinity: AffinityNodes;
  readonly candidates: readonly string[];
}

/** Applies node affinity and resource affinity to find a service's candidate nodes. */
export function findCandidates(round: SimulatedRound, sid: string): NodeCandidates | null {
  const input = round.placement(sid);
  if (input === null) return null;
  const choice = nodeChoice(sid, round.rules, round.usableNodes);
  const affinity = affinityNodes(input);
  return { choice, affinity, candidates: candidateNodes(choice, affinity, []) };
}

/** Evaluates every node of the cluster as a location for one service, with a reason for each verdict. */
export function evaluateNodes(
  snapshot: ClusterSnapshot,
  round: SimulatedRound,
  sid: string,
  nodeCandidates: NodeCandidates,
  sources: readonly ConsideredSource[],
): EvaluatedNode[] {
  const current = round.records[sid]?.node ?? null;
  const counts = round.counts();
  const ordered = [...snapshot.nodes].sort((a, b) => compareNatural(a.name, b.name));
  return ordered.map((node): EvaluatedNode => {
    const base = {
      node: node.name,
      isCurrent: node.name === current,
      priority: round.rules.nodes.get(sid)?.get(node.name) ?? null,
      resources: counts.get(node.name) ?? null,
    };
    const unusable = explainUnavailable(node);
    if (unusable !== null) return { ...base, ...unusable };
    return { ...base, ...evaluateNode(snapshot, node.name, round, sid, nodeCandidates, sources) };
  });
}

type NodeVerdict = Pick<EvaluatedNode, 'verdict' | 'reason'>;

function explainUnavailable(node: ClusterNode): NodeVerdict | null {
  const inMaintenance = isInMaintenance(node);
  if (node.online === null) return { verdict: 'unknown', reason: explanationMessages.onlineStateMissing() };
  if (!node.online)
    return {
      verdict: 'excluded',
      reason:
        inMaintenance === true
          ? explanationMessages.nodeOffForMaintenance()
          : explanationMessages.nodeOffline(),
    };
  if (node.haState === 'maintenance')
    return { verdict: 'excluded', reason: explanationMessages.nodeInMaintenance() };
  if (node.haState !== null && node.haState !== 'online')
    return { verdict: 'excluded', reason: explanationMessages.nodeInHaState({ state: node.haState }) };
  return null;
}

function evaluateNode(
  snapshot: ClusterSnapshot,
  node: string,
  round: SimulatedRound,
  sid: string,
  { choice, affinity, candidates }: NodeCandidates,
  sources: readonly ConsideredSource[],
): NodeVerdict {
  if (!choice.allowed.includes(node)) {
    const source = findNodeAffinitySource(sources);
    return {
      verdict: 'excluded',
      reason: source === undefined ? explanationMessages.excludedByRules() : source.entry.text,
    };
  }
  if (affinity.separate.has(node)) {
    const others = [...(round.rules.apart.get(sid) ?? [])].filter((other) => usesNode(round, other, node));
    return {
      verdict: 'excluded',
      reason: explanationMessages.excludedBySeparation({
        others: labelSids(snapshot, others),
        count: others.length,
        rule: separationRuleLabel(sources),
      }),
    };
  }
  if (!choice.preferred.includes(node)) {
    const source = findNodeAffinitySource(sources);
    const ownPriority = round.rules.nodes.get(sid)?.get(node) ?? null;
    const rule = source === undefined ? explanationMessages.unnamedRule() : labelOf(source);
    const preferredNodes = choice.preferred.join(', ');
    return {
      verdict: 'lessPreferred',
      reason:
        ownPriority === null || ownPriority < 0
          ? explanationMessages.otherNodesPreferred({ rule, nodes: preferredNodes })
          : explanationMessages.lowerPriority({ rule, priority: ownPriority, nodes: preferredNodes }),
    };
  }
  if (!candidates.includes(node)) {
    const colocatedNode = candidates[0] ?? '';
    const others = [...(round.rules.together.get(sid) ?? [])].filter((other) =>
      usesNode(round, other, colocatedNode),
    );
    return {
      verdict: 'lessPreferred',
      reason: explanationMessages.colocatedElsewhere({
        others: labelSids(snapshot, others),
        node: colocatedNode,
      }),
    };
  }
  return { verdict: 'candidate', reason: explanationMessages.eligible() };
}

/** Returns the node affinity rule or group that applies to a resource. */
export function findNodeAffinitySource(sources: readonly ConsideredSource[]): ConsideredSource | undefined {
  return sources.find(
    ({ entry, rule, group }) =>
      entry.effect !== 'ignored' && (group !== null || rule?.kind === 'nodeAffinity'),
  );
}

/** Returns a label such as "Rule db-home". */
export function labelOf({ entry }: ConsideredSource): string {
  return (entry.kind === 'group' ? checkMessages.groupLabel : checkMessages.ruleLabel)({ name: entry.name });
}

function separationRuleLabel(sources: readonly ConsideredSource[]): string {
  const source = sources.find(
    ({ entry, rule }) =>
      entry.effect !== 'ignored' && rule?.kind === 'resourceAffinity' && rule.affinity === 'negative',
  );
  return source === undefined ? explanationMessages.unnamedRule() : labelOf(source);
}

function usesNode(round: SimulatedRound, sid: string, node: string): boolean {
  const { current, target } = round.usage.used(sid);
  return current === node || target === node;
}
