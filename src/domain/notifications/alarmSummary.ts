import { formatNameList } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import { type Alarm, isRisk } from '../alarms/alarm.ts';
import { canBeHeadline } from '../alarms/alarmProminence.ts';
import { staticHeadline } from '../alarms/alarmText.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';
import { alarmSummaryMessages } from './alarmSummaryMessages.ts';
import { alarmSourceName, headlineWithCluster } from './clusterHeadline.ts';

/**
 * Maximum lengths of the explanation: about ten lines of a narrow side bar, and about six if guests are listed after
 * it.
 */
const maxExplanationLength = 340;
const maxLengthWithGuests = 180;
const maxNames = 4;

/**
 * Summarizes the most severe alarm, its guests and the other active alarms, for which the status bar and the rows
 * have no room. The text has no elapsed times. It is empty if there are no alarms.
 */
export function alarmSummary(model: FleetModel): string {
  const [first, ...others] = model.alarms.prominent().filter(canBeHeadline);
  if (first === undefined) return '';
  const isSameOutage = ({ kind, clusterId }: Alarm): boolean =>
    kind === 'nodeLost' && clusterId === first.clusterId;
  // If the first alarm is only a risk, also list failed connections, because they may hide a more severe problem.
  const isWorthListing = (alarm: Alarm): boolean =>
    !isRisk(alarm) || (isRisk(first) && alarm.kind === 'connection');
  const otherAlarms = others.filter((alarm) => isWorthListing(alarm) && !isSameOutage(alarm));
  // The status bar names nodes that are offline together, so the summary explains both.
  const relatedOutage = first.kind === 'nodeLost' ? others.find(isSameOutage) : undefined;
  const summary = `${explanationOf(model, first)}${relatedOutage === undefined ? affectedGuestsText(first) : ` ${explanationOf(model, relatedOutage)}`}`;
  const headlines = otherAlarms.map((alarm) =>
    alarm.clusterId === first.clusterId
      ? staticHeadline(alarm)
      : headlineWithCluster(model, alarm, staticHeadline(alarm)),
  );
  return headlines.length === 0
    ? summary
    : `${summary} ${alarmSummaryMessages.otherAlarms({ alarms: formatNameList(headlines, 2) })}`;
}

/** Formats the explanation of an alarm without its condition, which the status bar and the row already show. */
function explanationOf(model: FleetModel, alarm: Alarm): string {
  const { subject } = alarm;
  const cluster = alarmSourceName(model, alarm);
  const explanation = plainText(alarm.explanation, maxExplanationLength);
  return subject !== null && model.clusters().length > 1
    ? alarmSummaryMessages.briefInCluster({ subject, cluster, explanation })
    : alarmSummaryMessages.brief({ subject: subject ?? cluster, explanation });
}

/** Lists the affected guests if there is room and the alarm does not name them. An offline node's explanation always does. */
function affectedGuestsText({ kind, explanation, guests, namesAllGuests }: Alarm): string {
  if (
    kind === 'nodeLost' ||
    explanation.length > maxLengthWithGuests ||
    guests.length === 0 ||
    namesAllGuests === true
  )
    return '';
  const names = formatNameList(
    guests.map(({ name }) => name),
    maxNames,
  );
  return ` ${alarmSummaryMessages.affectedGuests({ names })}`;
}
