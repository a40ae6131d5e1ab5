import { formatTime } from '../../base/formatTime.ts';
import { joinSentences } from '../../base/text.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { TextBlock } from '../../contract/pages/page.ts';
import type { ModelConnection } from '../../domain/fleet/fleetModel.ts';
import { explainFleetError } from '../../domain/text/errorText.ts';
import { text } from './blocks.ts';
import { dataNoticeMessages as messages } from './dataNoticeMessages.ts';

/** Builds the notices about page data that is missing or stale. */

/** Creates a line that warns about missing or stale data. */
export function warningNotice(...sentences: readonly (string | null)[]): TextBlock {
  return text([
    { icon: 'warning', tone: 'warn', label: messages.warning() },
    ' ',
    joinSentences(...sentences),
  ]);
}

/** Limits the notices, so that the table stays visible when many clusters or nodes fail at once. */
const maxNotices = 3;

/** Joins the first notices of a table and counts the rest. Returns `null` if there are none. */
export function tableNotice(notices: readonly string[]): string | null {
  if (notices.length === 0) return null;
  const count = notices.length - maxNotices;
  return [...notices.slice(0, maxNotices), ...(count > 0 ? [messages.omitted({ count })] : [])].join(' ');
}

/** Explains why a page's request to a server failed, and what to do. */
export function requestErrorText(error: FleetError, server?: ModelConnection): string {
  const hasFleetApi = server?.connection.capabilities?.fleet;
  const { summary, cause, nextStep } = explainFleetError(error, { connectionName: '', hasFleetApi });
  return joinSentences(summary, cause, nextStep);
}

/** Returns a sentence with the time at which stale data was loaded, or `null` if no data was ever loaded. */
export function staleDataText(readAtMs: number | null): string | null {
  return readAtMs === null ? null : messages.staleData({ time: formatTime(readAtMs) });
}
