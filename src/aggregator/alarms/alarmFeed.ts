import type { Event } from '../../base/event.ts';
import type { FleetAlarm } from '../../contract/model/fleetAlarm.ts';

/** Identifies an alarm. With `id` and `sinceMs`, its own node and the age of the data are taken into account. */
export type AlarmReference = Pick<FleetAlarm, 'cluster' | 'kind'> &
  Partial<Pick<FleetAlarm, 'id' | 'sinceMs'>>;

/** The aggregator's current alarms, for routes, metrics and notifications. */
export interface AlarmFeed {
  /** Returns all current alarms, most severe first. */
  all(): readonly FleetAlarm[];
  /**
   * Whether the absence of an alarm proves that it has ended. It does not while the data that the alarm depends on has
   * not been read since the start, or is stale.
   */
  canConfirmEnd(alarm: AlarmReference): boolean;
  /** Replaces the alarms that a component of the aggregator raises about itself. */
  setOwnAlarms(component: string, alarms: readonly FleetAlarm[]): void;
  /** Fires when an alarm starts, changes or ends, and when `canConfirmEnd` may have changed. */
  readonly onDidChange: Event<void>;
}
