import type { Alarm } from '../../domain/alarms/alarm.ts';
import { canBeHeadline } from '../../domain/alarms/alarmProminence.ts';
import { staticHeadline } from '../../domain/alarms/alarmText.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { headlineWithCluster } from '../../domain/notifications/clusterHeadline.ts';

/** Summarizes the most severe unacknowledged alarms for screen readers, without elapsed times. */
export function announceAlarms(model: FleetModel, alarms: readonly Alarm[]): string {
  return alarms
    .filter((alarm) => alarm.acknowledged === null && canBeHeadline(alarm))
    .slice(0, 3)
    .map((alarm) => `${headlineWithCluster(model, alarm, staticHeadline(alarm))}.`)
    .join(' ');
}
