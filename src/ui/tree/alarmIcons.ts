import { capitalize } from '../../base/text.ts';
import { withNameFirst } from '../../contract/guestName.ts';
import { type StateView, type Tone, toneRank } from '../../contract/stateView.ts';
import type { Alarm } from '../../domain/alarms/alarm.ts';
import { alarmTone, needsAttention } from '../../domain/alarms/alarmProminence.ts';
import { staticHeadline } from '../../domain/alarms/alarmText.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { isProblemTone } from '../../domain/states/states.ts';
import { accessibleText, badgeLetter, toneLabels } from '../text/rowFormatting.ts';
import { pairedIds } from './guestPairs.ts';
import { type DetailedFact, descriptionWidth, fitDescription } from './rowDescription.ts';
import { briefAlarmTexts } from './shortLabels.ts';
import type { RenderedRow } from './treeRowParts.ts';

/** Shows the most severe alarm of a record on its row in the Clusters tree and the guest table. */

/** Returns the most severe alarm that is about the record of a row and needs attention. */
export function alarmOfRow(model: FleetModel, clusterId: string, rowId: string): Alarm | undefined {
  const alarms = model.alarms.forCluster(clusterId);
  if (alarms.length === 0) return undefined;
  const records = [rowId, ...pairedIds(rowId)];
  return alarms.find((alarm) => records.includes(alarm.recordId) && needsAttention(alarm));
}

/** Converts an alarm to a part of a row's description. The alarm's subject is omitted if it equals the row's label. */
export function alarmRowFact(alarm: Alarm, label: string): Required<Omit<DetailedFact, 'isOptional'>> {
  const subject = alarm.subject === label ? null : alarm.subject;
  return {
    text: withNameFirst(capitalize(staticHeadline({ ...alarm, subject, impact: null }))),
    shorterTexts: briefAlarmTexts(alarm),
    accessibleText: withNameFirst(staticHeadline({ ...alarm, subject })),
  };
}

function overridingAlarm(model: FleetModel, clusterId: string, rowId: string, tone: Tone): Alarm | undefined {
  if (isProblemTone(tone) || tone === 'unknown') return undefined;
  const alarm = alarmOfRow(model, clusterId, rowId);
  return alarm !== undefined && toneRank[alarmTone(alarm)] > toneRank[tone] ? alarm : undefined;
}

/** Gives the state of an otherwise healthy record the icon, color and headline of its alarm. The label stays. */
export function stateWithAlarm(
  model: FleetModel,
  clusterId: string,
  rowId: string,
  state: StateView,
): StateView {
  const alarm = overridingAlarm(model, clusterId, rowId, state.tone);
  if (alarm === undefined) return state;
  const { icon, nextStep } = alarm;
  return { ...state, icon, nextStep, tone: alarmTone(alarm), explanation: `${staticHeadline(alarm)}.` };
}

/**
 * Shows an alarm on the row of a record that is otherwise healthy, such as a guest with a failed backup. Returns any
 * other row unchanged.
 */
export function withAlarmIcon(model: FleetModel, clusterId: string, rendered: RenderedRow): RenderedRow {
  const { row } = rendered;
  const alarm = overridingAlarm(model, clusterId, row.id, row.tone);
  if (alarm === undefined) return rendered;
  const tone = alarmTone(alarm);
  const fact = alarmRowFact(alarm, row.label);
  return {
    isTimeDependent: false,
    row: {
      ...row,
      description: fitDescription([fact], descriptionWidth(row.id, row.label, true)),
      fullDescription: fact.text,
      icon: alarm.icon,
      tone,
      badgeLetter: row.badgeLetter === 'E' ? 'E' : badgeLetter(tone, false),
      accessibleLabel: accessibleText([row.label, fact.accessibleText, toneLabels[tone]]),
    },
  };
}
