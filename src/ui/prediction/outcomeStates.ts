import { compareNatural, plainText } from '../../base/text.ts';
import type { ResourceOutcome, TargetNode } from '../../contract/model/whatIf.ts';
import { type StateView, toneRank } from '../../contract/stateView.ts';
import { intentionallyOffMarkOf } from '../../domain/model/intentionallyOff.ts';
import { notReportedState, stateView } from '../../domain/states/states.ts';
import type { ClusterSnapshot } from '../../ha/prediction/clusterSnapshot.ts';
import { isInMaintenance } from '../../ha/prediction/maintenanceState.ts';
import { hasMemoryShortage } from '../../ha/prediction/memoryShortage.ts';
import { lowMemoryWarning } from '../../ha/prediction/targetLoads.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { predictionPageMessages } from './predictionPageMessages.ts';
import type { GuestOutcome } from './predictionReport.ts';

/** Builds the states of the guests and nodes on the What If and Maintenance pages. */

/** Returns the predicted outcome for an HA resource as a state. */
function outcomeState(predicted: ResourceOutcome): StateView {
  const reason = plainText(predicted.reason ?? '', 200);
  const node = plainText(predicted.to ?? '?', 60);
  switch (predicted.outcome) {
    case 'recovers':
      return stateView(
        predictionPageMessages.guestRecovers.message({ node }),
        'busy',
        'debug-restart',
        reason === '' ? predictionPageMessages.guestRecoversExplanation() : reason,
      );
    case 'reassigned':
      return stateView(
        predictionPageMessages.guestReassigned.message({ node }),
        'neutral',
        'arrow-right',
        reason,
      );
    case 'moves':
      return stateView(
        predicted.to === null
          ? predictionPageMessages.guestMovingNow
          : predictionPageMessages.guestMoves.message({ node }),
        'busy',
        'arrow-swap',
        reason,
      );
    case 'stuck':
      return stateView(predictionPageMessages.guestStuck, 'fail', 'error', reason);
    case 'fails':
      return stateView(predictionPageMessages.guestFails.message({ node }), 'fail', 'error', reason);
    case 'down':
      return stateView(predictionPageMessages.guestDown, 'fail', 'circle-slash', reason);
    case 'waits':
      return stateView(predictionPageMessages.guestWaits, 'warn', 'watch', reason);
    case 'stays':
      return stateView(predictionPageMessages.guestUnchanged, 'neutral', 'circle-outline', reason);
    case 'unknown':
      return notReportedState(reason === '' ? predictionPageMessages.guestStateNotReported() : reason);
  }
}

/** Returns the table row for a resource's predicted outcome. */
export function outcomeRow(predicted: ResourceOutcome): GuestOutcome {
  const state = outcomeState(predicted);
  return {
    id: predicted.sid,
    name: plainText(predicted.name ?? '', 60),
    from: predicted.from ?? commonMessages.unknown(),
    to: ['recovers', 'reassigned', 'moves'].includes(predicted.outcome) ? predicted.to : null,
    state,
    reason: state.explanation,
  };
}

/** Sorts rows so that those that need attention come first, then by id. */
export function sortBySeverity(rows: readonly GuestOutcome[]): GuestOutcome[] {
  const rank = ({ state }: GuestOutcome): number => (state.tone === 'busy' ? 0 : toneRank[state.tone]);
  return [...rows].sort((a, b) => rank(b) - rank(a) || compareNatural(a.id, b.id));
}

/** Returns the state of a remaining node: whether it is available, and whether the guests that it receives fit. */
export function targetState(
  name: string,
  { cluster, nodes }: ClusterSnapshot,
  target: TargetNode | undefined,
): StateView {
  const node = nodes.find((candidate) => candidate.name === name);
  if (node?.online === false)
    return stateView(
      predictionPageMessages.nodeOffline,
      isInMaintenance(node) === true || intentionallyOffMarkOf(cluster, 'node', name) !== undefined
        ? 'off'
        : 'fail',
      'debug-disconnect',
      predictionPageMessages.nodeOfflineExplanation(),
    );
  if (node?.haState === 'maintenance')
    return stateView(
      predictionPageMessages.nodeInMaintenance,
      'notice',
      'tools',
      predictionPageMessages.nodeInMaintenanceExplanation(),
    );
  if (node?.online !== true) return notReportedState(predictionPageMessages.nodeStateNotReported());
  return target !== undefined && hasMemoryShortage(target)
    ? stateView(
        predictionPageMessages.nodeLowMemory,
        'warn',
        'warning',
        lowMemoryWarning(plainText(name, 60)),
      )
    : stateView(
        predictionPageMessages.nodeOnline,
        'neutral',
        'server',
        predictionPageMessages.nodeOnlineExplanation(),
      );
}
