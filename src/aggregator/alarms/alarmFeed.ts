import type { Event } from '../../base/event.ts';
import type { FleetAlarm } from '../../contract/model/fleetAlarm.ts';

/** The aggregator's current alarms, for routes, metrics and notifications. */
export interface AlarmFeed {
  /** Returns all current alarms, most severe first. */
  all(): readonly FleetAlarm[];
  /**
   * Whether the absence of an alarm proves that it has ended. It does not while the data that the alarm depends on has
   * not been read since the start, or is stale.
   */
  canConfirmEnd(alarm: Pick<FleetAlarm, 'cluster' | 'kind'>): boolean;
  /** Replaces the alarms that a component of the aggregator raises about itself. */
  setOwnAlarms(component: string, alarms: readonly FleetAlarm[]): void;
  /** Fires when an alarm starts, changes or ends, and when `canConfirmEnd` may have changed. */
  readonly onDidChange: Event<void>;
}
