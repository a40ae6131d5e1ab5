import type { Event } from '../../../base/event.ts';
import type { AlarmEvidence } from '../../../contract/model/alarms/alarmEvidence.ts';
import type { AlarmUpdate } from '../../../contract/model/alarms/alarmUpdate.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';

/** The interfaces through which routes, metrics and notifications read the current alarms. */

/** Identifies an alarm. The optional fields let `canConfirmEnd` check only the data that this alarm depends on. */
export type AlarmReference = Pick<FleetAlarm, 'cluster' | 'kind'> &
  Partial<Pick<FleetAlarm, 'id' | 'sinceMs' | 'guests'>>;

/** Returns whether the end of an absent alarm is not proven. */
export type PersistenceTest = (alarm: AlarmReference) => boolean;

/** The aggregator's current alarms, for routes, metrics and notifications. */
export interface AlarmFeed {
  /** Returns all current alarms, most severe first. */
  all(): readonly FleetAlarm[];
  /** Returns the evidence of a current alarm. The alarms themselves omit it, so that no channel gets it unasked. */
  evidenceOf?(alarm: FleetAlarm): AlarmEvidence | undefined;
  /**
   * Returns whether an absent alarm can be treated as resolved. False if its input data is stale or has not been read
   * since startup.
   */
  canConfirmEnd(alarm: AlarmReference): boolean;
  /**
   * Returns when the quorum and membership behind a cluster's alarms were read, in epoch milliseconds; `null` if they
   * have not been.
   */
  statusReadAtMs(cluster: string): number | null;
  /** Returns whether a cluster's alarms were evaluated before its guests, HA, votes and Ceph were first loaded. */
  isIncomplete(cluster: string): boolean;
  /**
   * Replaces the alarms that a component of the aggregator raises about itself.
   *
   * @param mayPersist returns whether an earlier alarm may still apply, although the component does not raise it now.
   */
  setServerAlarms(component: string, alarms: readonly FleetAlarm[], mayPersist?: PersistenceTest): void;
  /** Fires when an alarm starts, changes or ends, and when `canConfirmEnd` may have changed. */
  readonly onDidChange: Event<void>;
}

/** The aggregator's current alarms, for the fleet stream. */
export interface AlarmUpdates {
  /** Returns the last update of each cluster that has been evaluated, and of the aggregator's own alarms. */
  updates(): readonly AlarmUpdate[];
  readonly onDidUpdate: Event<AlarmUpdate>;
}
