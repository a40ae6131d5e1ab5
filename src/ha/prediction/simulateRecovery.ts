import type { HaResource } from '../../contract/model/placement.ts';
import type { ResourceOutcome } from '../../contract/model/whatIf.ts';
import { compareCodeUnits, type ServiceRecord } from '../haRecords.ts';
import { type ClusterSnapshot, isIgnored } from './clusterSnapshot.ts';
import { isExpectedToRun } from './maintenanceState.ts';
import { predictionMessages } from './predictionMessages.ts';
import { recoveryObstacle } from './recoveryObstacle.ts';
import type { ReportedServices } from './reportedServices.ts';
import { explainNoEligibleNode } from './ruleViolations.ts';
import { availableNodes, SimulatedRound } from './simulatedRound.ts';
import { simulateRounds } from './simulateRounds.ts';

/** Simulates how the HA manager recovers resources after nodes fail. */

/** The placement after recovery, with the final simulated round. */
export interface RecoveryPlacement {
  /** Ordered by ID. Resources that are not listed stay on their nodes. */
  readonly outcomes: readonly ResourceOutcome[];
  readonly round: SimulatedRound;
  /** Sentences that describe timing effects that could change the placement. */
  readonly caveats: readonly string[];
}

/**
 * Simulates the HA manager after nodes fail. Before those nodes are fenced, HA applies its rules to the other
 * resources, using only the remaining nodes. It then recovers the resources of the failed nodes, together with any that
 * are still waiting on previously failed nodes.
 *
 * @param services the reported services of the cluster.
 * @param failedNodes names of the nodes that fail.
 */
export function simulateRecovery(
  reportedSnapshot: ClusterSnapshot,
  services: ReportedServices,
  failedNodes: ReadonlySet<string>,
): RecoveryPlacement {
  const snapshot: ClusterSnapshot = {
    ...reportedSnapshot,
    nodes: reportedSnapshot.nodes.map((node) =>
      failedNodes.has(node.name) ? { ...node, online: false } : node,
    ),
  };
  const round = new SimulatedRound(services, availableNodes(snapshot));
  const isStableBefore = simulateRounds(round, snapshot);
  const hasMoved = round.movableSids.some((sid) => round.records[sid]?.node !== services.records[sid]?.node);
  const pendingServices = servicesToRecover(snapshot, round);
  const newlyFencedServices = pendingServices.filter(({ record }) => record.state !== 'recovery');
  for (const { sid, record } of pendingServices) round.set(sid, { ...record, state: 'recovery' });
  const isStableAfter = simulateRounds(round, snapshot);
  const recoveredSids = new Set(pendingServices.map(({ sid }) => sid));
  const movable = new Set(round.movableSids);
  const isMasterLost = failedNodes.has(snapshot.cluster.master.node ?? '');
  const optionalCaveat = (applies: boolean, text: string): string[] => (applies ? [text] : []);
  return {
    round,
    outcomes: snapshot.resources
      .filter(({ sid }) => movable.has(sid) || services.records[sid] === undefined)
      .sort((a, b) => compareCodeUnits(a.sid, b.sid))
      .map((resource) =>
        outcomeOf(resource, { snapshot, round, failedNodes, isRecovered: recoveredSids.has(resource.sid) }),
      ),
    caveats: [
      ...optionalCaveat(!isStableBefore || !isStableAfter, predictionMessages.endlessMoves()),
      ...optionalCaveat(hasMoved && pendingServices.length > 0, predictionMessages.movesMayOverlap()),
      // A new master fences all of the nodes at the same time.
      ...optionalCaveat(
        !isMasterLost && new Set(newlyFencedServices.map(({ record }) => record.node)).size > 1,
        predictionMessages.staggeredFencing(),
      ),
    ],
  };
}

/** Returns the services on offline nodes that the manager will recover. */
function servicesToRecover(
  { nodes }: ClusterSnapshot,
  round: SimulatedRound,
): { readonly sid: string; readonly record: ServiceRecord }[] {
  const offlineStates = new Map(
    nodes.filter(({ online }) => online === false).map(({ name, haState }) => [name, haState]),
  );
  return round.movableSids.flatMap((sid) => {
    const reportedRecord = round.records[sid];
    if (reportedRecord?.node === undefined || !offlineStates.has(reportedRecord.node)) return [];
    const { target: _, ...record } = reportedRecord;
    const { state, node } = record;
    const isInMaintenance = offlineStates.get(node ?? '') === 'maintenance';
    return recoveryObstacle(state, round.configs[sid]?.state, isInMaintenance) ? [] : [{ sid, record }];
  });
}

interface RecoveryContext {
  readonly snapshot: ClusterSnapshot;
  readonly round: SimulatedRound;
  readonly failedNodes: ReadonlySet<string>;
  readonly isRecovered: boolean;
}

function outcomeOf(
  resource: HaResource,
  { snapshot, round, failedNodes, isRecovered }: RecoveryContext,
): ResourceOutcome {
  const { sid, name, node } = resource;
  const base = { sid, name, from: node, to: null };
  const record = round.records[sid];
  if (record === undefined)
    return isIgnored(resource)
      ? { ...base, outcome: 'stays', reason: null }
      : { ...base, outcome: 'unknown', reason: predictionMessages.stateMissing() };
  const isOnFailedNode = node !== null && failedNodes.has(node);
  if (record.state === 'recovery') {
    if (!isOnFailedNode) return { ...base, outcome: 'stays', reason: predictionMessages.alreadyInRecovery() };
    if (isExpectedToRun(resource) === false)
      return { ...base, outcome: 'stays', reason: predictionMessages.stoppedNotReassigned() };
    return { ...base, outcome: 'stuck', reason: explainNoEligibleNode(snapshot, sid, round) };
  }
  if (isRecovered) {
    const isStarted = round.configs[sid]?.state === 'started';
    const to = record.node ?? null;
    return isStarted
      ? { ...base, outcome: 'recovers', to, reason: null }
      : { ...base, outcome: 'reassigned', to, reason: predictionMessages.reassignedStopped() };
  }
  if (isOnFailedNode)
    return { ...base, outcome: 'stays', reason: predictionMessages.notMovedInState({ state: record.state }) };
  if (record.node === node) return { ...base, outcome: 'stays', reason: null };
  const isOnMaintenanceNode = snapshot.nodes.some(
    ({ name: nodeName, haState }) => nodeName === node && haState === 'maintenance',
  );
  if (!isOnMaintenanceNode && round.reported.sidsWithUnknownFailback.has(sid))
    return { ...base, outcome: 'unknown', reason: predictionMessages.failbackMissing() };
  const reason = isOnMaintenanceNode
    ? predictionMessages.leavesMaintenanceNode()
    : predictionMessages.rulesPreferTarget();
  return { ...base, outcome: 'moves', to: record.node ?? null, reason };
}
