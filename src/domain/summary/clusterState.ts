import type { StateView } from '../../contract/stateView.ts';
import { type Tone, toneRank } from '../../contract/stateView.ts';
import { alarmTone, isPresentProblem } from '../alarms/alarmProminence.ts';
import { staticHeadline } from '../alarms/alarmText.ts';
import { hasCephStorage } from '../fleet/cephStorage.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';
import type { ClusterContext } from '../model/clusterContext.ts';
import { describeMissingSections } from '../model/missingSections.ts';
import { cephStateMessages } from '../states/cephStateMessages.ts';
import { cephState } from '../states/cephStates.ts';
import { isProblemTone, rollUpIcon, stateView, worstState } from '../states/states.ts';
import { summaryMessages } from './summaryMessages.ts';

/**
 * Returns the overall state of a cluster: the tone and icon of its most severe alarm that is no advisory, or else its freshness and
 * quorum.
 */
export function clusterState(model: FleetModel, context: ClusterContext, clusterId: string): StateView {
  const base = worstState(freshnessOrQuorumState(context), context.quorum);
  const alarm = model.alarms.forCluster(clusterId).find(isPresentProblem);
  const [missingDataText] = context.staleReason === null ? describeMissingSections(context.cluster) : [];
  if (alarm !== undefined)
    return {
      ...base,
      tone: alarmTone(alarm),
      icon: rollUpIcon(alarmTone(alarm)) ?? alarm.icon,
      explanation: `${staticHeadline(alarm)}. ${alarm.explanation}${missingDataText === undefined ? '' : ` ${missingDataText}`}`,
      nextStep: alarm.nextStep,
    };
  if (toneRank.unknown <= toneRank[base.tone]) return base;
  if (missingDataText === undefined)
    return (isProblemTone(base.tone) ? null : unknownCephState(model, context, clusterId)) ?? base;
  return {
    ...base,
    tone: 'unknown',
    icon: 'question',
    explanation: `${base.explanation} ${missingDataText}`,
    nextStep: summaryMessages.incompleteDataNextStep(),
  };
}

/**
 * Returns an unknown state if the cluster uses Ceph but its health is unknown, and otherwise `null`. A missing
 * privilege raises no alarm, so the cluster would look healthy without this.
 */
function unknownCephState(
  model: FleetModel,
  { cluster: { ceph }, staleReason }: ClusterContext,
  clusterId: string,
): StateView | null {
  if (staleReason !== null || (ceph === null && !hasCephStorage(model, clusterId))) return null;
  const state = ceph === null ? null : cephState(ceph, model.offlineNodes(clusterId));
  if (state !== null && state.tone !== 'unknown') return null;
  return stateView(
    cephStateMessages.healthUnknown,
    'unknown',
    'question',
    state?.explanation ?? cephStateMessages.healthNotReported(),
    state?.nextStep ?? null,
  );
}

function freshnessOrQuorumState({ freshness, quorum }: ClusterContext): StateView {
  return isProblemTone(freshness.tone) || freshness.tone === 'unknown' ? freshness : quorum;
}

/** Returns the tone of a cluster's health. A healthy standalone node is green, although quorum does not apply to it. */
export function healthTone({
  state,
  context,
}: {
  readonly state: StateView;
  readonly context: ClusterContext;
}): Tone {
  if (state.tone !== 'off' && state.tone !== 'neutral') return state.tone;
  return context.staleReason === null ? 'ok' : 'unknown';
}
