import { compareNatural } from '../../base/text.ts';
import { sidLabel } from '../../contract/guestName.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import type { PlacementExplanation } from '../../contract/model/placementExplanation.ts';
import { LocalResourceChecker } from '../localResources/localResourceChecker.ts';
import { type ClusterSnapshot, isIgnored } from './clusterSnapshot.ts';
import { type ConsideredSource, consideredRules } from './consideredRules.ts';
import {
  evaluateNodes,
  findCandidates,
  findNodeAffinitySource,
  labelOf,
  type NodeCandidates,
} from './evaluateNodes.ts';
import { explanationMessages } from './explanationMessages.ts';
import { labelSids } from './guestIds.ts';
import { isInMaintenance, isMigrating } from './maintenanceState.ts';
import { isPlacementConfigMissing, missingOrStaleInputs } from './missingInputs.ts';
import { nodeChoiceCaveats } from './nodeChoiceCaveats.ts';
import { predictionMessages } from './predictionMessages.ts';
import { readinessMessages } from './readinessMessages.ts';
import { reportedFailback } from './reportedFailback.ts';
import { schedulerCaveats } from './reportedLoad.ts';
import { reportedServices } from './reportedServices.ts';
import { explainNoEligibleNode } from './ruleViolations.ts';
import { availableNodes, SimulatedRound } from './simulatedRound.ts';
import { simulateUntilStable } from './simulateRounds.ts';

/**
 * Explains why an HA resource is on its node: the rules and groups that apply, the eligibility of each node, the HA
 * manager's next action, and the events that would move the resource. Missing data is reported, never guessed.
 */
export function explainPlacement(reportedSnapshot: ClusterSnapshot, sid: string): PlacementExplanation {
  const snapshot = {
    ...reportedSnapshot,
    resources: reportedSnapshot.resources.filter(({ configured }) => configured !== false),
  };
  const { cluster } = snapshot;
  const inputCaveats = missingOrStaleInputs(snapshot);
  const missingInputs = [...inputCaveats, ...nodeChoiceCaveats(snapshot)];
  const resource = snapshot.resources.find((candidate) => candidate.sid === sid);
  const guest = sidLabel(sid, resource?.name);
  const round = new SimulatedRound(reportedServices(snapshot), availableNodes(snapshot));
  const nodeCandidates = findCandidates(round, sid);
  const base = {
    cluster: cluster.key,
    sid,
    name: resource?.name ?? null,
    node: resource?.node ?? null,
    scheduler: cluster.master.scheduler,
    failback: resource === undefined ? null : reportedFailback(resource, snapshot.groups),
  };
  const sources = resource === undefined ? [] : consideredRules(snapshot, round, sid);
  const areRulesMissing = isPlacementConfigMissing(snapshot);
  const isUnpredictable = round.reported.unpredictableSids.has(sid);
  if (resource !== undefined && isIgnored(resource))
    return {
      ...base,
      summary: explanationMessages.ignored({ guest }),
      movement: 'stays',
      moveConditions: [],
      bestNode: null,
      rules: sources.map(({ entry }) => entry),
      nodes: [],
      isExact: missingInputs.length === 0,
      missingInputs,
    };
  if (resource === undefined || nodeCandidates === null || isUnpredictable || areRulesMissing) {
    const reason =
      resource === undefined
        ? explanationMessages.notManaged({ guest })
        : areRulesMissing
          ? explanationMessages.rulesNotLoaded({ guest })
          : isUnpredictable
            ? explanationMessages.ruleNotSupported({ guest })
            : explanationMessages.stateMissing({ guest });
    return {
      ...base,
      summary: reason,
      movement: 'unknown',
      moveConditions: [],
      bestNode: null,
      rules: sources.map(({ entry }) => entry),
      nodes: [],
      isExact: false,
      missingInputs,
    };
  }
  const facts: PlacementFacts = { snapshot, round, resource, nodeCandidates, sources };
  const best = bestNode(facts);
  if (best.isUnknown)
    missingInputs.push(explanationMessages.bestNodeUnknown({ nodes: nodeCandidates.candidates.join(', ') }));
  const { summary, movement, moveConditions } = predictMovement(facts);
  return {
    ...base,
    // Missing data could prevent or require a move, so the movement is unknown.
    ...(inputCaveats.length > 0
      ? {
          summary: explanationMessages.basedOnPartialData({ explanation: summary }),
          movement: 'unknown',
          moveConditions: [],
        }
      : { summary, movement, moveConditions }),
    bestNode: best.node,
    rules: sources.map(({ entry }) => entry),
    nodes: evaluateNodes(snapshot, round, sid, nodeCandidates, sources),
    isExact: missingInputs.length === 0,
    missingInputs,
  };
}

interface PlacementFacts {
  readonly snapshot: ClusterSnapshot;
  readonly round: SimulatedRound;
  readonly resource: HaResource;
  readonly nodeCandidates: NodeCandidates;
  readonly sources: readonly ConsideredSource[];
}

/**
 * Returns the node that HA would choose for a fresh start. It is unknown if there are several candidates and load
 * data is incomplete.
 */
function bestNode({ snapshot, round, resource: { sid }, nodeCandidates }: PlacementFacts): {
  readonly node: string | null;
  readonly isUnknown: boolean;
} {
  const { candidates } = nodeCandidates;
  if (candidates.length > 1 && schedulerCaveats(snapshot).length > 0) return { node: null, isUnknown: true };
  const record = round.records[sid];
  if (record === undefined) return { node: null, isUnknown: true };
  // The resource must not count toward the load of its current node.
  round.set(sid, { ...record, state: 'request_start' });
  const node = round.select(sid, 'best-score');
  round.set(sid, record);
  return { node, isUnknown: false };
}

type Movement = Pick<PlacementExplanation, 'summary' | 'movement' | 'moveConditions'>;

function predictMovement(facts: PlacementFacts): Movement {
  const { snapshot, resource } = facts;
  const { sid, node, crmState } = resource;
  const params = { guest: sidLabel(sid, resource.name), node: node ?? '' };
  const staysInPlace = (summary: string, ...moveConditions: string[]): Movement => ({
    summary,
    movement: 'stays',
    moveConditions,
  });
  if (isMigrating(resource))
    return {
      summary:
        resource.target === null
          ? explanationMessages.migratingToUnknownNode(params)
          : explanationMessages.migrating({ ...params, target: resource.target }),
      movement: 'moves',
      moveConditions: [],
    };
  switch (crmState) {
    case 'error':
      return staysInPlace(explanationMessages.inError(params), explanationMessages.inErrorOutlook());
    case 'freeze':
      return staysInPlace(explanationMessages.frozen(params), explanationMessages.frozenOutlook());
    case 'stopped':
    case 'request_stop':
      return staysInPlace(explanationMessages.stopped(params), describeStoppedResource(resource));
    case 'fence':
      return {
        summary: explanationMessages.awaitingFence(params),
        movement: 'later',
        moveConditions: [],
      };
    case 'recovery':
      return recoveryMovement(facts);
    default:
  }
  if (resource.requestState !== 'started' && resource.requestState !== 'enabled')
    return resource.requestState === null
      ? { summary: explanationMessages.requestStateMissing(params), movement: 'unknown', moveConditions: [] }
      : staysInPlace(explanationMessages.notRequestedToRun({ ...params, state: resource.requestState }));
  const reason = explainCurrentNode(facts);
  const blocker = movementBlocker(snapshot);
  if (blocker !== null)
    return { summary: reason, movement: blocker.movement, moveConditions: [blocker.text] };
  const { round: stableRound } = simulateUntilStable(snapshot);
  const target = stableRound.records[sid]?.node ?? null;
  const moveConditions = target === node ? futureMoves(facts) : [];
  if ((target !== node || moveConditions.length > 0) && dependsOnFailback(facts))
    return { summary: reason, movement: 'unknown', moveConditions: [predictionMessages.failbackMissing()] };
  if (target !== null && target !== node) {
    const { isPossible, reason: moveReason } = new LocalResourceChecker(snapshot).move(sid, target);
    if (isPossible === false)
      return staysInPlace(reason, predictionMessages.moveBlocked({ node: target, reason: moveReason }));
    const nodes = uncertainTargets(facts, stableRound);
    return {
      summary: reason,
      movement: 'moves',
      moveConditions: [
        nodes === null
          ? explanationMessages.movesSoon({ node: target })
          : explanationMessages.movesSoonToCandidate({ nodes }),
        ...(isPossible === null ? [explanationMessages.moveMayFail({ reason: moveReason })] : []),
      ],
    };
  }
  return { summary: reason, movement: moveConditions.length > 0 ? 'later' : 'stays', moveConditions };
}

/** Describes how HA treats a stopped resource. A disabled one is not even recovered (ha-manager, option `state`). */
function describeStoppedResource({ requestState }: HaResource): string {
  switch (requestState) {
    case 'disabled':
      return explanationMessages.disabledOutlook();
    case 'started':
    case 'enabled':
      return explanationMessages.startingOutlook();
    default:
      return explanationMessages.stoppedOutlook();
  }
}

/** Returns whether a move depends only on a failback setting that was not reported. */
function dependsOnFailback({ snapshot, round, resource, nodeCandidates }: PlacementFacts): boolean {
  const currentNode = resource.node ?? '';
  return (
    reportedFailback(resource, snapshot.groups) === null &&
    round.usableNodes.includes(currentNode) &&
    nodeCandidates.choice.allowed.includes(currentNode)
  );
}

/** Lists the candidate nodes if incomplete load data makes HA's choice unpredictable. Returns `null` otherwise. */
function uncertainTargets({ snapshot, resource }: PlacementFacts, round: SimulatedRound): string | null {
  if (schedulerCaveats(snapshot).length === 0) return null;
  const candidates = findCandidates(round, resource.sid)?.candidates ?? [];
  return candidates.length > 1 ? candidates.join(', ') : null;
}

function recoveryMovement({
  snapshot,
  round,
  resource: { sid, name, node },
  nodeCandidates,
}: PlacementFacts): Movement {
  return nodeCandidates.candidates.length === 0
    ? {
        summary: explanationMessages.noEligibleNode({
          guest: sidLabel(sid, name),
          reason: explainNoEligibleNode(snapshot, sid, round),
        }),
        movement: 'later',
        moveConditions: [explanationMessages.retryOutlook()],
      }
    : {
        summary: explanationMessages.recovering({ guest: sidLabel(sid, name), node: node ?? '' }),
        movement: 'moves',
        moveConditions: [],
      };
}

function movementBlocker({ cluster }: ClusterSnapshot): {
  readonly movement: 'stays' | 'unknown';
  readonly text: string;
} | null {
  const { quorum, fencing } = cluster;
  if (quorum.state === 'notQuorate') return { movement: 'stays', text: readinessMessages.noQuorumToMove() };
  if (quorum.state !== 'quorate')
    return {
      movement: 'unknown',
      text: explanationMessages.quorumUnknownOutlook(),
    };
  if (fencing.state === 'disarmed' || fencing.state === 'disarming')
    return { movement: 'stays', text: explanationMessages.disarmedOutlook() };
  return null;
}

/** Returns the main explanation: the rule or circumstance that keeps the resource on its node. */
function explainCurrentNode({ snapshot, round, resource, nodeCandidates, sources }: PlacementFacts): string {
  const { sid } = resource;
  const currentNode = resource.node ?? '';
  const { choice, affinity, candidates } = nodeCandidates;
  const node = snapshot.nodes.find(({ name }) => name === currentNode);
  const source = findNodeAffinitySource(sources);
  const rule = source === undefined ? explanationMessages.unnamedRule() : labelOf(source);
  const params = { guest: sidLabel(sid, resource.name), node: currentNode };
  if (node === undefined || !round.usableNodes.includes(currentNode)) {
    if (node !== undefined && isInMaintenance(node) === true && node.online === true)
      return candidates.length === 0
        ? explanationMessages.inMaintenanceStuck({
            ...params,
            reason: explainNoEligibleNode(snapshot, sid, round),
          })
        : explanationMessages.inMaintenance(params);
    return explanationMessages.nodeUnavailable(params);
  }
  if (candidates.includes(currentNode)) {
    if (candidates.length > 1)
      return explanationMessages.alreadyRunning({ ...params, candidates: formatList(candidates) });
    if (round.usableNodes.length === 1) return explanationMessages.onlyAvailableNode(params);
    const colocated = [...(round.rules.together.get(sid) ?? [])].filter(
      (other) => round.usage.used(other).current === currentNode,
    );
    if (colocated.length > 0 && choice.preferred.length > 1)
      return explanationMessages.keptTogether({ ...params, others: labelSids(snapshot, colocated) });
    if (choice.allowed.length === 1) return explanationMessages.onlyAllowedNode({ ...params, rule });
    if (choice.preferred.length === 1) return explanationMessages.preferredNode({ ...params, rule });
    return explanationMessages.negativeAffinityConflict(params);
  }
  if (candidates.length === 0)
    return explanationMessages.violatesRulesStuck({
      ...params,
      reason: explainNoEligibleNode(snapshot, sid, round),
    });
  if (!choice.allowed.includes(currentNode)) return explanationMessages.nodeNotAllowed({ ...params, rule });
  if (affinity.separate.has(currentNode)) return explanationMessages.violatesSeparation(params);
  return reportedFailback(resource, snapshot.groups) === false
    ? explanationMessages.failbackDisabled({ ...params, candidates: formatList(candidates) })
    : explanationMessages.betterNodeExists({ ...params, candidates: formatList(candidates) });
}

/** Simulates the return of each unavailable node and reports the ones that HA would move the resource to. */
function futureMoves(facts: PlacementFacts): string[] {
  const { snapshot, round, resource, nodeCandidates } = facts;
  const { sid, node: currentNode } = resource;
  const moveConditions: string[] = [];
  for (const node of [...snapshot.nodes].sort((a, b) => compareNatural(a.name, b.name))) {
    if (round.usableNodes.includes(node.name) || node.name === currentNode) continue;
    const { round: after } = simulateUntilStable(withNodeOnline(snapshot, node.name));
    if (after.records[sid]?.node !== node.name || uncertainTargets(facts, after) !== null) continue;
    moveConditions.push(
      isInMaintenance(node) === true
        ? explanationMessages.movesAfterMaintenance({ node: node.name })
        : explanationMessages.movesWhenOnline({ node: node.name }),
    );
  }
  if (
    currentNode !== null &&
    reportedFailback(resource, snapshot.groups) === false &&
    !nodeCandidates.candidates.includes(currentNode)
  )
    moveConditions.push(explanationMessages.movesOnlyManually());
  return moveConditions;
}

/** Returns the snapshot with the given node back in service. */
function withNodeOnline(snapshot: ClusterSnapshot, name: string): ClusterSnapshot {
  return {
    ...snapshot,
    nodes: snapshot.nodes.map((node) =>
      node.name === name ? { ...node, online: true, haState: 'online' } : node,
    ),
  };
}

function formatList(names: readonly string[]): string {
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}
