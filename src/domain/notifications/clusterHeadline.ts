import { withNameFirst } from '../../contract/guestName.ts';
import type { Alarm } from '../alarms/alarm.ts';
import { alarmMessages } from '../alarms/alarmMessages.ts';
import { clusterDisplayName } from '../fleet/clusterNames.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';
import { nameText } from '../text/labels.ts';

/** Prefixes the headline of an alarm with the name of its cluster or connection. */
export function headlineWithCluster(model: FleetModel, alarm: Alarm, headline: string): string {
  // It names its server, and the connection's name before that would look like a second one.
  if (alarm.clusterId === null && alarm.id.includes(' backupServer:')) return headline;
  return alarmMessages.withCluster({
    cluster: alarmSourceName(model, alarm),
    headline: withNameFirst(headline),
  });
}

/** Returns the name of an alarm's cluster, or of its connection if that has not reported any cluster. */
export function alarmSourceName(model: FleetModel, { clusterId, connectionId }: Alarm): string {
  const entry = clusterId === null ? undefined : model.clusterEntry(clusterId);
  return entry === undefined
    ? nameText(model.connection(connectionId)?.name ?? '')
    : clusterDisplayName(model, entry);
}
