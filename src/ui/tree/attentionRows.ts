import { type Alarm, isStanding } from '../../domain/alarms/alarm.ts';
import { leadingAlarms, steadyNews } from '../../domain/alarms/alarmText.ts';
import { failoverFacts, failoverOf } from '../../domain/alarms/failover.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { edgeLetter, spoken, threeFacts, toneWords } from '../text/rowWords.ts';
import { recordsInRow, rowOf } from './guestPairs.ts';
import { type MemberPlace, memberRow } from './memberRows.ts';
import type { RenderedRow } from './treeRowParts.ts';

/**
 * A record under "Needs attention". What the row of its cluster has just said is not repeated: the record then says what comes next.
 * Those who listen hear one row at a time, and still get its state.
 */
export function attentionRow(
  model: FleetModel,
  recordId: string,
  place: MemberPlace,
): RenderedRow | undefined {
  const own = memberRow(model, recordId, place);
  if (own === undefined) return undefined;
  const alarms = model.alarms.of(place.clusterId);
  const records = recordsInRow(model, recordId);
  const isWell = !records.some((id) => model.index(place.clusterId).problems.has(id));
  const alarm = isWell ? alarms.find(({ about }) => records.includes(about)) : undefined;
  const rendered = alarm === undefined ? own : withAlarm(own, alarm);
  const next = nextOf(model, recordId, alarms, place);
  if (next === '') return rendered;
  const { row } = rendered;
  return { ...rendered, row: { ...row, description: next } };
}

/** A record that is well itself needs attention for what its alarm says: its certificate, a backup that failed there. */
function withAlarm({ row }: RenderedRow, alarm: Alarm): RenderedRow {
  // What failed is not the record itself, whose name stands before it already.
  const description = steadyNews({ ...alarm, subject: alarm.subject === row.label ? null : alarm.subject });
  return {
    ticks: false,
    row: {
      ...row,
      description,
      icon: alarm.icon,
      tone: alarm.tone,
      edge: edgeLetter(alarm.tone, false),
      accessibleLabel: spoken([row.label, description, toneWords[alarm.tone]]),
    },
  };
}

/** What HA does next about a record that the news of its cluster name, or else what people have to; empty for any other. */
function nextOf(
  model: FleetModel,
  recordId: string,
  alarms: readonly Alarm[],
  { clusterId, nowMs }: MemberPlace,
): string {
  const news = leadingAlarms(alarms.filter((alarm) => alarm.acknowledged === null && !isStanding(alarm)));
  const alarm = news.find(({ about }) => rowOf(model, about) === recordId);
  const isCutOff =
    model.lossOf(recordId) !== undefined &&
    news.some(({ kind }) => kind === 'quorumLost' || kind === 'splitView');
  const entry = model.clusterEntry(clusterId);
  if (entry === undefined || (alarm === undefined && !isCutOff)) return '';
  const failover = failoverOf(model, entry, recordId);
  const step = (alarm?.nextStep ?? model.state(recordId)?.nextStep ?? '').replace(/\.$/, '');
  return threeFacts([
    ...(failover === null ? [] : failoverFacts(failover, nowMs)),
    step.charAt(0).toLowerCase() + step.slice(1),
  ]);
}
