import type { Alarm } from '../alarms/alarm.ts';
import { clusterDisplayName } from '../fleet/clusterNames.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';
import { nameText } from '../text/labels.ts';

/** News of one alarm with the name of its cluster or connection, which stands behind what is lost. */
export function placedNews(model: FleetModel, alarm: Alarm, news: string): string {
  const name = placeName(model, alarm);
  return alarm.subject === null ? `${name}: ${news}` : `${news} · ${name}`;
}

/** Name of the cluster of an alarm; of its connection where that has reported none. */
export function placeName(model: FleetModel, { clusterId, connectionId }: Alarm): string {
  const entry = clusterId === null ? undefined : model.clusterEntry(clusterId);
  return entry === undefined
    ? nameText(model.connection(connectionId)?.name ?? '')
    : clusterDisplayName(model, entry);
}
