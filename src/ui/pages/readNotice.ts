import { formatTime } from '../../base/formatTime.ts';
import { joinSentences } from '../../base/text.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { TextBlock } from '../../contract/page.ts';
import { explainFleetError } from '../../domain/text/errorText.ts';
import { text } from './blocks.ts';
import { readNoticeMessages as messages } from './readNoticeMessages.ts';

/** Creates a line that warns about missing or stale data. */
export function warningNotice(...sentences: readonly (string | null)[]): TextBlock {
  return text([
    { icon: 'warning', tone: 'warn', label: messages.warning() },
    ' ',
    joinSentences(...sentences),
  ]);
}

/** Explains why a page's request to the aggregator failed, and what to do. */
export function requestErrorText(error: FleetError): string {
  if (error.code === 'notOffered') return messages.notOffered();
  const { summary, cause, nextStep } = explainFleetError(error, { connectionName: '' });
  return joinSentences(summary, cause, nextStep);
}

/** States the time of data that could not be refreshed. Returns `null` if there is no such data. */
export function staleDataText(readAtMs: number | null): string | null {
  return readAtMs === null ? null : messages.staleData({ time: formatTime(readAtMs) });
}
