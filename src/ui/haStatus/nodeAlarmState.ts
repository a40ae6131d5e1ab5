import type { StateView } from '../../contract/stateView.ts';
import type { Alarm } from '../../domain/alarms/alarm.ts';
import { toneOfAlarm } from '../../domain/alarms/alarmProminence.ts';
import { staticHeadline } from '../../domain/alarms/alarmText.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { isProblemTone, withLabel } from '../../domain/states/states.ts';
import { severityCountsText } from '../text/alarmStatus.ts';
import { haTableMessages } from './haTableMessages.ts';

/** Returns the warnings and critical alarms about a node itself and its local storages. */
export function nodeProblems(model: FleetModel, clusterId: string, nodeId: string): Alarm[] {
  const name = model.node(nodeId)?.name;
  return model.alarms
    .forCluster(clusterId)
    .filter(
      ({ recordId }) => recordId === nodeId || (name !== undefined && model.storage(recordId)?.node === name),
    )
    .filter((alarm) => isProblemTone(toneOfAlarm(alarm)));
}

/** Shows the problems of a node whose own state is normal, such as a degraded ZFS pool: "Online, 1 warning". */
export function withNodeProblems(state: StateView, problems: readonly Alarm[]): StateView {
  const worst = problems.find(({ tone }) => tone === 'fail') ?? problems[0];
  if (worst === undefined || (state.tone !== 'neutral' && state.tone !== 'ok')) return state;
  return {
    ...withLabel(
      state,
      haTableMessages.stateWithAlarms({ state: state.label, alarms: severityCountsText(problems) }),
    ),
    tone: worst.tone,
    icon: worst.tone === 'fail' ? 'error' : 'warning',
    explanation: staticHeadline(worst),
    nextStep: null,
  };
}
