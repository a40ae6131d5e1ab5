import { firstNames } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import { type Alarm, isRisk, isStanding } from '../alarms/alarm.ts';
import { steadyNews } from '../alarms/alarmText.ts';
import { nameIn } from '../alarms/guestNames.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';
import { placedNews, placeName } from './placedNews.ts';

/** About ten lines of a narrow side bar, and six. */
const meaningLength = 340;
const crowdedLength = 180;
const namedAtMost = 4;

/**
 * What the loudest alarm means and for whom, and what else fails beside it: what status bar and rows have no room for. Nothing in it
 * ticks. Empty while there is no news, and once all were acknowledged.
 */
export function alarmBrief(model: FleetModel): string {
  const [first, ...others] = model.alarms
    .leading()
    .filter((alarm) => alarm.acknowledged === null && !isStanding(alarm));
  if (first === undefined) return '';
  const isSameOutage = ({ kind, clusterId }: Alarm): boolean =>
    kind === 'nodeLost' && clusterId === first.clusterId;
  // Beside a mere risk, a connection that fails is worth a word: what lies behind it may be worse.
  const counts = (alarm: Alarm): boolean => !isRisk(alarm) || (isRisk(first) && alarm.kind === 'connection');
  const beside = others.filter((alarm) => counts(alarm) && !isSameOutage(alarm));
  // The status bar names nodes that are lost together.
  const fellow = first.kind === 'nodeLost' ? others.find(isSameOutage) : undefined;
  const brief = `${meaningOf(model, first)}${fellow === undefined ? guestsOf(first) : ` ${meaningOf(model, fellow)}`}`;
  const news = beside.map((alarm) =>
    alarm.clusterId === first.clusterId ? steadyNews(alarm) : placedNews(model, alarm, steadyNews(alarm)),
  );
  return news.length === 0 ? brief : `${brief} Also: ${firstNames(news, 2)}.`;
}

/** Without what has failed, which the status bar and the row below say. */
function meaningOf(model: FleetModel, alarm: Alarm): string {
  const { subject, meaning } = alarm;
  const place = placeName(model, alarm);
  const where = subject !== null && model.clusters().length > 1 ? ` in ${place}` : '';
  return `${subject ?? place}${where}: ${plainText(meaning, meaningLength)}`;
}

/** Those that suffer, where there is room and the alarm has not named them. That of a lost node does, by what becomes of them. */
function guestsOf({ kind, subject, meaning, guests }: Alarm): string {
  const names = guests.map(({ label }) => nameIn(label));
  const said = new Set(`${subject} ${meaning}`.split(/[\s,:;()]+/));
  if (kind === 'nodeLost' || meaning.length > crowdedLength || names.every((name) => said.has(name)))
    return '';
  return ` Affected: ${firstNames(names, namedAtMost)}.`;
}
