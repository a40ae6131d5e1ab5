import { formatDuration } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { ResourceOutcome, WhatIf } from '../../contract/model/whatIf.ts';
import { predictFailure } from '../../domain/prediction/predictFailure.ts';
import { stateView } from '../../domain/states/states.ts';
import { reasonsFor } from '../../ha/ceph/ioVerdict.ts';
import { explainHiddenData } from '../../ha/checks/missingPrivileges.ts';
import type { ClusterSnapshot } from '../../ha/prediction/clusterSnapshot.ts';
import { shuttingDownNodeNames } from '../../ha/prediction/clusterSnapshot.ts';
import { sidOf } from '../../ha/prediction/guestIds.ts';
import { hasMemoryShortage } from '../../ha/prediction/memoryShortage.ts';
import { lowMemoryWarning } from '../../ha/prediction/targetLoads.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { blockedCause } from './blockedCause.ts';
import { degradesCeph } from './cephDegradation.ts';
import { failureVerdict } from './failureVerdict.ts';
import { withFrozenGuests } from './frozenGuestRows.ts';
import { offlineNodeNotes } from './offlineNodeNotes.ts';
import { outcomeRow, sortBySeverity, targetState } from './outcomeStates.ts';
import { predictionPageMessages } from './predictionPageMessages.ts';
import type { GuestOutcome, NodeColumn, PredictionReport } from './predictionReport.ts';

/**
 * Predicts the failure of the given nodes and formats the result for the What If page. Nodes that are already offline
 * are included.
 *
 * @param name the display name of the cluster.
 * @param downVmids the guests that are already down.
 */
export function failureReport(
  snapshot: ClusterSnapshot,
  name: string,
  failedNodes: readonly string[],
  downVmids: ReadonlySet<number> = new Set(),
): PredictionReport {
  const prediction = predictFailure(snapshot, failedNodes, downVmids);
  const unmanagedRows = unmanagedGuestRows(prediction, snapshot);
  const rows = withFrozenGuests(
    [...prediction.resources.map(failureOutcomeRow), ...unmanagedRows],
    prediction.frozen,
  );
  const cause = blockedCause(
    snapshot,
    prediction,
    shuttingDownNodeNames(snapshot).filter((node) => !prediction.failedNodes.includes(node)),
  );
  const nodes = [...snapshot.nodes].sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  return {
    subtitle: subtitleText(failedNodes, plainText(name, 60)),
    ...failureVerdict(prediction, areGuestsKnown(snapshot, prediction, downVmids), cause, true),
    offlineNodes: prediction.alreadyOffline,
    reasons: [
      ...offlineNodeNotes(snapshot, failedNodes),
      ...reasonsFor(prediction.ceph, 'blocks', 'unsafe').map((reason) => plainText(reason, 300)),
      ...prediction.targets
        .filter(hasMemoryShortage)
        .map(({ node }) => lowMemoryWarning(plainText(node, 60))),
      ...(degradesCeph(snapshot, prediction.ceph, failedNodes)
        ? [predictionPageMessages.cephDegrades()]
        : []),
    ],
    columns: nodes.map(({ name: node }) => nodeColumn(node, snapshot, prediction)),
    outcomes: sortBySeverity(rows),
    problems: { ...prediction, remainsQuorate: prediction.quorum.remainsQuorate, cause },
    timeline: prediction.timeline.map(({ atSeconds, text }) =>
      atSeconds === 0
        ? plainText(text, 200)
        : predictionPageMessages.timelineStep({
            duration: formatDuration(atSeconds * 1000),
            event: plainText(text, 200),
          }),
    ),
    notes: [...prediction.missingInputs, ...prediction.brokenRules].map((text) => plainText(text, 200)),
  };
}

/** Whether the prediction covers every guest of the nodes that go down. */
function areGuestsKnown(
  { cluster, guests }: ClusterSnapshot,
  { failedNodes, alreadyOffline, watchdogResets }: WhatIf,
  downVmids: ReadonlySet<number>,
): boolean {
  const downNodes = new Set<string | null>([
    ...failedNodes,
    ...alreadyOffline,
    ...watchdogResets.map(({ node }) => node),
  ]);
  return (
    explainHiddenData(cluster, 'guests') === null &&
    !guests.some(
      ({ vmid, node, status, haManaged }) =>
        haManaged === 'unknown' && (status === 'running' || downVmids.has(vmid)) && downNodes.has(node),
    )
  );
}

function nodeColumn(node: string, snapshot: ClusterSnapshot, prediction: WhatIf): NodeColumn {
  const isOffline = prediction.alreadyOffline.includes(node);
  const isAssumedFailed = !isOffline && prediction.failedNodes.includes(node);
  const willSelfFence = prediction.watchdogResets.some((reset) => reset.node === node);
  const target = prediction.targets.find((candidate) => candidate.node === node);
  return {
    node,
    isPredicted: isAssumedFailed || willSelfFence || (target !== undefined && hasMemoryShortage(target)),
    state: isAssumedFailed
      ? stateView(
          predictionPageMessages.nodeFailed,
          'fail',
          'debug-disconnect',
          predictionPageMessages.nodeFailedExplanation(),
        )
      : willSelfFence
        ? stateView(
            predictionPageMessages.nodeSelfFences,
            'fail',
            'error',
            predictionPageMessages.nodeSelfFencesExplanation(),
          )
        : targetState(node, snapshot, target),
    load: target ?? null,
  };
}

/** Returns the rows for guests on failed nodes that HA does not manage. */
function unmanagedGuestRows(
  { unmanaged, alreadyOffline }: WhatIf,
  { resources }: ClusterSnapshot,
): GuestOutcome[] {
  // The only HA resources in this list are those in the `ignored` state.
  const configured = new Set(resources.map(({ sid }) => sid));
  return unmanaged.map(({ vmid, name, node, kind }) => {
    const id = sidOf({ vmid, kind });
    const reason = configured.has(id)
      ? predictionPageMessages.guestIgnored()
      : predictionPageMessages.guestUnmanaged();
    const label = alreadyOffline.includes(node ?? '')
      ? predictionPageMessages.guestAlreadyDown
      : predictionPageMessages.guestDown;
    const state = stateView(label, 'fail', 'circle-slash', reason);
    return {
      id,
      name: plainText(name ?? '', 60),
      from: node ?? commonMessages.unknown(),
      to: null,
      state,
      reason,
    };
  });
}

function subtitleText(failedNodes: readonly string[], cluster: string): string {
  if (failedNodes.length === 0) return predictionPageMessages.noFailureSubtitle({ cluster });
  const nodes = failedNodes.map((name) => plainText(name, 60)).join(', ');
  return predictionPageMessages.failureSubtitle({ nodes, count: failedNodes.length, cluster });
}

/**
 * Builds the row of a resource. After a node failure, `waits` means that the guest is down. During maintenance, it
 * means that the guest keeps running.
 */
function failureOutcomeRow(predicted: ResourceOutcome): GuestOutcome {
  const row = outcomeRow(predicted);
  return predicted.outcome === 'waits'
    ? { ...row, state: stateView(predictionPageMessages.guestDownUntilRecovery, 'fail', 'watch', row.reason) }
    : row;
}
