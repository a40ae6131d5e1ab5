import { firstNames } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import { type Alarm, isRisk, isPersistent } from '../alarms/alarm.ts';
import { staticHeadline } from '../alarms/alarmText.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';
import { notificationMessages } from './notificationMessages.ts';
import { headlineWithCluster, placeName } from './placedNews.ts';

/**
 * Maximum lengths of the explanation: about ten lines of a narrow side bar, and about six if guests are listed after
 * it.
 */
const meaningLength = 340;
const crowdedLength = 180;
const maxNames = 4;

/**
 * Summarizes the most severe alarm, its guests and the other active alarms, for which the status bar and the rows
 * have no room. The text has no elapsed times. It is empty if there are no unacknowledged alarms.
 */
export function alarmBrief(model: FleetModel): string {
  const [first, ...others] = model.alarms
    .leading()
    .filter((alarm) => alarm.acknowledged === null && !isPersistent(alarm));
  if (first === undefined) return '';
  const isSameOutage = ({ kind, clusterId }: Alarm): boolean =>
    kind === 'nodeLost' && clusterId === first.clusterId;
  // Next to a mere risk, a failed connection is worth mentioning, because it may hide something worse.
  const counts = (alarm: Alarm): boolean => !isRisk(alarm) || (isRisk(first) && alarm.kind === 'connection');
  const beside = others.filter((alarm) => counts(alarm) && !isSameOutage(alarm));
  // The status bar names nodes that are offline together, so the summary explains both.
  const fellow = first.kind === 'nodeLost' ? others.find(isSameOutage) : undefined;
  const brief = `${meaningOf(model, first)}${fellow === undefined ? guestsOf(first) : ` ${meaningOf(model, fellow)}`}`;
  const headlines = beside.map((alarm) =>
    alarm.clusterId === first.clusterId ? staticHeadline(alarm) : headlineWithCluster(model, alarm, staticHeadline(alarm)),
  );
  return headlines.length === 0
    ? brief
    : `${brief} ${notificationMessages.otherAlarms({ alarms: firstNames(headlines, 2) })}`;
}

/** Formats the explanation of an alarm without its condition, which the status bar and the row already show. */
function meaningOf(model: FleetModel, alarm: Alarm): string {
  const { subject, meaning } = alarm;
  const place = placeName(model, alarm);
  const explanation = plainText(meaning, meaningLength);
  return subject !== null && model.clusters().length > 1
    ? notificationMessages.briefInCluster({ subject, cluster: place, explanation })
    : notificationMessages.brief({ subject: subject ?? place, explanation });
}

/** Lists the affected guests if there is room and the alarm does not name them. An offline node's explanation always does. */
function guestsOf({ kind, meaning, guests, namesAllGuests }: Alarm): string {
  if (kind === 'nodeLost' || meaning.length > crowdedLength || guests.length === 0 || namesAllGuests === true)
    return '';
  const names = firstNames(
    guests.map(({ name }) => name),
    maxNames,
  );
  return ` ${notificationMessages.affectedGuests({ names })}`;
}
