import { formatDay, formatDayAndTime } from '../../base/formatTime.ts';
import { plainText } from '../../base/text.ts';
import { countBySeverity } from '../../contract/model/alarms/alarmSeverity.ts';
import { type Alarm, severityOf } from './alarm.ts';
import { alarmStatusMessages as messages } from './alarmMessages.ts';
import { countedAlarms } from './alarmProminence.ts';
import type { Acknowledgement } from './suppression/acknowledgement.ts';

/** Formats alarm counts and acknowledgments. */

/** Formats the numbers of critical alarms and warnings: "1 critical, 2 warnings". */
export function severityCountsText(alarms: readonly Alarm[]): string {
  const counts = countBySeverity(countedAlarms(alarms).map(severityOf));
  return (['critical', 'warning'] as const)
    .flatMap((severity) => (counts[severity] === 0 ? [] : messages[severity]({ count: counts[severity] })))
    .join(', ');
}

/** Describes who acknowledged or silenced an alarm, until when and why, as plain text. */
export function acknowledgementText({
  by: user,
  atMs,
  comment,
  expiresAtMs,
  silenceId,
  isDismissal,
}: Acknowledgement): string {
  if (isDismissal) return messages.dismissed({ user, day: formatDay(expiresAtMs ?? atMs) });
  const [withoutExpiry, withExpiry] =
    silenceId === undefined
      ? [messages.acknowledged, messages.acknowledgedUntil]
      : [messages.silenced, messages.silencedUntil];
  const time = formatDayAndTime(atMs);
  const text =
    expiresAtMs === null
      ? withoutExpiry({ user, time })
      : withExpiry({ user, time, until: formatDayAndTime(expiresAtMs) });
  return comment === null ? text : `${text} ${messages.comment({ comment: plainText(comment, 300) })}`;
}

/** Counts the alarms that are acknowledged or silenced: "2 acknowledged". Returns `null` if there are none. */
export function acknowledgedCountText(alarms: readonly Alarm[]): string | null {
  const count = countedAlarms(alarms).filter(({ acknowledged }) => acknowledged !== null).length;
  return count === 0 ? null : messages.acknowledgedCount({ count });
}
