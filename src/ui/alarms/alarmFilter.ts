import { matchesWords } from '../../base/matchesWords.ts';
import type { AlarmSeverity } from '../../contract/model/alarms/alarmSeverity.ts';
import { type Alarm, severityOf } from '../../domain/alarms/alarm.ts';
import { staticHeadline } from '../../domain/alarms/alarmText.ts';
import { allClusters } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { alarmSourceName } from '../../domain/notifications/clusterHeadline.ts';

/** The filters of the Alarms page. `null` matches all alarms. */
export interface AlarmFilter {
  /** The value for all clusters, or the id of a cluster or of one of its records. */
  readonly scope: string;
  readonly severity: AlarmSeverity | null;
  readonly isAcknowledged: boolean | null;
  readonly text: string;
}

export const noFilter: AlarmFilter = { scope: allClusters, severity: null, isAcknowledged: null, text: '' };

/** Whether an active alarm of the filter's scope passes the other filters. */
export function matchesFilter(model: FleetModel, alarm: Alarm, filter: AlarmFilter): boolean {
  const { severity, isAcknowledged, text } = filter;
  return (
    (severity === null || severity === severityOf(alarm)) &&
    (isAcknowledged === null || isAcknowledged === (alarm.acknowledged !== null)) &&
    matchesWords(text, () => [
      alarmSourceName(model, alarm),
      staticHeadline(alarm),
      alarm.explanation,
      alarm.kind,
      alarm.acknowledged?.by ?? '',
      ...alarm.guests.map(({ label }) => label),
    ])
  );
}
