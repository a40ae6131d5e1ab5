import type { Guest } from '../../contract/model/guests/guest.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import type { ResourceOutcome, WhatIf } from '../../contract/model/whatIf.ts';
import { reasonsFor } from '../ceph/ioVerdict.ts';
import { missingDataMessages } from '../checks/missingDataMessages.ts';
import { LocalResourceChecker } from '../localResources/localResourceChecker.ts';
import { type ClusterSnapshot, isIgnored, offlineNodeNames } from './clusterSnapshot.ts';
import { failoverStepMessages } from './failoverStepMessages.ts';
import { sidOf } from './guestIds.ts';
import { fenceTimeSeconds } from './haTimings.ts';
import { isExpectedToRun } from './maintenanceState.ts';
import { hasValidRequestState, isPlacementConfigMissing, missingInputs } from './missingInputs.ts';
import { predictionMessages } from './predictionMessages.ts';
import { predictStarts, startCaveats } from './predictStarts.ts';
import { isQuoratePartition, quorumAfter } from './quorumAfter.ts';
import { type ReportedServices, reportedServices } from './reportedServices.ts';
import { violatedRules } from './ruleViolations.ts';
import { applyServerFailure } from './serverOutage.ts';
import { simulateRecovery } from './simulateRecovery.ts';
import { applyOutage, createOutagePredictor, describeFrozen, mergeFrozen } from './storageOutage.ts';
import { predictTargetLoads } from './targetLoads.ts';
import { timelineOf } from './timeline.ts';
import { outcomeWithoutQuorum, quorumLoss } from './withoutQuorum.ts';

/**
 * Predicts the effect of node failures: whether the cluster keeps quorum, where HA recovers each resource, and which
 * guests stay down. Missing data is reported, never guessed.
 *
 * @param failedNodes node names. Names that are not in the cluster are reported in `missingInputs`.
 */
export function whatIf(reportedSnapshot: ClusterSnapshot, failedNodes: readonly string[]): WhatIf {
  return createFailurePredictor(reportedSnapshot)(failedNodes);
}

/** Prepares a snapshot once and returns a function that runs {@link whatIf} on it for any set of nodes. */
export function createFailurePredictor(
  reportedSnapshot: ClusterSnapshot,
): (failedNodes: readonly string[]) => WhatIf {
  const { cluster } = reportedSnapshot;
  const isPartitioned = isQuoratePartition(reportedSnapshot);
  const snapshot: ClusterSnapshot = {
    ...reportedSnapshot,
    cluster: isPartitioned ? { ...cluster, quorum: { ...cluster.quorum, state: 'quorate' } } : cluster,
    // HA does not recover a resource that is being removed.
    resources: reportedSnapshot.resources.filter(({ configured }) => configured !== false),
  };
  const ignored = new Set(snapshot.resources.filter(isIgnored).map(({ sid }) => sid));
  const services = reportedServices(snapshot);
  const prepared: PreparedSnapshot = {
    snapshot,
    services,
    localResources: new LocalResourceChecker(snapshot),
    inputCaveats: [
      ...(isPartitioned ? [predictionMessages.networkSplit()] : []),
      ...missingInputs(snapshot),
      ...(snapshot.resources.length > 0 && snapshot.cluster.master.state === 'unknown'
        ? [missingDataMessages.masterMissing()]
        : []),
    ],
    explainUnpredictable: explainUnpredictable(snapshot, services),
    unmanaged: snapshot.guests.filter(
      (guest) =>
        guest.status === 'running' && (guest.haManaged === 'notManaged' || ignored.has(sidOf(guest))),
    ),
    unrecoverable: findUnrecoverableResources(snapshot),
    predictOutage: createOutagePredictor(snapshot),
  };
  return (failedNodes) => predict(prepared, failedNodes);
}

interface PreparedSnapshot {
  readonly snapshot: ClusterSnapshot;
  readonly services: ReportedServices;
  readonly localResources: LocalResourceChecker;
  readonly inputCaveats: readonly string[];
  /** Returns why a resource's target cannot be predicted, or `null` if it can. */
  readonly explainUnpredictable: (sid: string) => string | null;
  /** Running guests that HA does not manage. */
  readonly unmanaged: readonly Guest[];
  /** The reason why HA will not recover a running resource, by ID. */
  readonly unrecoverable: ReadonlyMap<string, string>;
  readonly predictOutage: ReturnType<typeof createOutagePredictor>;
}

function predict(prepared: PreparedSnapshot, nodeNames: readonly string[]): WhatIf {
  const { snapshot, services, localResources, inputCaveats, unmanaged } = prepared;
  const offline = new Set(nodeNames);
  const failedNodes = [...offline];
  const alreadyOffline = offlineNodeNames(snapshot).filter((name) => offline.has(name));
  const unknownNodes = failedNodes.filter((name) => snapshot.nodes.every((node) => node.name !== name));
  const missingInputs = [
    ...unknownNodes.map((name) => missingDataMessages.nodeNotFound({ node: name })),
    ...inputCaveats,
  ];
  const quorum = quorumAfter(snapshot, offline);
  if (quorum.remainsQuorate === null && unknownNodes.length === 0)
    missingInputs.push(missingDataMessages.votesIncomplete());
  const { state: fencing } = snapshot.cluster.fencing;
  const isDisarmed = fencing === 'disarmed' || fencing === 'disarming';
  const loss = quorum.remainsQuorate === false ? quorumLoss(snapshot, offline) : null;
  if (loss !== null && loss.uncertainNodes.size > 0)
    missingInputs.push(predictionMessages.nodesMaySelfFence({ nodes: [...loss.uncertainNodes].join(', ') }));
  const recovery =
    quorum.remainsQuorate === true && !isDisarmed ? simulateRecovery(snapshot, services, offline) : null;
  const downNodes = new Set([...offline, ...(loss?.selfFencingNodes ?? [])]);
  const outage = prepared.predictOutage(downNodes);
  const initialOutage = downNodes.size === offline.size ? outage : prepared.predictOutage(offline);
  const haOutcomes = (
    recovery !== null
      ? predictStarts(
          { ...recovery, outcomes: recovery.outcomes.map((outcome) => markUnpredictable(outcome, prepared)) },
          localResources,
        )
      : snapshot.resources.map((resource) =>
          loss !== null
            ? outcomeWithoutQuorum(resource, offline, loss)
            : quorum.remainsQuorate === null
              ? unknownOutcome(resource)
              : outcomeWhileDisarmed(resource, offline),
        )
  )
    .map((outcome) => applyNodeFailure(outcome, downNodes, prepared))
    .filter(({ outcome }) => outcome !== 'stays')
    .map((outcome) => applyOutage(outcome, localResources.guestOf(outcome.sid), outage));
  const servers = applyServerFailure(snapshot, downNodes, haOutcomes);
  const { outcomes } = servers;
  const frozen = mergeFrozen(outage.frozen, servers.frozen);
  const affected = new Set([...outcomes, ...frozen].map(({ sid }) => sid));
  missingInputs.push(
    ...outage.caveats,
    ...(recovery?.caveats ?? []),
    ...startCaveats(outcomes, localResources),
  );
  return {
    cluster: snapshot.cluster.key,
    failedNodes,
    alreadyOffline,
    isExact: missingInputs.length === 0,
    missingInputs,
    quorum,
    watchdogResets: [...(loss?.selfFencingNodes ?? [])].map((node) => ({
      node,
      atSeconds: fenceTimeSeconds,
    })),
    resources: outcomes,
    unaffectedCount: snapshot.resources.filter(({ sid }) => !affected.has(sid)).length,
    ceph: outage.ceph,
    frozen,
    unmanaged: unmanaged
      .filter(({ node }) => node !== null && downNodes.has(node))
      .map(({ vmid, name, node, kind }) => ({ vmid, name, node, kind })),
    targets: predictTargetLoads(snapshot.nodes, localResources.guestOf, downNodes, outcomes),
    brokenRules:
      quorum.remainsQuorate === true ? violatedRules(snapshot, outcomes, services.ignoredRules) : [],
    timeline: timelineOf({
      failedNodes,
      alreadyOffline,
      quorum,
      isMasterLost: offline.has(snapshot.cluster.master.node ?? ''),
      selfFencingNodes: [...(loss?.selfFencingNodes ?? [])],
      isDisarmed,
      storageEvents: [
        ...reasonsFor(initialOutage.ceph, 'blocks'),
        ...describeFrozen(mergeFrozen(initialOutage.frozen, servers.frozen)),
        ...servers.events,
      ],
      outcomes,
    }),
  };
}

function explainUnpredictable(
  snapshot: ClusterSnapshot,
  { unpredictableSids }: ReportedServices,
): (sid: string) => string | null {
  const isConfigMissing = isPlacementConfigMissing(snapshot);
  const sidsWithoutRequestState = new Set(
    snapshot.resources.filter((resource) => !hasValidRequestState(resource)).map(({ sid }) => sid),
  );
  return (sid) => {
    if (isConfigMissing) return predictionMessages.rulesNotLoaded();
    if (unpredictableSids.has(sid)) return predictionMessages.ruleNotSupported();
    return sidsWithoutRequestState.has(sid) ? predictionMessages.requestStateMissing() : null;
  };
}

/**
 * Marks an outcome as unknown if its target depends on missing data. `stuck` is kept, because it is still a useful
 * warning.
 */
function markUnpredictable(outcome: ResourceOutcome, prepared: PreparedSnapshot): ResourceOutcome {
  if (outcome.outcome === 'stays' || outcome.outcome === 'stuck') return outcome;
  const reason = prepared.explainUnpredictable(outcome.sid);
  return reason === null ? outcome : { ...outcome, outcome: 'unknown', to: null, reason };
}

/** Marks a running resource that HA will not recover as down if its node is down. */
function applyNodeFailure(
  outcome: ResourceOutcome,
  downNodes: ReadonlySet<string>,
  prepared: PreparedSnapshot,
): ResourceOutcome {
  const reason =
    outcome.outcome === 'stays' && downNodes.has(outcome.from ?? '')
      ? prepared.unrecoverable.get(outcome.sid)
      : undefined;
  return reason === undefined ? outcome : { ...outcome, outcome: 'down', reason };
}

function unknownOutcome({ sid, name, node }: HaResource): ResourceOutcome {
  return {
    sid,
    name,
    from: node,
    outcome: 'unknown',
    to: null,
    reason: failoverStepMessages.quorumUnknown(),
  };
}

function outcomeWhileDisarmed(resource: HaResource, offline: ReadonlySet<string>): ResourceOutcome {
  const { sid, name, node } = resource;
  if (node === null || !offline.has(node) || isExpectedToRun(resource) === false)
    return { sid, name, from: node, outcome: 'stays', to: null, reason: null };
  const reason = predictionMessages.disarmedNotRecovered();
  return { sid, name, from: node, outcome: 'waits', to: null, reason };
}

/** States in which HA does not recover a resource after a node failure (Proxmox HA manager, fencing). */
const reasons: ReadonlyMap<string | null, string> = new Map([
  ['error', predictionMessages.errorNotRecovered()],
  ['freeze', predictionMessages.frozenNotRecovered()],
]);

/** Returns the running resources that HA would not recover, as a map from ID to reason. */
function findUnrecoverableResources({
  resources,
  guests,
}: Pick<ClusterSnapshot, 'resources' | 'guests'>): ReadonlyMap<string, string> {
  const reasonBySid = new Map(
    resources.flatMap(({ sid, crmState }) => {
      const reason = reasons.get(crmState);
      return reason === undefined ? [] : [[sid, reason] as const];
    }),
  );
  if (reasonBySid.size === 0) return reasonBySid;
  const running = new Set(guests.filter(({ status }) => status === 'running').map(sidOf));
  return new Map([...reasonBySid].filter(([sid]) => running.has(sid)));
}
