import { compareNatural, joinSentences, plainText } from '../../base/text.ts';
import type { MaintenanceReadiness } from '../../contract/model/maintenance.ts';
import type { OutageCheck } from '../../contract/model/nodeOutage.ts';
import type { DrainPlan } from '../../contract/operate/drain.ts';
import type { Tile } from '../../contract/pages/page.ts';
import type { StateView, Tone } from '../../contract/stateView.ts';
import { stillRunningState } from '../../domain/states/nodeStates.ts';
import { notReportedState, stateView } from '../../domain/states/states.ts';
import { checkOutage, toOutageInputs } from '../../ha/prediction/checkOutage.ts';
import { type ClusterSnapshot, offlineNodeNames } from '../../ha/prediction/clusterSnapshot.ts';
import { maintenanceReadiness } from '../../ha/prediction/maintenance.ts';
import { hasMemoryShortage } from '../../ha/prediction/memoryShortage.ts';
import { type BlockedCause, blockedCause } from './blockedCause.ts';
import { degradesCeph } from './cephDegradation.ts';
import { isHandledByDrain, type PlannedSteps, plannedSteps, withDrainPlan } from './drainPlanRows.ts';
import { drainStatusText } from './drainStatus.ts';
import { withFrozenGuests } from './frozenGuestRows.ts';
import { offlineNodeNotes } from './offlineNodeNotes.ts';
import { outcomeRow, sortBySeverity, targetState } from './outcomeStates.ts';
import {
  countOutcomes,
  countTile,
  frozenGuestTiles,
  type OutcomeCount,
  outcomeSentences,
  quorumTile,
  totalOf,
} from './outcomeTiles.ts';
import { predictionPageMessages } from './predictionPageMessages.ts';
import type { GuestOutcome, NodeColumn, PredictionReport } from './predictionReport.ts';

/**
 * Predicts the effects of taking a node out of service, including the progress of an ongoing drain, and formats the
 * result for the Maintenance page.
 *
 * @param name the display name of the cluster.
 * @param liveCheck the aggregator's result for the live cluster.
 * @param plan what Drain Node would do. Without it, the report shows what maintenance mode would do.
 */
export function maintenanceReport(
  snapshot: ClusterSnapshot,
  name: string,
  node: string,
  liveCheck?: OutageCheck,
  plan?: DrainPlan,
): PredictionReport {
  const localCheck = checkOutage(toOutageInputs(snapshot), node);
  // The live result is polled, so the stream can show a failure first.
  const isLocalWorse = localCheck.risks.some(({ certain }) => certain) && liveCheck?.risks.length === 0;
  const check = liveCheck === undefined || isLocalWorse ? localCheck : liveCheck;
  const prediction = maintenanceReadiness(snapshot, node, check);
  const shuttingDown = check.shuttingDownNodes.filter((other) => other !== node);
  const steps = plannedSteps(prediction, plan);
  const { rows: plannedRows, targets } = withDrainPlan(
    snapshot,
    prediction,
    [...prediction.resources.map(outcomeRow), ...remainingGuestRows(prediction)],
    steps,
  );
  const rows = withFrozenGuests(plannedRows, prediction.frozen);
  const cause = blockedCause(snapshot, prediction, shuttingDown);
  const names = snapshot.nodes.map((member) => member.name).sort(compareNatural);
  return {
    subtitle: predictionPageMessages.maintenanceSubtitle({
      node: plainText(node, 60),
      cluster: plainText(name, 60),
    }),
    verdict: maintenanceVerdict(prediction, cause, steps),
    offlineNodes: offlineNodeNames(snapshot),
    tiles: maintenanceTiles(prediction, steps),
    reasons: [
      ...offlineNodeNotes(snapshot, [node]),
      ...prediction.reasons.map((reason) => plainText(reason, 300)),
      ...(degradesCeph(snapshot, prediction.ceph, [node])
        ? [predictionPageMessages.cephDegradesWhileOff()]
        : []),
    ],
    columns: names.map((member) => nodeColumn(member, snapshot, { ...prediction, targets })),
    outcomes: sortBySeverity(rows),
    problems: {
      ...prediction,
      targets,
      unmanaged: [],
      remainsQuorate: prediction.quorum.remainsQuorate,
      cause,
    },
    timeline: [],
    notes: [...prediction.missingInputs, ...prediction.brokenRules].map((text) => plainText(text, 200)),
  };
}

const readinessTones: Readonly<Record<MaintenanceReadiness['verdict'], Tone>> = {
  ready: 'ok',
  attention: 'warn',
  blocked: 'fail',
  unknown: 'unknown',
};

/** Summarizes the drain progress and the readiness of the node. */
function maintenanceVerdict(
  prediction: MaintenanceReadiness,
  cause: BlockedCause | null,
  steps: PlannedSteps,
): PredictionReport['verdict'] {
  const { drain, isExact, verdict, resources } = prediction;
  const progress = drainStatusText(drain, prediction.node, prediction.remainingGuests.length);
  if (progress !== null && drain.state === 'poweredOff')
    return { tone: 'notice', headline: progress, details: [] };
  if (progress !== null && drain.state === 'failed')
    return {
      tone: 'fail',
      headline: progress,
      details: [],
      nextStep: predictionPageMessages.bringBackOnline(),
    };
  const isBlocked = verdict === 'blocked';
  return {
    tone: readinessTones[verdict],
    headline: readinessText(prediction),
    ...(isBlocked && cause !== null ? { nextStep: cause.nextStep } : {}),
    details: [
      ...(isBlocked ? [cause?.reason ?? plainText(prediction.reasons[0] ?? '', 300)] : []),
      ...(progress === null ? [] : [progress]),
      ...outcomeSentences([
        [countOutcomes(resources, 'unknown'), predictionPageMessages.resourcesUnknown],
        [isBlocked ? 0 : countRestarts(prediction, steps), predictionPageMessages.containersRestart],
      ]),
      ...(verdict === 'unknown' || isExact ? [] : [predictionPageMessages.targetsApproximate()]),
    ],
  };
}

/** Counts the containers that HA or a drain will migrate. */
function countRestarts({ resources, remainingGuests }: MaintenanceReadiness, steps: PlannedSteps): number {
  return [...resources.filter(({ outcome }) => outcome === 'moves'), ...remainingGuests].filter(
    ({ sid }) =>
      isContainer(sid) && (steps.get(sid)?.action === 'migrate' || !isHandledByDrain(steps.get(sid))),
  ).length;
}

function isContainer(sid: string): boolean {
  return sid.startsWith('ct:');
}

function readinessText({ verdict, node, drain }: MaintenanceReadiness): string {
  const params = { node: plainText(node, 60) };
  const isInUse = drain.state === 'inUse';
  switch (verdict) {
    case 'ready':
      return isInUse ? predictionPageMessages.ready(params) : predictionPageMessages.readyOnceDrained(params);
    case 'attention':
      return isInUse
        ? predictionPageMessages.readyWithConcerns(params)
        : predictionPageMessages.readyOnceDrainedWithConcerns(params);
    case 'blocked':
      return predictionPageMessages.blocked(params);
    case 'unknown':
      return predictionPageMessages.readinessUnknown(params);
  }
}

function maintenanceTiles(prediction: MaintenanceReadiness, steps: PlannedSteps): PredictionReport['tiles'] {
  const { resources, remainingGuests, quorum } = prediction;
  const messages = predictionPageMessages;
  const isComplete = countOutcomes(resources, 'unknown') === 0;
  const stuck: OutcomeCount[] = [
    [countOutcomes(resources, 'stuck'), messages.resourcesStuck],
    [countOutcomes(resources, 'fails'), messages.resourcesFail],
    [countOutcomes(resources, 'waits'), messages.resourcesCannotMove],
  ];
  const plannedTile = (action: string, label: string, tone: Tone, format: OutcomeCount[1]): Tile[] => {
    const count = [...steps.values()].filter((step) => step.action === action).length;
    return count === 0 ? [] : [countTile(label, tone, [[count, format]])];
  };
  const unplanned = resources.filter(
    ({ sid, from }) => steps.size === 0 || (from === prediction.node && !steps.has(sid)),
  );
  const movedCount =
    countOutcomes(unplanned, 'moves') +
    [...steps.values()].filter(({ action }) => action === 'maintenance').length;
  const remainingCount = remainingGuests.filter(({ sid }) => !steps.has(sid)).length;
  return [
    quorumTile(quorum, votesText(prediction)),
    ...plannedTile('migrate', messages.migratedTile(), 'busy', messages.guestsMigrated),
    countTile(messages.movedTile(), 'busy', [[movedCount, messages.resourcesMove]], isComplete),
    ...plannedTile('shutdown', messages.drainShutsDown(), 'warn', messages.guestsShutDown),
    ...plannedTile('undecided', messages.drainAsks(), 'warn', messages.guestsUndecided),
    // Omit "HA cannot move: 0", which would be confusing next to the count of guests that need draining.
    ...(isComplete && totalOf(stuck) === 0
      ? []
      : [countTile(messages.stuckTile(), 'fail', stuck, isComplete)]),
    ...(steps.size > 0 && remainingCount === 0
      ? []
      : [countTile(messages.needsDrainingTile(), 'warn', [[remainingCount, messages.guestsToDrain]])]),
    ...frozenGuestTiles(prediction),
  ];
}

function votesText({
  quorum: { votesAfter, neededVotes, marginAfter, remainsQuorate },
}: MaintenanceReadiness): string {
  if (remainsQuorate === null || votesAfter === null || neededVotes === null)
    return remainsQuorate === false
      ? predictionPageMessages.noQuorum()
      : predictionPageMessages.votesUnknown();
  const params = { votes: votesAfter, needed: neededVotes };
  if (!remainsQuorate) return predictionPageMessages.quorumLostWithVotes(params);
  const quorum = predictionPageMessages.quorumHoldsWithVotes(params);
  if (marginAfter === null) return quorum;
  return `${quorum} ${marginAfter > 0 ? predictionPageMessages.votesToSpare({ count: marginAfter }) : predictionPageMessages.noVotesToSpare()}`;
}

function nodeColumn(node: string, snapshot: ClusterSnapshot, prediction: MaintenanceReadiness): NodeColumn {
  const isMaintenanceNode = node === prediction.node;
  const target = prediction.targets.find((candidate) => candidate.node === node);
  return {
    node,
    isPredicted: isMaintenanceNode
      ? prediction.drain.state === 'inUse'
      : target !== undefined && hasMemoryShortage(target),
    state: isMaintenanceNode ? maintenanceNodeState(prediction) : targetState(node, snapshot, target),
    load: target ?? null,
  };
}

function maintenanceNodeState({ drain, remainingGuests }: MaintenanceReadiness): StateView {
  switch (drain.state) {
    case 'inUse':
      return stateView(
        predictionPageMessages.nodeOutOfService,
        'notice',
        'tools',
        predictionPageMessages.nodeOutOfServiceExplanation(),
      );
    case 'draining':
      return stateView(
        predictionPageMessages.nodeDraining,
        'notice',
        'tools',
        predictionPageMessages.nodeDrainingExplanation(),
      );
    case 'drained':
      if (remainingGuests.length > 0) return stillRunningState(remainingGuests.length);
      return stateView(
        predictionPageMessages.nodeDrained,
        'notice',
        'tools',
        predictionPageMessages.nodeDrainedExplanation(),
      );
    case 'poweredOff':
      return stateView(
        predictionPageMessages.nodePoweredOff,
        'notice',
        'debug-disconnect',
        predictionPageMessages.nodePoweredOffExplanation(),
      );
    case 'failed':
      return stateView(
        predictionPageMessages.nodeOffline,
        'fail',
        'debug-disconnect',
        predictionPageMessages.nodeOfflineBeforeDrainExplanation(),
      );
    case 'unknown':
      return notReportedState(predictionPageMessages.drainUnknownExplanation());
  }
}

/** Returns the rows for running guests that HA will not move. They stop with the node unless a drain migrates them. */
function remainingGuestRows({ remainingGuests, node }: MaintenanceReadiness): GuestOutcome[] {
  return remainingGuests.map(({ sid, name, reason: haReason }) => {
    const reason = joinSentences(
      plainText(haReason ?? '', 200),
      isContainer(sid) ? predictionPageMessages.containerMigrationRestarts() : null,
    );
    return {
      id: sid,
      name: plainText(name ?? '', 60),
      from: node,
      to: null,
      state: {
        ...stateView(predictionPageMessages.migratedByDrain, 'warn', 'arrow-swap', reason),
        shortLabel: predictionPageMessages.needsDrainingTile(),
      },
      reason,
    };
  });
}
