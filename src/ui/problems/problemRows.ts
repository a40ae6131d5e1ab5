import { joinSentences } from '../../base/text.ts';
import type { Banner } from '../../contract/pageElements.ts';
import { type AlarmGroup, isOutage } from '../../domain/alarms/alarmCauses.ts';
import { staticHeadline } from '../../domain/alarms/alarmText.ts';
import { stateView } from '../../domain/states/states.ts';
import type { AlarmList } from '../alarms/alarmList.ts';
import type { ProblemRow } from '../alarms/problemTable.ts';
import { problemListMessages as messages } from './problemListMessages.ts';

/** Builds the rows of the list of problems. */

/** Builds the row of an alarm and its effects. An outage also says what will happen next. */
export function causeRow(list: AlarmList, { alarm, effects }: AlarmGroup): ProblemRow {
  const problems = joinSentences(...effects.map((effect) => `${staticHeadline(effect)}.`));
  const notes = [
    ...(isOutage(alarm) ? [alarm.explanation] : []),
    ...(problems === '' ? [] : [messages.related({ problems })]),
  ];
  return list.row(alarm, notes, effects);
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
