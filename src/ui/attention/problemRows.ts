import { formatDay } from '../../base/formatTime.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import type { Line } from '../../contract/page.ts';
import type { Banner } from '../../contract/pageElements.ts';
import { isOutage } from '../../domain/alarms/alarmCauses.ts';
import { staticHeadline } from '../../domain/alarms/alarmText.ts';
import { attentionRemedyMessages } from '../../domain/attention/attentionMessages.ts';
import { attentionFix } from '../../domain/attention/attentionRemedies.ts';
import type { ClusterItem, Problems } from '../../domain/attention/listProblems.ts';
import { isGap } from '../../domain/attention/listProblems.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { stateView } from '../../domain/states/states.ts';
import type { ClusterStats } from '../../domain/summary/clusterStats.ts';
import { actorName } from '../../domain/text/actorName.ts';
import { severitySpan } from '../alarms/alarmCells.ts';
import type { AlarmList } from '../alarms/alarmList.ts';
import type { ProblemRow } from '../alarms/problemTable.ts';
import { chooseFix, prepareButtons } from '../alarms/remedyButtons.ts';
import { linkTo } from '../pages/blocks.ts';
import { attentionListMessages as messages } from './attentionListMessages.ts';

/** Builds the rows of the list of problems. */

const attention: Line = [{ state: stateView(messages.attention, 'warn', 'shield', '') }];

/** Identifies an item in the inputs of its row. */
export function itemKey({ entry, item }: ClusterItem): string {
  return `${entry.id} ${item.id}`;
}

/** Builds the row of an alarm and its effects. An outage also says what will happen next. */
export function causeRow(list: AlarmList, { alarm, effects, items }: Problems['alarms'][number]): ProblemRow {
  const problems = joinSentences(
    ...effects.map((effect) => `${staticHeadline(effect)}.`),
    ...items.map(({ text }) => plainText(text, 300)),
  );
  const notes = [
    ...(isOutage(alarm) ? [alarm.explanation] : []),
    ...(problems === '' ? [] : [messages.related({ problems })]),
  ];
  return list.row(alarm, notes, effects);
}

/** Builds the row of an attention item. */
export function itemRow(model: FleetModel, found: ClusterItem): ProblemRow {
  const { entry, item } = found;
  const { dismissed } = item;
  const subject = plainText(item.text, 300);
  const { instruction, buttons } = attentionFix(model, entry, item);
  const actions = prepareButtons(model, buttons, instruction ?? '');
  const fix = chooseFix(actions);
  const detail =
    dismissed === null
      ? [item.detail, instruction].filter(Boolean).join(' · ')
      : messages.dismissedBy({ user: actorName(dismissed.by), day: formatDay(dismissed.untilMs) });
  const toggle = dismissed === null ? 'dismiss' : 'restore';
  const id = itemKey(found);
  return {
    id,
    subject,
    severity: isGap(item) ? attention : [severitySpan('info')],
    cluster: [linkTo(entry.id, clusterDisplayName(model, entry))],
    summary: [subject, ' ', { muted: plainText(detail, 300) }],
    fix,
    menu: [
      ...actions.filter((button) => button !== fix),
      { label: messages[toggle](), action: { kind: 'input', name: `attention.${toggle}`, value: id } },
    ],
  };
}

/** Builds the row of a cluster that needs attention for a reason that no item states. */
export function clusterGapRow({ entry: { id }, name, health, backups }: ClusterStats): ProblemRow {
  return {
    id,
    subject: name,
    severity: attention,
    cluster: [linkTo(id, name)],
    summary: health.explanation,
    fix:
      backups.atRisk + backups.missing > 0
        ? { label: attentionRemedyMessages.showBackups(), action: { kind: 'open', id, tab: 'backups' } }
        : { label: attentionRemedyMessages.showCluster(), action: { kind: 'open', id } },
    menu: [],
  };
}

/** Builds the row of a notice about a connection or its data. */
export function noticeRow({
  id,
  tone,
  icon,
  summary,
  reason,
  nextStep,
  buttons: [fix, ...menu],
}: Banner): ProblemRow {
  return {
    id,
    subject: summary,
    severity: [{ state: stateView(messages.notice, tone, icon, '') }],
    summary: [summary, ' ', { muted: joinSentences(reason, nextStep) }],
    fix,
    menu,
  };
}
