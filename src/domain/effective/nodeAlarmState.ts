import { joinSentences } from '../../base/text.ts';
import { type StateView, toneRank } from '../../contract/stateView.ts';
import type { Alarm } from '../alarms/alarm.ts';
import { alarmTone } from '../alarms/alarmProminence.ts';
import { severityCountsText } from '../alarms/alarmStatus.ts';
import { staticHeadline } from '../alarms/alarmText.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';
import { isProblemTone, withLabel } from '../states/states.ts';
import { displayedStateMessages } from './displayedStateMessages.ts';

/** Adds the alarms about a node and its local storages to the node's display state. */

/** Returns the warnings and critical alarms about a node itself and its local storages. */
function nodeProblems(model: FleetModel, nodeId: string): Alarm[] {
  const clusterId = model.clusterIdOf(nodeId);
  const node = model.node(nodeId);
  if (clusterId === undefined || node === undefined) return [];
  return model.alarms
    .forCluster(clusterId)
    .filter(({ recordId }) => recordId === nodeId || model.storage(recordId)?.node === node.name)
    .filter((alarm) => isProblemTone(alarmTone(alarm)));
}

/** Adds problems such as a degraded ZFS pool to the state of a node that has none of its own: "Online, 1 warning". */
export function withNodeProblems(model: FleetModel, id: string, baseState: StateView): StateView {
  if (toneRank[baseState.tone] >= toneRank.warn || baseState.tone === 'off') return baseState;
  const problems = nodeProblems(model, id);
  const worst = problems.find(({ tone }) => tone === 'fail') ?? problems[0];
  if (worst === undefined) return baseState;
  return {
    ...withLabel(
      baseState,
      displayedStateMessages.stateWithAlarms({
        state: baseState.label,
        alarms: severityCountsText(problems),
      }),
    ),
    tone: worst.tone,
    icon: worst.tone === 'fail' ? 'error' : 'warning',
    explanation: joinSentences(`${staticHeadline(worst)}.`, worst.explanation),
    nextStep: worst.nextStep === '' ? null : worst.nextStep,
    sinceMs: null,
  };
}
