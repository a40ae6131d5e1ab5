import { joinSentences } from '../../base/text.ts';
import type { Banner } from '../../contract/pages/pageElements.ts';
import { stateView } from '../../domain/states/states.ts';
import type { ProblemRow } from '../alarms/problemTable.ts';
import { problemListMessages as messages } from './problemListMessages.ts';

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
