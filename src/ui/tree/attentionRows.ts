import type { Alarm } from '../../domain/alarms/alarm.ts';
import { canBeHeadline, needsAttention, toneOfAlarm } from '../../domain/alarms/alarmProminence.ts';
import { leadingAlarms, staticHeadline } from '../../domain/alarms/alarmText.ts';
import { failoverCountdowns, failoverOf } from '../../domain/alarms/failover.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { accessibleText, badgeLetter, rowDescription, toneLabels } from '../text/rowFormatting.ts';
import { recordsInRow, rowOf } from './guestPairs.ts';
import { type MemberLocation, memberRow } from './memberRows.ts';
import type { RenderedRow } from './treeRowParts.ts';

/**
 * Renders a record under "Needs Attention". If the cluster's row already shows the record's alarm, the description
 * shows the next steps instead. The accessible label keeps the state, because screen readers announce one row at a
 * time.
 */
export function attentionRow(
  model: FleetModel,
  recordId: string,
  location: MemberLocation,
): RenderedRow | undefined {
  const base = memberRow(model, recordId, location);
  if (base === undefined) return undefined;
  const alarms = model.alarms.forCluster(location.clusterId).filter(needsAttention);
  const records = recordsInRow(model, recordId);
  const isHealthy = !records.some((id) => model.index(location.clusterId).problems.has(id));
  const alarm = isHealthy ? alarms.find(({ recordId: subjectId }) => records.includes(subjectId)) : undefined;
  const rendered = alarm === undefined ? base : withAlarm(base, alarm);
  const next = nextStepsOf(model, recordId, alarms, location);
  if (next === '') return rendered;
  const { row } = rendered;
  return { ...rendered, row: { ...row, description: next } };
}

/**
 * Shows an alarm on a record that is otherwise healthy, such as a node with an expired certificate or a failed
 * backup.
 */
function withAlarm({ row }: RenderedRow, alarm: Alarm): RenderedRow {
  const tone = toneOfAlarm(alarm);
  // Omit the subject if it is the record itself, whose name is already the label.
  const description = staticHeadline({
    ...alarm,
    subject: alarm.subject === row.label ? null : alarm.subject,
  });
  return {
    isTimed: false,
    row: {
      ...row,
      description,
      icon: alarm.icon,
      tone,
      badgeLetter: badgeLetter(tone, false),
      accessibleLabel: accessibleText([row.label, description, toneLabels[tone]]),
    },
  };
}

/**
 * Returns HA's next steps and the user's next step for a record that the cluster's headline names. Returns an empty
 * string for any other record.
 */
function nextStepsOf(
  model: FleetModel,
  recordId: string,
  alarms: readonly Alarm[],
  { clusterId, nowMs }: MemberLocation,
): string {
  const active = leadingAlarms(alarms.filter(canBeHeadline));
  const alarm = active.find(({ recordId: subjectId }) => rowOf(model, subjectId) === recordId);
  const isPartitioned =
    model.outageOf(recordId) !== undefined &&
    active.some(({ kind }) => kind === 'quorumLost' || kind === 'splitView');
  const entry = model.clusterEntry(clusterId);
  if (entry === undefined || (alarm === undefined && !isPartitioned)) return '';
  const failover = failoverOf(model, entry, recordId);
  const step = alarm?.nextStep ?? model.state(recordId)?.nextStep ?? null;
  return rowDescription([...(failover === null ? [] : failoverCountdowns(failover, nowMs)), step]);
}
