import { capitalized } from '../../base/text.ts';
import { toneRank } from '../../contract/stateView.ts';
import { needsAttention, toneOfAlarm } from '../../domain/alarms/alarmProminence.ts';
import { staticHeadline } from '../../domain/alarms/alarmText.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { isProblemTone } from '../../domain/states/states.ts';
import { accessibleText, badgeLetter, toneLabels } from '../text/rowFormatting.ts';
import { pairedIds } from './guestPairs.ts';
import type { RenderedRow } from './treeRowParts.ts';

/**
 * Shows an alarm on the row of a record that is otherwise healthy, such as a node with an expired certificate or a
 * failed backup. Returns any other row unchanged.
 */
export function withAlarmIcon(model: FleetModel, clusterId: string, rendered: RenderedRow): RenderedRow {
  const { row } = rendered;
  if (isProblemTone(row.tone) || row.tone === 'unknown') return rendered;
  const records = [row.id, ...pairedIds(row.id)];
  const alarm = model.alarms
    .forCluster(clusterId)
    .find((candidate) => records.includes(candidate.recordId) && needsAttention(candidate));
  if (alarm === undefined) return rendered;
  const tone = toneOfAlarm(alarm);
  if (toneRank[tone] <= toneRank[row.tone]) return rendered;
  // Omit the subject if it is the record itself, whose name is already the label.
  const subject = alarm.subject === row.label ? null : alarm.subject;
  const condition = staticHeadline({ ...alarm, subject, impact: null });
  return {
    isTimed: false,
    row: {
      ...row,
      description: subject === null ? capitalized(condition) : condition,
      icon: alarm.icon,
      tone,
      badgeLetter: row.badgeLetter === 'E' ? 'E' : badgeLetter(tone, false),
      accessibleLabel: accessibleText([row.label, staticHeadline({ ...alarm, subject }), toneLabels[tone]]),
    },
  };
}
